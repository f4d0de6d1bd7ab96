package io.kvorum.sim.moves;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.runtime.SimTime;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Three nodes in three zones form a cluster while their JVMs are cold: they start at different times, pause often, and
 * have slow links and disks. {@code -Dfounding.seeds=N -Dfounding.from=S} runs other seeds.
 */
@Tag("long")
class ColdFoundingTest {
    private static final int[] FOUNDERS = {1, 2, 3};
    private static final long MILLI = 1_000_000;
    private static final long TIMEOUT_MILLIS = 30_000;
    private static final long STEP_MILLIS = 100;
    private static final String SETTINGS =
            "{\"cluster\":{\"founders\":\"%s\"},\"conflicts\":\"siblings\",\"quorum\":{\"timeoutMs\":10000,\"peerTimeoutMs\":1000}}";

    @Test
    void cluster_becomes_stable_with_zones_enabled() {
        long from = Long.getLong("founding.from", 1);
        List<String> failures = LongStream.range(from, from + Long.getLong("founding.seeds", 20))
                .mapToObj(seed -> new Founding(seed).runAndFindFailure())
                .flatMap(Optional::stream)
                .limit(5)
                .toList();

        assertThat(failures).isEmpty();
    }

    /** The run of one seed. */
    private static final class Founding {
        private final long seed;
        private final SplittableRandom random;
        private final MoveScript script;
        private final SimCluster cluster;
        private final SimTime time;

        Founding(long seed) {
            this.seed = seed;
            random = new SplittableRandom(seed);
            String founders = seed % 2 == 0 ? "all" : "majority";
            script = new MoveScript(FOUNDERS.length, seed).assignZones().configure(SETTINGS.formatted(founders));
            cluster = script.cluster();
            time = cluster.time();
        }

        /** Runs the seed, and describes the nodes' states if the cluster does not become stable in time. */
        Optional<String> runAndFindFailure() {
            cluster.tune(Tuning.draw(seed).withAmpleMemory());
            int startSpreadMillis = oneOf(1, 50, 300, 1_500, 8_000);
            int coldMillis = oneOf(1_000, 3_000, 6_000);
            for (int number : FOUNDERS) {
                time.schedule(random.nextInt(startSpreadMillis) * MILLI, () -> startCold(number, coldMillis));
            }
            while (!isStable() && script.nowMillis() < TIMEOUT_MILLIS) {
                script.advance(STEP_MILLIS);
            }
            return isStable()
                    ? Optional.empty()
                    : Optional.of("Seed " + seed + ": "
                            + Arrays.stream(FOUNDERS).mapToObj(script::describe).toList());
        }

        private boolean isStable() {
            return script.areStable(FOUNDERS)
                    && !script.topology(1).layout().zones().isEmpty();
        }

        private void startCold(int number, int coldMillis) {
            SimNode node = script.node(number);
            script.launch(number);
            slowDown(node, oneOf(0, 20, 300), oneOf(0, 20, 200, 700));
            time.schedule(coldMillis * MILLI, () -> slowDown(node, 0, 0));
            injectPausesUntil(node, script.nowMillis() + coldMillis, oneOf(20, 200, 1_500));
        }

        private void slowDown(SimNode node, long diskMillis, long callMillis) {
            node.slowDisk(diskMillis * MILLI);
            cluster.nodes()
                    .forEach(to -> cluster.network().link(node.id(), to.id()).maxExtraDelayNanos = callMillis * MILLI);
        }

        private void injectPausesUntil(SimNode node, long warmMillis, int maxPauseMillis) {
            time.schedule(random.nextInt(oneOf(5, 50, 500)) * MILLI, () -> {
                if (script.nowMillis() < warmMillis) {
                    node.pause();
                    time.schedule((1 + random.nextInt(maxPauseMillis)) * MILLI, () -> {
                        node.resume();
                        injectPausesUntil(node, warmMillis, maxPauseMillis);
                    });
                }
            });
        }

        private int oneOf(int... choices) {
            return choices[random.nextInt(choices.length)];
        }
    }
}
