package io.kvorum.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.ConfiguredRules;
import io.kvorum.cluster.Levels;
import io.kvorum.cluster.SpokenLevels;
import io.kvorum.cluster.Topology;
import io.kvorum.config.KvorumConfig;
import io.kvorum.paxos.PaxosMessage;
import io.kvorum.protocol.ForwardCodec;
import io.kvorum.protocol.KeysCodec;
import io.kvorum.protocol.PeerCalls;
import io.kvorum.protocol.StatusCodec;
import io.kvorum.protocol.VoteCodec;
import io.kvorum.replication.KeysResponse;
import io.kvorum.replication.paxos.voters.VoterCodec;
import io.kvorum.request.ListedValue;
import io.kvorum.request.RequestRules;
import io.kvorum.storage.table.ListedKey;
import io.kvorum.storage.table.ListedPage;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import io.kvorum.version.RecordCodec;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The bytes that the levels 2 to 4 added, as 0.2.0 wrote them. Each is read, and written again the same. */
class Level4FormsTest {
    private static final Release RELEASE = Release.VERSION_0_2;
    private static final RequestRules RULES = ConfiguredRules.of(KvorumConfig.defaults());

    private static Stream<Arguments> forms() {
        // No node borrows a turn any more.
        return Forms.of(RELEASE)
                .map(form ->
                        Arguments.of(form.get()[0], form.get()[1].toString().replace("\"turn\":\"borrow\",", "")));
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
        return switch (form) {
            case "record" -> described(text.lines().findFirst().orElseThrow());
            case "forwarded write" -> text(ForwardCodec.encodeRequest(ForwardCodec.decodeRequest(bytes, RULES, 1)));
            case "forwarded read" -> forwardedRead(text);
            case "keys asked for" -> text(KeysCodec.encodeRequest(KeysCodec.decodeRequest(bytes)));
            case "keys held" -> keysHeld(text);
            case "steps" ->
                VoteCodec.encodeRequest(VoteCodec.decodeRequest(bytes, RULES)).toString();
            case "votes" -> votes(text);
            case "voter report" -> text(VoterCodec.encode(VoterCodec.report(bytes)));
            case "motion" -> text(VoterCodec.encode(VoterCodec.request(bytes)));
            case "consent" -> text(VoterCodec.encode(VoterCodec.reply(bytes)));
            case "pull" -> text(VoterCodec.encode(VoterCodec.pull(bytes)));
            case "levels" -> SpokenLevels.parse(text).toString();
            default -> throw new IllegalArgumentException("No such form: " + form);
        };
    }

    /** Nodes only write the keys in this form, so the test reads them itself. */
    private static String keysHeld(String text) throws MalformedRecordException {
        KeysResponse head = KeysCodec.decodeHead(text.getBytes(UTF_8));
        List<ListedKey> keys = objects(new JsonObject(text), "keys")
                .map(key -> new ListedKey(
                        key.getString("key"),
                        key.getLong("dots"),
                        objects(key, "values").map(Level4FormsTest::listed).toList()))
                .toList();
        return text(KeysCodec.encodeAnswer(
                new KeysResponse(new ListedPage(keys, head.page().upTo()), head.among(), head.ranges())));
    }

    private static Stream<JsonObject> objects(JsonObject parent, String field) {
        return parent.getJsonArray(field).stream().map(JsonObject.class::cast);
    }

    private static ListedValue listed(JsonObject value) {
        return new ListedValue(
                new HybridTimestamp(value.getLong("timestamp")),
                value.getInteger("bytes"),
                value.getString("type"),
                value.getLong("expires"));
    }

    private static String text(byte[] bytes) {
        return new String(bytes, UTF_8);
    }

    private static String described(String line) throws MalformedRecordException {
        Record read = RecordCodec.decode(line.getBytes(UTF_8));
        return RecordFormsTest.described(Record.of(read.key(), read.versioned()), RELEASE);
    }

    private static String forwardedRead(String text) {
        return PeerCalls.READ
                .request()
                .apply(new JsonObject(text).getString("key"))
                .toString();
    }

    private static String votes(String text) {
        List<PaxosMessage> steps = Collections.nCopies(
                (int) text.lines().count() / 2, new PaxosMessage.Prepare("any", "lock", HybridTimestamp.ofMillis(1)));
        return text(VoteCodec.encodeAnswer(VoteCodec.decodeAnswer(Buffer.buffer(text + "\n"), steps).stream()
                .map(Future::result)
                .toList()));
    }

    /** A reader takes the members that it knows, so this form may gain some. */
    @Test
    void the_status_of_a_node_keeps_its_members() throws MalformedRecordException {
        JsonObject status = new JsonObject("""
                {"state":"up","version":"0.2.0","level":4,"epoch":4,"keys":12,"diskUsedBytes":1,"diskFreeBytes":2,
                 "memoryUsedBytes":3,"memoryLimitBytes":4,"voting":{"list":"0.1","state":"waiting","detail":"why"},
                 "accounts":"a6b1c2d3"}""");

        JsonObject again = new JsonObject(text(StatusCodec.encode(StatusCodec.decode(status.toBuffer()))));

        assertThat(again.getMap()).containsAllEntriesOf(status.getMap());
    }

    @Test
    void the_files_of_members_levels_and_voters_are_those_of_the_release()
            throws IOException, MalformedRecordException {
        Map<String, byte[]> files = new StoredNodes(RELEASE, 3, false).filesOf("node1");
        byte[] members = files.get("cluster.json");
        byte[] levels = files.get("levels.json");
        byte[] voters = files.get("voters.json");

        assertThat(text(Topology.fromJson(members).toJson())).isEqualTo(text(members));
        assertThat(text(Levels.fromJson(levels, "node1", new SpokenLevels(4, 4, 4, 1))
                        .toJson()))
                .isEqualTo(text(levels));
        assertThat(text(VoterCodec.encode(VoterCodec.state(voters)))).isEqualTo(text(voters));
    }

    /** So a cluster that is held at level 4 can go back. */
    @Test
    void a_store_that_was_opened_and_closed_keeps_its_level() throws IOException {
        MemoryStore store = new MemoryStore("node1", new StoredNodes(RELEASE, 1, true).filesOf("node1"));

        store.close();

        assertThat(store.files().lines().filter(line -> line.contains("\"format\":")))
                .hasSizeGreaterThan(1)
                .allMatch(line -> line.contains("\"format\":4,"));
    }
}
