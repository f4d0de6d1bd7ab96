package io.kvorum.sim.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * The schedule of upgrades and downgrades in a run. It is drawn from a separate random generator, so it does not affect a seed's settings,
 * workload or faults.
 *
 * @param atFirst the initial build of each node, including the spares
 * @param exchanges the later changes of build, in any order
 */
public record Upgrade(List<SimBuild> atFirst, List<Exchange> exchanges) {
    /** Scrambles a seed, because {@link Random} starts with nearly the same output for consecutive seeds. */
    public static final long SEED_MULTIPLIER = 0x9E3779B97F4A7C15L;

    /** A restart of one node with another build. Its string form is part of the trace hash. */
    public record Exchange(long atMillis, int node, SimBuild build) {}

    /** Returns a schedule in which all nodes stay at the oldest level. */
    public static Upgrade none(SimSettings settings) {
        return new Upgrade(Collections.nCopies(settings.nodes() + settings.spare(), SimBuild.HELD), List.of());
    }

    /** Returns a schedule in which all nodes run the current build from the start. */
    public static Upgrade completed(SimSettings settings) {
        return new Upgrade(Collections.nCopies(settings.nodes() + settings.spare(), SimBuild.TODAY), List.of());
    }

    /** Returns a rolling upgrade of the founders, from the last release to the current build, in the first seconds of the run. */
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

    /** Derives a schedule from the seed: half stay at the oldest level, a quarter start upgraded, and a quarter mix builds. */
    public static Upgrade draw(long seed, SimSettings settings, long durationMillis) {
        Random random = new Random(seed * SEED_MULTIPLIER);
        int nodes = settings.nodes() + settings.spare();
        return switch (random.nextInt(4)) {
            case 0, 1 -> none(settings);
            case 2 -> completed(settings);
            default -> mixed(random, nodes, durationMillis);
        };
    }

    /** Upgrades and downgrades at random for half of the run. In three runs of four, a rolling upgrade follows. */
    private static Upgrade mixed(Random random, int nodes, long durationMillis) {
        List<SimBuild> atFirst =
                IntStream.range(0, nodes).mapToObj(node -> randomBuild(random)).toList();
        List<Exchange> exchanges = new ArrayList<>();
        for (int i = random.nextInt(2 * nodes); i > 0; i--) {
            long atMillis = (long) (random.nextDouble() * durationMillis / 2);
            exchanges.add(new Exchange(atMillis, random.nextInt(nodes), randomBuild(random)));
        }
        if (random.nextInt(4) > 0) {
            for (int node = 0; node < nodes; node++) {
                exchanges.add(new Exchange(durationMillis / 2 + node * durationMillis / 40, node, SimBuild.TODAY));
            }
        }
        return new Upgrade(atFirst, exchanges);
    }

    private static SimBuild randomBuild(Random random) {
        SimBuild[] builds = SimBuild.values();
        return builds[random.nextInt(builds.length)];
    }
}
