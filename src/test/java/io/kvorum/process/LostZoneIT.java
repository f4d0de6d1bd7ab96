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
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes in three zones, a process for each zone, under the load of an application that was given one address. */
@Tag("long")
@Tag("full")
@NeedsPosix
@Tag("deploy")
class LostZoneIT {
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final Pattern SERVED_A_KEY =
            Pattern.compile("kvorum_http_requests_seconds_count\\{[^}]*route=\"/kv/");

    /** Written once before the loss, and never read, so only the moves can take them to new replicas. */
    private static final List<String> ARCHIVE =
            IntStream.range(0, 100).mapToObj(i -> "archive/" + i).toList();

    private final List<Integer> ports = FreePorts.allocate(19);
    private final List<NodeApi> nodes = ports.stream().map(NodeApi::onLoopback).toList();
    private final Map<String, KvorumProcess> zones = new HashMap<>();
    private final List<KvorumProcess> processes = new ArrayList<>();
    private final List<Integer> members = new ArrayList<>();
    private List<Integer> founders;
    private OperatorShell shell;

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        processes.forEach(KvorumProcess::close);
        processes.forEach(process -> System.out.println("The log of a zone:\n" + process.output()));
    }

    @Test
    void no_call_fails_while_two_of_six_nodes_are_lost_with_their_zone_and_replaced() throws Exception {
        loseZone(6, false);
    }

    @Test
    void no_call_fails_while_a_zone_is_lost_and_replaced_and_the_cluster_grows_to_fifteen() throws Exception {
        loseZone(12, true);
    }

    /** As in the runbook, the zone of node3 is lost. */
    private void loseZone(int size, boolean grows) throws Exception {
        founders = numbers(1, size);
        members.addAll(founders);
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
            awaitCallsAtAll(load);
            ARCHIVE.stream()
                    .map(key -> kv.async().put(key, key).toCompletableFuture())
                    .toList()
                    .forEach(CompletableFuture::join);

            zones.remove("c").kill();
            report("Killed zone c");
            load.awaitProgress();
            replaceTheZone();
            load.awaitProgress();

            if (grows) {
                grow();
            }
            awaitCallsAtAll(load);

            load.assertNothingFailedOrLost();
            assertReplicasHoldTheArchive();
        }
        assertThat(zones.values()).allMatch(KvorumProcess::isAlive);
        processes.forEach(process -> assertThat(process.output().lines()).noneMatch(line -> line.contains(" ERROR ")));
    }

    private void found() throws IOException {
        JsonArray peers = new JsonArray();
        founders.forEach(number -> peers.add(JsonObject.of("id", id(number), "address", address(number))));
        JsonObject cluster = JsonObject.of("peers", peers);
        report("Starting the founders");
        start("a", foundersOfZone(1), cluster);
        start("b", foundersOfZone(2), cluster);
        start("c", foundersOfZone(3), cluster);
        awaitAllUp();
        report("Founded the cluster");
    }

    /** Follows "A zone is down" in the runbook, whose example has six nodes. */
    private void replaceTheZone() throws Exception {
        List<ManualStep.Block> blocks = ManualStep.blocksBelow("runbook.md", "A zone is down");
        assertThat(blocks).hasSize(2);
        for (String line : blocks.get(0).lines()) {
            runPatiently(line);
        }
        List<Integer> replacements = numbers(founders.size() + 1, founders.size() / 3);
        start("c", replacements, joining());
        members.removeAll(foundersOfZone(3));
        members.addAll(replacements);
        String ids = members.stream().map(LostZoneIT::id).collect(Collectors.joining(","));
        for (String line : blocks.get(1).lines()) {
            runPatiently(line.replaceFirst("--members \\S+", "--members " + ids));
        }
        awaitAllUp();
        report("Replaced zone c");
    }

    private void grow() throws IOException {
        for (String zone : List.of("a", "b", "c")) {
            int number = members.get(members.size() - 1) + 1;
            start(zone, List.of(number), joining());
            members.add(number);
        }
        awaitAllUp();
        report("Grew by a node in each zone");
    }

    private void runPatiently(String command) throws Exception {
        shell.run(command.replaceFirst("^kvorum ", "kvorum --timeout 1m "));
    }

    private JsonObject joining() {
        return JsonObject.of("join", address(1));
    }

    private void start(String zone, List<Integer> numbers, JsonObject cluster) throws IOException {
        if (!zones.containsKey(zone)) {
            Jvm jvm = Jvm.current().withFlags("-Xmx768m");
            zones.put(zone, new KvorumProcess(directory, zone, jvm.command(ZoneMain.class), Map.of(), jvm.timeout()));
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

    /** Waits until the cluster has exactly the expected members, in zones, and no change is left. */
    private void awaitAllUp() {
        patiently().untilAsserted(() -> {
            JsonNode status = node(1).getPath("/cluster/status").body();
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

    /** Waits until the client has discovered the members, and called each of them. */
    private void awaitCallsAtAll(ApplicationLoad load) {
        for (int number : members) {
            patiently()
                    .alias("a call at " + id(number))
                    .failFast(load::assertNothingFailed)
                    .until(() -> SERVED_A_KEY
                            .matcher(node(number).getPath("/metrics").text())
                            .find());
        }
        load.awaitProgress();
    }

    private void assertReplicasHoldTheArchive() {
        for (String key : ARCHIVE) {
            JsonNode owners = node(1).getPath("/cluster/owners/" + NodeApi.encode(key))
                    .body()
                    .path("owners");
            List<Integer> replicas = members.stream()
                    .filter(number -> owners.findValuesAsText("id").contains(id(number)))
                    .toList();
            assertThat(replicas).hasSize(3).allSatisfy(number -> assertThat(
                            node(number).localValue(key))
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

    /** Every third node, from the first on. */
    private List<Integer> foundersOfZone(int first) {
        return founders.stream().filter(number -> number % 3 == first % 3).toList();
    }

    private static List<Integer> numbers(int first, int count) {
        return IntStream.range(first, first + count).boxed().toList();
    }
}
