package io.kvorum.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.Levels;
import io.kvorum.cluster.SpokenLevels;
import io.kvorum.cluster.Topology;
import io.kvorum.protocol.PeerCall;
import io.kvorum.protocol.PeerCallHandler.ViaBus;
import io.kvorum.protocol.StatusCodec;
import io.kvorum.replication.paxos.voters.VoterCodec;
import io.kvorum.storage.metadata.PurgeFiles;
import io.kvorum.storage.metadata.PurgeHorizon;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Receipt;
import io.kvorum.version.Receipts;
import io.kvorum.version.Record;
import io.kvorum.version.RecordCodec;
import io.kvorum.version.Versioned;
import io.kvorum.version.WriteId;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The bytes that level 6 added, as 0.5.0 wrote them. Each is read, and written again the same. */
class Level6FormsTest {
    private static final Release RELEASE = Release.VERSION_0_5;
    private static final StoredNodes PURGED = new StoredNodes(RELEASE, 3, true);

    private static Stream<Arguments> forms() {
        return Forms.of(RELEASE);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("forms")
    void records_receipts_and_calls_are_those_of_the_release(String heading, String text)
            throws MalformedRecordException {
        assertThat(writtenAgain(heading.substring(0, heading.indexOf(':')), text)
                        .strip())
                .isEqualTo(text);
    }

    private static String writtenAgain(String form, String text) throws MalformedRecordException {
        List<String> lines = text.lines().toList();
        return switch (form) {
            case "record" -> RecordFormsTest.described(record(lines.get(0)), RELEASE);
            case "receipts" -> receipts(record(lines.get(0)), lines.subList(1, lines.size()));
            case "write id" -> described(WriteId.parse(lines.get(0)));
            default -> Level5FormsTest.writtenAgain(form, text);
        };
    }

    private static Record record(String line) throws MalformedRecordException {
        Record read = RecordCodec.decode(line.getBytes(UTF_8));
        return Record.of(read.key(), read.versioned());
    }

    /** The record with its receipts encoded anew, and then what it remembers of the id that begins each further line. */
    private static String receipts(Record record, List<String> ids) {
        Receipts receipts = Receipts.of(record.versioned(), 0);
        Versioned again = receipts.attachTo(Receipts.stripped(record.versioned()), 0);
        return ids.stream()
                .map(line -> WriteId.parse(line.split(" ", 2)[0]))
                .map(id -> id + " " + remembered(receipts, id))
                .collect(Collectors.joining(
                        "\n", text(Record.of(record.key(), again).line()) + "\n", ""));
    }

    private static String remembered(Receipts receipts, WriteId id) {
        Receipt receipt = receipts.get(id.clientHash(), id.birth());
        if (receipt == null) {
            return receipts.mayHaveForgotten(id.clientHash(), id.birth()) ? "may be forgotten" : "is new";
        }
        return "applied %s at %s, checksum %d, counter %s, expires %d, value %s"
                .formatted(
                        receipt.applied(),
                        receipt.timestamp(),
                        receipt.checksum(),
                        receipt.dot() == null ? "none" : receipt.dot().counter(),
                        receipt.expiresMillis(),
                        receipt.value() == null ? "none" : text(receipt.value().bytes()));
    }

    /** Receipts are found by these hashes, whichever build wrote them. */
    private static String described(WriteId id) {
        return id + "\nhash " + id.clientHash() + "\nof the account shop " + id.ofAccount("shop");
    }

    private static String text(byte[] bytes) {
        return new String(bytes, UTF_8);
    }

    /** A reader takes the members that it knows, so this form may gain some. */
    @Test
    void the_status_of_a_node_keeps_its_members() throws MalformedRecordException {
        JsonObject status = new JsonObject("""
                {"state":"up","epoch":4,"sickness":"disk-hung"}""");
        JsonObject again = new JsonObject(text(StatusCodec.encode(StatusCodec.decode(status.toBuffer()))));
        assertThat(again.getMap()).containsAllEntriesOf(status.getMap());
    }

    static <A> JsonObject answeredAgain(PeerCall<?, A> call, Buffer answer) throws MalformedRecordException {
        @SuppressWarnings("unchecked") // The call is answered with the type that its asker reads.
        ViaBus<A> answerer = (ViaBus<A>) call.handler();
        return new JsonObject(text(answerer.writer().apply(call.response().read(null, answer))));
    }

    @Test
    void the_files_of_members_levels_voters_and_advanced_incarnations_are_those_of_the_release()
            throws IOException, MalformedRecordException {
        Map<String, byte[]> files = PURGED.filesOf("node1");
        byte[] members = files.get("cluster.json");
        byte[] levels = files.get("levels.json");
        byte[] voters = files.get("voters.json");
        byte[] incarnations = files.get("lives.json");
        assertThat(text(Topology.fromJson(members).toJson())).isEqualTo(text(members));
        assertThat(text(Levels.fromJson(levels, "node1", new SpokenLevels(6, 6, 6, 1))
                        .toJson()))
                .isEqualTo(text(levels));
        assertThat(text(VoterCodec.encode(VoterCodec.state(voters)))).isEqualTo(text(voters));
        assertThat(text(Incarnations.fromJson(incarnations).toJson())).isEqualTo(text(incarnations));
    }

    @Test
    void the_purge_horizon_of_the_release_is_read() throws IOException {
        Map<String, byte[]> files = PURGED.filesOf("node1");
        PurgeHorizon horizon = PurgeFiles.recover(FaultyDisk.withFiles(files), PurgeHorizon.NONE, Assertions::fail);
        assertThat(horizon.tombstonesMillis())
                .isPositive()
                .isEqualTo(new JsonObject(text(files.get("purged.json"))).getLong("tombstonesMillis"));
    }

    /** So a cluster that is held at level 6 can go back. */
    @Test
    void a_store_that_was_opened_and_closed_keeps_its_level_and_its_purge_horizon() throws IOException {
        Map<String, byte[]> files = PURGED.filesOf("node1");
        MemoryStore store = new MemoryStore("node1", files);
        store.close();
        assertThat(store.files()).contains("purged.json\n" + text(files.get("purged.json")));
        assertThat(store.files().lines().filter(line -> line.contains("\"format\":")))
                .hasSizeGreaterThan(1)
                .allMatch(line -> line.contains("\"format\":6,"));
    }

    @Test
    void the_receipts_in_the_files_of_the_release_are_found_by_their_id() throws IOException {
        MemoryStore store = new MemoryStore("node1", PURGED.filesOf("node1"));
        String prefix = "ids/" + StoredNodes.SETS.get(1);
        WriteId id = WriteId.parse(text(store.values(prefix + "id").get(0).bytes()));
        Versioned taken = store.engine().find(prefix + "ticket").record().versioned();
        assertThat(remembered(Receipts.of(taken, 0), id))
                .startsWith("applied true")
                .endsWith("value first");
    }
}
