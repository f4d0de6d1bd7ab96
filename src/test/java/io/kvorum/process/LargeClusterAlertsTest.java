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
class LargeClusterAlertsTest {
    private static final int NODES = 48;
    private static final IntPredicate ZONE = node -> node % 3 == 0;
    private static final String STAYS = "1x20";
    private static final String DROPS = "1 1 0x18";
    private static final String ENDS = "1 1 stale";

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
        expect(Fault.DEAD, node -> node == 17, "KvorumNodeDown");
        expect(Fault.VANISHED, node -> node == 17, "KvorumNodesMissing");
    }

    @Test
    void lost_zone_is_one_alert() throws Exception {
        for (Fault fault : Fault.values()) {
            expect(fault, ZONE, "KvorumZoneDown");
        }
    }

    @Test
    void lost_zone_does_not_hide_a_node_of_another_zone() throws Exception {
        expect(Fault.DEAD, ZONE.or(node -> node == 17), "KvorumZoneDown", "KvorumNodeDown");
        expect(Fault.VANISHED, ZONE.or(node -> node == 17), "KvorumZoneDown", "KvorumNodesMissing");
    }

    @Test
    void isolated_node_raises_no_alert_for_each_peer_that_it_misses() throws Exception {
        expect(Fault.CUT_OFF, node -> node == 17, "KvorumNodeSick", "KvorumPeerUnreachable");
    }

    /** Expects that exactly one alert of each name fires, and no other. */
    private void expect(Fault fault, IntPredicate isHit, String... alerts) throws Exception {
        List<Map<String, Object>> samples = new ArrayList<>();
        for (String alert : alerts) {
            samples.add(Map.of("labels", "{alertname='" + alert + "'}", "value", 1));
        }
        Map<String, Object> firing = Map.of(
                "expr",
                "count by (alertname) (ALERTS{alertstate='firing'})",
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

        Program.Ended tested = Program.run("promtool", "test", "rules", file.toString());

        assertThat(tested.status()).as("%s: %s", fault, tested.output()).isZero();
    }

    private static List<Map<String, String>> series(Fault fault, IntPredicate isHit) {
        List<Map<String, String>> series = new ArrayList<>();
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
        return Map.of("series", metric + "{job='kvorum',instance='kv" + node + "'," + labels + "}", "values", values);
    }
}
