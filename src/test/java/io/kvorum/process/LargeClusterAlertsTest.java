package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.kvorum.testing.Program;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The alerts of 48 nodes, of which every third is in the same zone. A fault begins after 10 minutes, and lasts for
 * longer than any range in the rules for missing nodes. {@link AlertRulesTest} fails if promtool is required but missing.
 */
@Tag("long")
@Tag("deploy")
class LargeClusterAlertsTest {
    private static final int NODES = 48;
    private static final IntPredicate ZONE = node -> node % 3 == 0;
    private static final String STAYS = "1x20";
    private static final String DROPS = "1 1 0x18";
    private static final String ENDS = "1 1 stale";

    private static final String NODE_DOWN = "alertname='KvorumNodeDown',instance='kv17',pod='kv17'";
    private static final String ZONE_DOWN = "alertname='KvorumNodeDown',zone='z0'";
    private static final String MISSING = "alertname='KvorumNodesMissing'";
    private static final String UNREACHABLE =
            "alertname='KvorumPeerUnreachable',instance='kv17',pod='kv17',node='node17',zone='z2'";

    /** The labels that all targets have, by which users route alerts. */
    private static final String SHARED = "job='kvorum',team='shop',";

    /** Series besides those of the members. */
    private final List<Map<String, String>> otherSeries = new ArrayList<>();

    @TempDir
    private Path directory;

    private enum Fault {
        DEAD,
        /** Service discovery drops the target too. */
        VANISHED,
        /** Prometheus still reaches the node. */
        CUT_OFF
    }

    @BeforeEach
    void needPromtool() {
        assumeTrue(Program.isInstalled("promtool"), "The alerts are not tested: there is no promtool on the PATH");
    }

    @Test
    void dead_node_is_one_alert() throws Exception {
        expect(Fault.DEAD, node -> node == 17, NODE_DOWN);
        expect(Fault.VANISHED, node -> node == 17, MISSING);
    }

    @Test
    void lost_zone_is_one_alert() throws Exception {
        for (Fault fault : Fault.values()) {
            expect(fault, ZONE, ZONE_DOWN);
        }
    }

    @Test
    void lost_zone_does_not_hide_a_node_of_another_zone() throws Exception {
        expect(Fault.DEAD, ZONE.or(node -> node == 17), ZONE_DOWN, NODE_DOWN);
        expect(Fault.VANISHED, ZONE.or(node -> node == 17), ZONE_DOWN, MISSING);
    }

    @Test
    void isolated_node_raises_no_alert_for_each_peer_that_it_misses() throws Exception {
        expect(Fault.CUT_OFF, node -> node == 17, "alertname='KvorumNodeSick',instance='kv17',pod='kv17'", UNREACHABLE);
    }

    @Test
    void vanished_member_is_missed_although_a_removed_node_takes_its_place_among_the_targets() throws Exception {
        otherSeries.add(one("up", NODES + 1, "", STAYS));

        expect(Fault.VANISHED, node -> node == 17, UNREACHABLE);
    }

    /** Expects that exactly the alerts with these and the shared labels fire. */
    private void expect(Fault fault, IntPredicate isHit, String... alerts) throws Exception {
        List<Map<String, Object>> samples = new ArrayList<>();
        for (String alert : alerts) {
            samples.add(Map.of("labels", "{severity='critical'," + SHARED + alert + "}", "value", 1));
        }
        Map<String, Object> firing = Map.of(
                "expr",
                "count without (alertstate) (ALERTS{alertstate='firing'})",
                "eval_time",
                "90m",
                "exp_samples",
                samples);
        Map<String, Object> test =
                Map.of("interval", "5m", "input_series", series(fault, isHit), "promql_expr_test", List.of(firing));
        String rules = Path.of("deploy/alerts.yml").toAbsolutePath().toString();
        Path file = directory.resolve("test.yml");
        new ObjectMapper()
                .writeValue(
                        file.toFile(),
                        Map.of("rule_files", List.of(rules), "evaluation_interval", "5m", "tests", List.of(test)));

        Program.Result tested = Program.run("promtool", "test", "rules", file.toString());

        assertThat(tested.status()).as("%s: %s", fault, tested.output()).isZero();
    }

    private List<Map<String, String>> series(Fault fault, IntPredicate isHit) {
        List<Map<String, String>> series = new ArrayList<>(otherSeries);
        for (int node = 1; node <= NODES; node++) {
            boolean isSilent = isHit.test(node) && fault != Fault.CUT_OFF;
            series.add(one("up", node, "", !isSilent ? STAYS : fault == Fault.DEAD ? DROPS : ENDS));
            series.add(one(
                    "kvorum_node_info",
                    node,
                    "node='node" + node + "',zone='z" + node % 3 + "'",
                    isSilent ? ENDS : STAYS));
            if (isHit.test(node) && !isSilent) {
                series.add(one("kvorum_sick", node, "reason='isolated'", "0 0 1x18"));
            }
            for (int peer = 1; peer <= NODES; peer++) {
                String values = isSilent ? ENDS : isHit.test(node) == isHit.test(peer) ? STAYS : DROPS;
                series.add(one("kvorum_peer_reachable", node, "node='node" + peer + "'", values));
            }
        }
        return series;
    }

    private static Map<String, String> one(String metric, int node, String labels, String values) {
        String target = SHARED + "instance='kv" + node + "',pod='kv" + node + "',";
        return Map.of("series", metric + "{" + target + labels + "}", "values", values);
    }
}
