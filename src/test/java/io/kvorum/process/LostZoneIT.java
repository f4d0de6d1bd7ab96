package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.KvConnection;
import io.kvorum.testing.FreePorts;
import io.kvorum.testing.NeedsPosix;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.TestLoops;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Twelve real nodes in three zones, a process for each zone, under the load of an application that was given one address. */
@Tag("long")
@Tag("full")
@NeedsPosix
class LostZoneIT {
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final Pattern SERVED_A_KEY =
            Pattern.compile("kvorum_http_requests_seconds_count\\{[^}]*route=\"/kv/");

    // As in the runbook, the zone of node3 is lost.
    private static final List<Integer> ZONE_A = List.of(1, 4, 7, 10);
    private static final List<Integer> ZONE_B = List.of(2, 5, 8, 11);
    private static final List<Integer> LOST = List.of(3, 6, 9, 12);
    private static final List<Integer> REPLACEMENTS = List.of(13, 14, 15, 16);
    private static final List<Integer> FOUNDERS = all(ZONE_A, ZONE_B, LOST);
    private static final List<Integer> RECOVERED = all(ZONE_A, ZONE_B, REPLACEMENTS);
    private static final List<Integer> GROWN =
            Stream.concat(RECOVERED.stream(), Stream.of(17, 18, 19)).toList();

    /** Written once before the loss, and never read, so only the moves can take them to new replicas. */
    private static final List<String> ARCHIVE =
            IntStream.range(0, 100).mapToObj(i -> "archive/" + i).toList();

    private final List<Integer> ports = FreePorts.some(19);
    private final List<NodeApi> nodes = ports.stream().map(NodeApi::onLoopback).toList();
    private final Map<String, KvorumProcess> zones = new HashMap<>();
    private final List<KvorumProcess> processes = new ArrayList<>();
    private OperatorShell shell;

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        processes.forEach(KvorumProcess::close);
        processes.forEach(process -> System.out.println("The log of a zone:\n" + process.output()));
    }

    @Test
    void no_call_fails_while_a_zone_is_lost_and_replaced_and_the_cluster_grows_to_fifteen() throws Exception {
        shell = new OperatorShell(directory, nodes, () -> {});
        shell.run("export KVORUM_SERVER=kv1:8080,kv2:8080,kv3:8080");
        found();
        // The client's only address is in the zone that will be lost.
        KvClientOptions options = KvClientOptions.of(address(3))
                .discover(true)
                .routeByKey(true)
                .batching(true)
                .connectTimeout(Duration.ofSeconds(10))
                .timeout(Duration.ofMinutes(2));
        try (KvConnection kv = KvClient.connect(options);
                ApplicationLoad load = new ApplicationLoad(kv)) {
            load.start();
            awaitCallsAt(FOUNDERS, load);
            ARCHIVE.stream()
                    .map(key -> kv.async().put(key, key).toCompletableFuture())
                    .toList()
                    .forEach(CompletableFuture::join);

            zones.remove("c").kill();
            report("Killed zone c");
            load.awaitProgress();
            replaceTheZone();
            load.awaitProgress();

            start("a", List.of(17), joining());
            start("b", List.of(18), joining());
            start("c", List.of(19), joining());
            awaitAllUp(GROWN);
            report("Grew to 15 nodes");
            awaitCallsAt(GROWN, load);

            load.assertNothingFailedOrLost();
            assertReplicasHoldTheArchive();
        }
        assertThat(zones.values()).allMatch(KvorumProcess::isAlive);
        processes.forEach(process -> assertThat(process.output().lines()).noneMatch(line -> line.contains(" ERROR ")));
    }

    private void found() throws IOException {
        JsonArray peers = new JsonArray();
        FOUNDERS.forEach(number -> peers.add(JsonObject.of("id", id(number), "address", address(number))));
        JsonObject cluster = JsonObject.of("founders", "all", "peers", peers);
        report("Starting 12 nodes");
        start("a", ZONE_A, cluster);
        start("b", ZONE_B, cluster);
        start("c", LOST, cluster);
        awaitAllUp(FOUNDERS);
        report("Founded the cluster");
    }

    /** Follows "A zone is down" in the runbook, whose example has six nodes. */
    private void replaceTheZone() throws Exception {
        List<ManualStep.Block> blocks = ManualStep.blocksBelow("runbook.md", "A zone is down");
        assertThat(blocks).hasSize(2);
        for (String line : blocks.get(0).lines()) {
            runPatiently(line);
        }
        start("c", REPLACEMENTS, joining());
        String members = RECOVERED.stream().map(LostZoneIT::id).collect(Collectors.joining(","));
        for (String line : blocks.get(1).lines()) {
            runPatiently(line.replaceFirst("--members \\S+", "--members " + members));
        }
        awaitAllUp(RECOVERED);
        report("Replaced zone c");
    }

    private void runPatiently(String command) throws Exception {
        shell.run(command.replaceFirst("^kvorum ", "kvorum --timeout 1m "));
    }

    private JsonObject joining() {
        return JsonObject.of("join", address(1));
    }

    private void start(String zone, List<Integer> numbers, JsonObject cluster) throws IOException {
        if (!zones.containsKey(zone)) {
            zones.put(zone, KvorumProcess.runMain(directory, ZoneMain.class));
            processes.add(zones.get(zone));
        }
        for (int number : numbers) {
            String id = id(number);
            JsonObject settings = new JsonObject()
                    .put("node", JsonObject.of("id", id, "dataDir", id, "zone", zone, "eventLoops", TestLoops.of(id)))
                    .put("http", JsonObject.of("port", ports.get(number - 1), "idleTimeoutMs", 180_000))
                    .put("cluster", cluster)
                    // So many nodes on a busy machine miss the default deadlines.
                    .put("quorum", JsonObject.of("timeoutMs", 60_000, "maxTimeoutMs", 120_000, "peerTimeoutMs", 30_000))
                    .put("log", JsonObject.of("requests", "errors", "slowMs", 10_000));
            zones.get(zone).tell(settings.encode());
        }
    }

    /** Waits until exactly these are the members, in zones, and no change is left. */
    private void awaitAllUp(List<Integer> members) {
        patiently().untilAsserted(() -> {
            JsonNode status = node(1).ask("/cluster/status").body();
            assertThat(status.path("nodes").valueStream().map(LostZoneIT::summary))
                    .containsExactlyInAnyOrderElementsOf(members.stream()
                            .map(number -> id(number) + " up, voting ready")
                            .toList());
            assertThat(status.at("/layout/zones").asBoolean()).as("zones").isTrue();
            assertThat(status.hasNonNull("move")).as("a move").isFalse();
        });
    }

    private static String summary(JsonNode node) {
        return node.path("id").asText() + " " + node.path("state").asText() + ", voting "
                + node.at("/voting/state").asText();
    }

    /** Waits until the client has discovered these nodes, and called each of them. */
    private void awaitCallsAt(List<Integer> members, ApplicationLoad load) {
        for (int number : members) {
            patiently()
                    .alias("a call at " + id(number))
                    .failFast(load::assertNothingFailed)
                    .until(() -> SERVED_A_KEY
                            .matcher(node(number).ask("/metrics").text())
                            .find());
        }
        load.awaitProgress();
    }

    private void assertReplicasHoldTheArchive() {
        for (String key : ARCHIVE) {
            JsonNode owners =
                    node(1).ask("/cluster/owners/" + NodeApi.encode(key)).body().path("owners");
            List<Integer> replicas = GROWN.stream()
                    .filter(number -> owners.findValuesAsText("id").contains(id(number)))
                    .toList();
            assertThat(replicas).hasSize(3).allSatisfy(number -> assertThat(
                            node(number).held(key))
                    .as("%s at %s", key, id(number))
                    .isEqualTo(key));
        }
    }

    private void report(String event) {
        int logged = processes.stream().mapToInt(zone -> zone.output().length()).sum();
        System.out.printf("%s %s; the nodes have logged %d KB%n", Instant.now(), event, logged / 1000);
    }

    private static ConditionFactory patiently() {
        return await().atMost(PATIENCE).pollDelay(Duration.ZERO).pollInterval(Duration.ofSeconds(2));
    }

    private NodeApi node(int number) {
        return nodes.get(number - 1);
    }

    private String address(int number) {
        return "localhost:" + ports.get(number - 1);
    }

    private static String id(int number) {
        return "node" + number;
    }

    private static List<Integer> all(List<Integer> a, List<Integer> b, List<Integer> c) {
        return Stream.of(a, b, c).flatMap(List::stream).sorted().toList();
    }
}
