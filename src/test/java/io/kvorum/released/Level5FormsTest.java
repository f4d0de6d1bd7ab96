package io.kvorum.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.ConfiguredRules;
import io.kvorum.bus.CoordinatorMessages.AskJournal;
import io.kvorum.bus.CoordinatorMessages.GetHints;
import io.kvorum.bus.CoordinatorMessages.RepairKey;
import io.kvorum.cluster.Applicant;
import io.kvorum.cluster.Levels;
import io.kvorum.cluster.SpokenLevels;
import io.kvorum.cluster.Topology;
import io.kvorum.config.KvorumConfig;
import io.kvorum.protocol.PeerCall;
import io.kvorum.protocol.PeerCallHandler.ViaBus;
import io.kvorum.protocol.PeerCalls;
import io.kvorum.protocol.PingCodec;
import io.kvorum.protocol.ReservedPurgeCodec;
import io.kvorum.protocol.StatusCodec;
import io.kvorum.protocol.TransferCodec;
import io.kvorum.protocol.WatchCalls;
import io.kvorum.replication.paxos.voters.VoterCodec;
import io.kvorum.replication.watch.WatchId;
import io.kvorum.request.RequestRules;
import io.kvorum.storage.journal.KeyFilter;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import io.kvorum.version.RecordCodec;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The bytes that level 5 added, as 0.3.0 wrote them. Each is read, and written again the same. */
class Level5FormsTest {
    private static final Release RELEASE = Release.VERSION_0_3;
    private static final RequestRules RULES = ConfiguredRules.of(KvorumConfig.defaults());
    private static final StoredNodes MOVED = new StoredNodes(RELEASE, 3, true);
    private static final long NOW_MILLIS = 1_795_387_444_489L;

    private static Stream<Arguments> forms() {
        // No node sends the calls about borrowed turns any more.
        return Forms.of(RELEASE).filter(form -> !form.get()[0].toString().matches("(borrow|uses) turn:.*"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("forms")
    void records_digests_and_calls_are_those_of_the_release(String heading, String text)
            throws MalformedRecordException {
        assertThat(writtenAgain(heading.substring(0, heading.indexOf(':')), text)
                        .strip())
                .isEqualTo(text);
    }

    static String writtenAgain(String form, String text) throws MalformedRecordException {
        byte[] bytes = text.getBytes(UTF_8);
        List<String> lines = text.lines().toList();
        String first = lines.get(0);
        return switch (form) {
            case "record" -> described(RecordCodec.decode(first.getBytes(UTF_8)));
            case "members" -> described(Topology.fromJson(first.getBytes(UTF_8)));
            case "applicant" -> String.valueOf(Applicant.parse(text));
            case "ping" -> text(PingCodec.encode(PingCodec.decode(Buffer.buffer(text))));
            case "transfer" ->
                PeerCalls.TRANSFER
                        .request()
                        .apply(TransferCodec.decodeRequest(bytes))
                        .toString();
            case "reserved purge" ->
                ReservedPurgeCodec.encodeRequest(ReservedPurgeCodec.decodeRequest(bytes, RULES))
                        .toString();
            case "watch id" -> first + "\n" + described(WatchId.decode(first, new KeyFilter("app/", false)));
            case "repair" -> exchange(PeerCalls.REPAIR, RepairKey.class, RepairKey::key, lines);
            case "hints" -> exchange(PeerCalls.HINTS, GetHints.class, GetHints::key, lines);
            case "subscribe" -> exchange(WatchCalls.SUBSCRIBE, AskJournal.class, AskJournal::request, lines);
            case "poll" -> exchange(WatchCalls.POLL, AskJournal.class, AskJournal::request, lines);
            case "sweep" -> exchange(WatchCalls.SWEEP, AskJournal.class, AskJournal::request, lines);
            case "replay" -> exchange(WatchCalls.REPLAY, AskJournal.class, AskJournal::request, lines);
            default -> Level4FormsTest.writtenAgain(form, text);
        };
    }

    /**
     * Passes a call through the codecs of both nodes. Its lines are the route, the request and, if it has a body, the answer. A binary
     * answer is in hexadecimal.
     */
    static <M, Q, A> String exchange(PeerCall<Q, A> call, Class<M> message, Function<M, Q> content, List<String> lines)
            throws MalformedRecordException {
        @SuppressWarnings("unchecked") // These calls are answered with the type that their asker reads.
        ViaBus<A> answerer = (ViaBus<A>) call.handler();
        Q question =
                content.apply(message.cast(answerer.reader().read(lines.get(1).getBytes(UTF_8), RULES, 0)));
        boolean isBinary = answerer.type().equals("application/octet-stream");
        Function<String, Buffer> body =
                isBinary ? hex -> Buffer.buffer(HexFormat.of().parseHex(hex)) : Buffer::buffer;
        byte[] answer = answerer.writer()
                .apply(call.response().read(question, lines.size() > 2 ? body.apply(lines.get(2)) : null));
        return String.join(
                "\n",
                call.route().method() + " " + call.route().path(),
                call.request().apply(question).toString(),
                answer == null ? "" : isBinary ? HexFormat.of().formatHex(answer) : text(answer));
    }

    /** Watches compare the fingerprints that different replicas compute. */
    private static String described(Record read) {
        Record record = Record.of(read.key(), read.versioned());
        MemoryStore store = new MemoryStore();
        store.raise(RELEASE.level());
        store.merge(record);
        return RecordFormsTest.described(record, RELEASE) + "\nfingerprint "
                + store.engine().store().fingerprint(record.key(), NOW_MILLIS);
    }

    private static String described(Topology topology) {
        return text(topology.toJson()).strip() + "\ndigest " + topology.digest();
    }

    private static String described(WatchId id) {
        return "ends " + id.endsMillis() + ", clock " + id.clockMillis() + ", positions "
                + id.positions().stream()
                        .map(at -> at.journal() + ":" + at.position())
                        .toList();
    }

    private static String text(byte[] bytes) {
        return new String(bytes, UTF_8);
    }

    /** A reader takes the members that it knows, so this form may gain some. */
    @Test
    void the_status_of_a_node_keeps_its_members() throws MalformedRecordException {
        JsonObject status = new JsonObject("""
                {"state":"up","epoch":4,"clock":{"state":"ok","offsetMs":-3,"detail":"why"},"copied":0.5,"unreachable":["c"],
                "requests":{"read":{"count":9,"failed":1,"buckets":[{"le":0.001,"count":7}]},
                "write":{"count":2,"failed":0,"buckets":[]},"batch":{"count":0,"failed":0,"buckets":[]}}}""");
        JsonObject again = new JsonObject(text(StatusCodec.encode(StatusCodec.decode(status.toBuffer()))));
        assertThat(again.getMap()).containsAllEntriesOf(status.getMap());
    }

    @Test
    void the_files_of_members_levels_and_voters_after_a_move_are_those_of_the_release()
            throws IOException, MalformedRecordException {
        Map<String, byte[]> files = MOVED.filesOf("node1");
        byte[] members = files.get("cluster.json");
        byte[] levels = files.get("levels.json");
        byte[] voters = files.get("voters.json");
        assertThat(text(Topology.fromJson(members).toJson()))
                .isEqualTo(text(members))
                .contains("n=3,w=3,r=2");
        assertThat(text(Levels.fromJson(levels, "node1", new SpokenLevels(5, 5, 5, 1))
                        .toJson()))
                .isEqualTo(text(levels));
        assertThat(text(VoterCodec.encode(VoterCodec.state(voters)))).isEqualTo(text(voters));
    }

    @Test
    void the_file_of_the_promise_floor_is_that_of_the_release() throws IOException {
        String floor = text(MOVED.filesOf("node1").get("floor.json"));
        MemoryStore store = new MemoryStore();
        store.raise(RELEASE.level());
        store.engine().acceptor().raisePromiseFloor(new JsonObject(floor).getLong("millis"), failure -> assertThat(
                        failure)
                .isNull());
        store.close();
        assertThat(store.files()).contains("floor.json\n" + floor);
    }

    /** So a cluster that is held at level 5 can go back. */
    @Test
    void a_store_that_was_opened_and_closed_keeps_its_level() throws IOException {
        MemoryStore store = new MemoryStore("node1", MOVED.filesOf("node1"));
        store.close();
        assertThat(store.files().lines().filter(line -> line.contains("\"format\":")))
                .hasSizeGreaterThan(1)
                .allMatch(line -> line.contains("\"format\":5,"));
    }
}
