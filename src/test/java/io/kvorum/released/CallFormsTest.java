package io.kvorum.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.ConfiguredRules;
import io.kvorum.bus.StorageMessages.Found;
import io.kvorum.bus.StorageMessages.Slice;
import io.kvorum.bus.StorageMessages.Wanted;
import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.peer.PeerSettings;
import io.kvorum.peer.Peers;
import io.kvorum.peer.Wire;
import io.kvorum.port.Entropy;
import io.kvorum.protocol.FetchCodec;
import io.kvorum.protocol.FetchCodec.FetchItem;
import io.kvorum.protocol.ForwardCodec;
import io.kvorum.protocol.PurgeCodec;
import io.kvorum.protocol.ReplicateCodec;
import io.kvorum.protocol.TransferCodec;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.replication.Replicas.DigestedRecord;
import io.kvorum.replication.members.IncarnationMonitor;
import io.kvorum.replication.members.Membership;
import io.kvorum.replication.purge.PurgeRequest;
import io.kvorum.replication.purge.PurgeRequest.Tombstone;
import io.kvorum.replication.transfer.ReadGate;
import io.kvorum.replication.transfer.TransferPage;
import io.kvorum.replication.transfer.TransferPage.State;
import io.kvorum.replication.transfer.TransferRequest;
import io.kvorum.request.QuorumResult;
import io.kvorum.request.RequestRules;
import io.kvorum.request.WriteAnswer;
import io.kvorum.ring.Placement;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.NoOpIncarnationStore;
import io.kvorum.testing.NoOpLevelPorts;
import io.kvorum.testing.Requests;
import io.kvorum.testing.Rings;
import io.kvorum.testing.Versions;
import io.kvorum.version.ContextToken;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import io.kvorum.version.RecordDigest;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The bodies of the calls between nodes: each is written as the released build writes it, and read as it meant it. */
class CallFormsTest {
    private static final RequestRules RULES = ConfiguredRules.of(KvorumConfig.defaults());

    private static final Record RECORD = Versions.first("é\n", "node1@5f0c2a9be1d34c77", 1_763_846_033_123L, "world");
    private static final String LINE = "{\"key\":\"é\\n\",\"siblings\":[{\"dot\":[\"node1@5f0c2a9be1d34c77\",1],"
            + "\"timestamp\":\"1763846033123.00000\",\"value\":\"world\"}],"
            + "\"context\":{\"node1@5f0c2a9be1d34c77\":1},\"checksum\":\"3a43c1d4\"}";
    private static final RecordDigest DIGEST = new RecordDigest(0x0011223344556677L, 0x8899aabbccddeeffL);
    private static final String REFUSED =
            "{\"ok\":false,\"code\":\"clock_skew\",\"detail\":\"too far \\\"ahead\\\"\"}\n";

    private final KvorumException refusal = new KvorumException(FailureCode.CLOCK_SKEW, "too far \"ahead\"");

    private static String text(byte[] body) {
        return new String(body, UTF_8);
    }

    private static String text(List<byte[]> parts) {
        Buffer body = Buffer.buffer();
        parts.forEach(body::appendBytes);
        return body.toString();
    }

    @Test
    void every_call_tells_who_speaks_and_what_it_knows() {
        List<Wire.Call> calls = new ArrayList<>();
        Topology members = Topology.initial(List.of(new Member("node1", "kv1:1"), new Member("node2", "kv2:2")));
        Incarnations incarnations = Incarnations.of(new Incarnation(1, 1, "77aa02c1b3d4e5f6"))
                .heard("node2", new Incarnation(2, 9, "a6b1c2d3e4f50617"));
        Entropy entropy = () -> 0x5f0c2a9be1d34c77L;
        IncarnationMonitor watch = new IncarnationMonitor(
                "node1",
                members,
                incarnations,
                Rings.DEFAULT_QUORUM,
                new NoOpIncarnationStore(),
                entropy,
                new ReadGate("node1"),
                known -> {});
        Peers peers = new Peers(
                call -> {
                    calls.add(call);
                    return Future.failedFuture("nobody is there");
                },
                new PeerSettings(
                        "node1", "kv1:1", "kvorum", new Placement(3, 150), 1_000, 100, 1_000_000, () -> 1 << 20),
                new Membership(members, Rings.DEFAULT_QUORUM, 8, saved -> Future.succeededFuture()),
                watch,
                NoOpLevelPorts.monitor("node1", members),
                new ManualClock(),
                Runnable::run,
                entropy);

        peers.pingAll();

        assertThat(calls).hasSize(1);
        assertThat(calls.get(0).method() + " " + calls.get(0).path()).isEqualTo("GET /internal/ping");
        assertThat(calls.get(0).headers())
                .containsAllEntriesOf(Map.ofEntries(
                        Map.entry("X-Kvorum-Cluster", "kvorum"),
                        Map.entry("X-Kvorum-Placement", "n=3,vnodes=150"),
                        Map.entry("X-Kvorum-Node", "node1"),
                        Map.entry("X-Kvorum-Address", "kv1:1"),
                        Map.entry("X-Kvorum-Epoch", "1"),
                        Map.entry("X-Kvorum-Topology", "a8c83af332108645"),
                        Map.entry("X-Kvorum-Life", "1-1-77aa02c1b3d4e5f6"),
                        Map.entry("X-Kvorum-Receiver", "node2"),
                        Map.entry("X-Kvorum-Knows", "2-9-a6b1c2d3e4f50617"),
                        Map.entry("X-Kvorum-Deadline-Ms", "1000"),
                        Map.entry("X-Kvorum-Call", "node1-5f0c2a9be1d34c77-0")));
    }

    @Test
    void records_to_keep() {
        String request = LINE + "\n";
        assertThat(ReplicateCodec.encodeRequest(List.of(RECORD))).hasToString(request);
        assertThat(ReplicateCodec.decodeRequest(request.getBytes(UTF_8), 1, RULES)
                        .validRecords())
                .containsExactly(RECORD);

        String answer = "{\"ok\":true}\n" + REFUSED;
        assertThat(text(ReplicateCodec.encodeResponse(List.of(Optional.empty(), Optional.of(refusal)))))
                .isEqualTo(answer);
        var results = ReplicateCodec.decodeResponse(Buffer.buffer(answer), 2);
        assertThat(results.get(0).succeeded()).isTrue();
        assertThat(results.get(1).cause()).hasMessage(refusal.getMessage());
    }

    @Test
    void keys_that_are_asked_for() {
        List<FetchItem> asked = List.of(
                new FetchItem("é\n", new DigestedRecord(RECORD, DIGEST)),
                new FetchItem("a", null),
                new FetchItem("b", null));
        String request = "{\"key\":\"é\\n\",\"digest\":\"00112233445566778899aabbccddeeff\"}\n\"a\"\n\"b\"\n";
        assertThat(FetchCodec.encodeRequest(asked)).hasToString(request);
        assertThat(FetchCodec.decodeRequest(request.getBytes(UTF_8), 3, RULES))
                .containsExactly(new Wanted("é\n", DIGEST), new Wanted("a", null), new Wanted("b", null));

        String answer = "{\"same\":true}\nnull\n" + REFUSED;
        assertThat(text(FetchCodec.encodeResponse(
                        List.of(Found.SAME, Found.NOTHING, Found.NOTHING), Map.of(2, refusal))))
                .isEqualTo(answer);
        var results = FetchCodec.decodeResponse(Buffer.buffer(answer), asked);
        assertThat(results.get(0).result()).isEqualTo(RECORD);
        assertThat(results.get(1).succeeded()).isTrue();
        assertThat(results.get(2).cause()).hasMessage(refusal.getMessage());
    }

    @Test
    void writes_that_another_node_coordinates() throws MalformedRecordException {
        ContextToken context = ContextToken.of(RECORD.versioned());
        String token = ",\"context\":\"AacU_p8Bmq1qjuMAAAAAABZub2RlMUA1ZjBjMmE5YmUxZDM0Yzc3AAAAAAAAAAFUubzy\"";
        assertForwarded(Value.text("wörld"), null, null, "{\"key\":\"é\\n\",\"value\":\"wörld\"}");
        assertForwarded(
                new Value(new byte[] {-1, 0}, "image/png"),
                context,
                QuorumLevel.QUORUM,
                "{\"key\":\"é\\n\",\"valueBase64\":\"/wA=\",\"contentType\":\"image/png\"" + token
                        + ",\"w\":\"quorum\"}");
        assertForwarded(null, context, null, "{\"key\":\"é\\n\",\"delete\":true" + token + "}");

        WriteAnswer answered = new WriteAnswer(
                RECORD.key(),
                RECORD.versioned(),
                RECORD.versioned().maxTimestamp(),
                new QuorumResult(3, 2, 3, List.of("node2", "node1"), true));
        String answer = "{\"timestamp\":\"1763846033123.00000\",\"n\":3,\"required\":2,\"asked\":3,"
                + "\"nodes\":[\"node2\",\"node1\"],\"strict\":true}\n" + LINE;
        assertThat(text(ForwardCodec.encodeResponse(answered))).isEqualTo(answer);
        assertThat(ForwardCodec.decodeResponse(RECORD.key(), answer.getBytes(UTF_8)))
                .isEqualTo(answered);
    }

    private static void assertForwarded(Value value, ContextToken context, QuorumLevel w, String body) {
        assertThat(text(ForwardCodec.encodeRequest(Requests.write("é\n", value, context, w, 1, false))))
                .isEqualTo(body);
        assertThat(ForwardCodec.decodeRequest(body.getBytes(UTF_8), RULES, 7))
                .isEqualTo(Requests.write("é\n", value, context, w, 7, true));
    }

    @Test
    void key_ranges() throws MalformedRecordException {
        TransferRequest asked =
                new TransferRequest("node4", Rings.members("node1", "node4"), Rings.members("node1"), 4);
        String request =
                "{\"node\":\"node4\",\"members\":\"node1,node4\",\"held\":\"node1\",\"since\":4,\"cursor\":\"7-1\"}";
        assertThat(text(TransferCodec.encodeRequest(asked, "7-1"))).isEqualTo(request);
        assertThat(TransferCodec.decodeRequest(request.getBytes(UTF_8)))
                .isEqualTo(new TransferCodec.Asked(asked, "7-1"));

        String page = LINE + "\n{\"next\":\"7-2\"}\n";
        assertThat(text(TransferCodec.encodePage(
                        new Slice(List.of(RECORD.line()), List.of(), "7-2", 1), State.WHOLE, 0)))
                .isEqualTo(page);
        assertThat(TransferCodec.decodePage(page.getBytes(UTF_8)))
                .isEqualTo(new TransferPage(List.of(RECORD), "7-2", 0, null));
        for (State state : State.values()) {
            String last = "{\"end\":true,\"records\":12,\"state\":\"" + state.wireName() + "\"}\n";
            assertThat(text(TransferCodec.encodePage(new Slice(List.of(), List.of(), null, 12), state, 0)))
                    .isEqualTo(last);
        }
        assertThat(State.values())
                .extracting(State::wireName)
                .containsExactly("whole", "receiving", "gaining", "passed_over");
    }

    @Test
    void tombstones_that_may_go() {
        PurgeRequest asked = new PurgeRequest(List.of(new Tombstone("é\n", DIGEST, 1_763_846_033_123L)), true);
        String request =
                "{\"key\":\"é\\n\",\"digest\":\"00112233445566778899aabbccddeeff\",\"millis\":1763846033123}\n";
        assertThat(PurgeCodec.encodeRequest(asked)).hasToString(request);
        assertThat(PurgeCodec.decodeRequest(request.getBytes(UTF_8), true, RULES))
                .isEqualTo(asked);
        assertThat(text(PurgeCodec.encodeAnswer(List.of(true, false)))).isEqualTo("true\nfalse\n");
        assertThat(PurgeCodec.decodeAnswer(Buffer.buffer("true\nfalse\n"), 2)).containsExactly(true, false);
    }
}
