package io.kvorum.sim.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Which build runs on which node of a run, and when it is exchanged. Drawn from a random source of its own: settings, clients and
 * faults of a seed do not depend on it.
 *
 * @param atFirst by the number of the node, those that may join later included
 * @param exchanges in any order
 */
public record Upgrade(List<SimBuild> atFirst, List<Exchange> exchanges) {
    /** Spreads the seeds: the first numbers of neighbours are nearly the same. */
    public static final long SPREAD = 0x9E3779B97F4A7C15L;

    /** A node is stopped, and goes on as another build. */
    public record Exchange(long atMillis, int node, SimBuild build) {}

    /** All nodes stay what they are, and at the first level. */
    public static Upgrade none(SimSettings settings) {
        return new Upgrade(Collections.nCopies(settings.nodes() + settings.spare(), SimBuild.HELD), List.of());
    }

    /** All nodes are of today's build from the beginning. */
    public static Upgrade done(SimSettings settings) {
        return new Upgrade(Collections.nCopies(settings.nodes() + settings.spare(), SimBuild.TODAY), List.of());
    }

    /** The first members are of the released build, and get today's one by one in the first seconds. */
    public static Upgrade early(SimSettings settings) {
        List<SimBuild> atFirst = IntStream.range(0, settings.nodes() + settings.spare())
                .mapToObj(node -> node < settings.nodes() ? SimBuild.RELEASED : SimBuild.TODAY)
                .toList();
        return new Upgrade(
                atFirst,
                IntStream.range(0, settings.nodes())
                        .mapToObj(node -> new Exchange(500L * (node + 1), node, SimBuild.TODAY))
                        .toList());
    }

    /** Half of all clusters stay at the first level. */
    public static Upgrade draw(long seed, SimSettings settings, long lengthMillis) {
        Random random = new Random(seed * SPREAD);
        int nodes = settings.nodes() + settings.spare();
        return switch (random.nextInt(4)) {
            case 0, 1 -> none(settings);
            case 2 -> done(settings);
            default -> mixed(random, nodes, lengthMillis);
        };
    }

    /** To and fro for a while; then, in most runs, one node after the other gets today's. */
    private static Upgrade mixed(Random random, int nodes, long lengthMillis) {
        List<SimBuild> atFirst =
                IntStream.range(0, nodes).mapToObj(node -> any(random)).toList();
        List<Exchange> exchanges = new ArrayList<>();
        for (int i = random.nextInt(2 * nodes); i > 0; i--) {
            long atMillis = (long) (random.nextDouble() * lengthMillis / 2);
            exchanges.add(new Exchange(atMillis, random.nextInt(nodes), any(random)));
        }
        if (random.nextInt(4) > 0) {
            for (int node = 0; node < nodes; node++) {
                exchanges.add(new Exchange(lengthMillis / 2 + node * lengthMillis / 40, node, SimBuild.TODAY));
            }
        }
        return new Upgrade(atFirst, exchanges);
    }

    private static SimBuild any(Random random) {
        SimBuild[] builds = SimBuild.values();
        return builds[random.nextInt(builds.length)];
    }
}
