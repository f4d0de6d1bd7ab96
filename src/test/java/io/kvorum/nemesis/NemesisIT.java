package io.kvorum.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.replication.RepairMode;
import io.kvorum.testing.Java;
import io.kvorum.testing.Seeds;
import io.kvorum.version.ConflictPolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Real nodes under everything that goes wrong, {@code -Dnemesis.kills=<n>} kills of them in all. Both conflict policies
 * and both repair modes get a run. With few kills each run gets half of the other faults.
 */
@Tag("long")
class NemesisIT {
    private static final int KILLS = Integer.getInteger("nemesis.kills", 2);
    private static final int FEW_KILLS = 10;
    private static final EnumSet<Strike.Kind> FIRST_RUN =
            EnumSet.of(Strike.Kind.PAUSE, Strike.Kind.CUT_OFF, Strike.Kind.FULL_DISK, Strike.Kind.CLOCK_SKEW);

    private static final List<Integer> NODES = KILLS > FEW_KILLS ? List.of(3, 3, 4, 5) : List.of(3);
    private static final int CLIENTS = 6;
    private static final int FEWEST_ACKNOWLEDGED = KILLS > FEW_KILLS ? 1_000 : 200;
    private static final int TIMEOUT_MILLIS = 1_000;
    private static final int PEER_TIMEOUT_MILLIS = 500;

    private static final long SEED = Seeds.seed();

    @Test
    void last_write_wins_keeps_its_promises_whatever_goes_wrong() {
        run(0, ConflictPolicy.LWW, (KILLS + 1) / 2);
    }

    @Test
    @Tag("full")
    void siblings_keep_their_promises_whatever_goes_wrong() {
        run(1, ConflictPolicy.SIBLINGS, KILLS / 2);
    }

    /** Which policy goes with which mode is drawn. */
    private static RepairMode repairs(int number) {
        RepairMode[] modes = RepairMode.values();
        return modes[(new Random(SEED).nextInt(modes.length) + number) % modes.length];
    }

    private static Set<Strike.Kind> kinds(int number) {
        if (KILLS > FEW_KILLS) {
            return EnumSet.allOf(Strike.Kind.class);
        }
        Set<Strike.Kind> kinds = number == 0 ? EnumSet.copyOf(FIRST_RUN) : EnumSet.complementOf(FIRST_RUN);
        kinds.add(Strike.Kind.KILL);
        return kinds;
    }

    private static void run(int number, ConflictPolicy policy, int kills) {
        Random random = new Random(SEED + number);
        int nodes = NODES.get(random.nextInt(NODES.size()));
        NemesisSettings settings =
                new NemesisSettings(nodes, policy, repairs(number), TIMEOUT_MILLIS, PEER_TIMEOUT_MILLIS);
        Schedule schedule = Schedule.draw(random, nodes, kills, kinds(number));
        Path directory = directory(policy.name().toLowerCase(Locale.ROOT));
        try (NemesisCluster cluster = NemesisCluster.start(settings, directory, schedule.smallDiskNode());
                Mirrors mirrors = Mirrors.start(cluster)) {
            try (Clients clients = Clients.start(cluster, CLIENTS, random.nextLong());
                    Application application = policy == ConflictPolicy.LWW
                            ? new Application(cluster, "nemesis", Duration.ofSeconds(5))
                            : null) {
                new Nemesis(cluster, clients).play(schedule);
                clients.awaitAcknowledged(FEWEST_ACKNOWLEDGED);
                if (application != null) {
                    // Faults overlap here and can take the majority, so failed calls are only counted.
                    System.out.println("Failed calls of the application: "
                            + application.failures().size());
                }
            } finally {
                System.out.println(cluster.report());
            }
            new Aftermath(cluster, random).judge();
            mirrors.judge();
            assertThat(cluster.history().counts().acknowledged()).isGreaterThanOrEqualTo(FEWEST_ACKNOWLEDGED);
            assertThat(cluster.coverage().times("fault " + Strike.Kind.KILL)).isGreaterThanOrEqualTo(kills);
            for (Strike.Kind kind : kinds(number)) {
                cluster.coverage().requireAll("fault " + kind);
            }
            System.out.println("All promises kept.");
        }
    }

    /** Where a cluster of this name lives; its logs stay there. */
    static Path directory(String name) {
        return Java.kvorumJar().resolveSibling("nemesis").resolve(name);
    }
}
