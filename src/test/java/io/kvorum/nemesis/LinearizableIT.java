package io.kvorum.nemesis;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.kvorum.check.Porcupine;
import io.kvorum.check.Register;
import io.kvorum.check.RegisterOperation;
import io.kvorum.check.Registers;
import io.kvorum.process.LocalNode;
import io.kvorum.replication.RepairMode;
import io.kvorum.testing.Seeds;
import io.kvorum.version.ConflictPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Conditional writes on real nodes under kills, cuts, pauses and wrong clocks. Faults go on for {@code -Dlinearizable.seconds=<n>}, and
 * until there are {@code -Dlinearizable.histories} histories, by default 500.
 */
@Tag("long")
@Tag("full")
class LinearizableIT {
    private static final Duration LENGTH = Duration.ofSeconds(Long.getLong("linearizable.seconds", 60));
    /** Only ends a run in which no histories come about. */
    private static final Duration OVERTIME = Duration.ofMinutes(10);

    private static final int FEWEST_HISTORIES = Integer.getInteger("linearizable.histories", 500);
    private static final Set<Strike.Kind> FAULTS = EnumSet.of(
            Strike.Kind.KILL, Strike.Kind.PAUSE, Strike.Kind.CUT_OFF, Strike.Kind.CUT_ONE_WAY, Strike.Kind.CLOCK_SKEW);
    private static final int KILLS_OF_A_SCHEDULE = 2;
    /** Their calls measure how long a fault lasts. */
    private static final int PLAIN_CLIENTS = 2;

    private static final int CLIENTS = 12;

    private final Random random = new Random(Seeds.seed());
    private final long began = System.nanoTime();
    private final Registers registers = new Registers(() -> System.nanoTime() - began, NemesisSettings.MAX_SKEW_MILLIS);

    @Test
    void histories_of_every_key_are_linearizable() {
        Porcupine.require();
        NemesisSettings settings =
                new NemesisSettings(3 + random.nextInt(2), ConflictPolicy.LWW, RepairMode.ASYNC, 1_000, 500);
        try (NemesisCluster cluster = NemesisCluster.start(settings, NemesisIT.directory("linearizable"), 1)) {
            RegisterClient client = new RegisterClient(cluster, registers);
            cluster.nodes().forEach(node -> requireCreates(node, "before"));
            try {
                work(cluster, client);
                cluster.awaitWhole();
                cluster.nodes().forEach(node -> requireCreates(node, "after"));
                registers.all().forEach(register -> readAtLast(client, register));
                registers.judge(cluster.coverage());
            } finally {
                System.out.println(cluster.report());
            }
            cluster.history().verify();
            Registers.requireEnough(cluster.coverage(), FEWEST_HISTORIES);
            FAULTS.forEach(kind -> cluster.coverage().requireAll("fault " + kind));
        }
    }

    private void work(NemesisCluster cluster, RegisterClient client) {
        Instant end = Instant.now().plus(LENGTH);
        try (Clients plain = Clients.start(cluster, PLAIN_CLIENTS, random.nextLong());
                Clients conditional = Clients.start(cluster, CLIENTS, random.nextLong(), client::anyCall)) {
            conditional.awaitCalls(CLIENTS);
            Nemesis nemesis = new Nemesis(cluster, plain);
            int played = 0;
            do {
                Schedule schedule = Schedule.draw(random, cluster.nodes().size(), KILLS_OF_A_SCHEDULE, FAULTS);
                // Strikes side by side mostly leave no majority, and then there is little to judge.
                nemesis.play(played++ % 3 == 1 ? schedule : schedule.oneByOne());
            } while (Instant.now().isBefore(registers.histories() < FEWEST_HISTORIES ? end.plus(OVERTIME) : end));
        }
    }

    private void requireCreates(LocalNode node, String when) {
        JsonNode body = JsonNodeFactory.instance.objectNode().put("value", when);
        node.until("creating keys " + when + " the faults", () -> {
            String fresh = "/kv/" + when + System.nanoTime();
            return node.api()
                            .call("PUT", fresh, Map.of("If-None-Match", "*"), body, NemesisClient.PATIENT)
                            .status()
                    == 200;
        });
    }

    private void readAtLast(RegisterClient client, Register register) {
        await("a read of " + register.key())
                .atMost(Cluster.PATIENCE)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .until(() -> client.make(register.begin(RegisterOperation.READ), random)
                        .isDefinite());
    }
}
