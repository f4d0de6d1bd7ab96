package io.kvorum.released;

import static io.kvorum.released.Level5FormsTest.exchange;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages.GetReceived;
import io.kvorum.bus.CoordinatorMessages.GetSharedDigests;
import io.kvorum.bus.CoordinatorMessages.ListHeld;
import io.kvorum.bus.StorageMessages.ScanBuckets;
import io.kvorum.cluster.ClusterId;
import io.kvorum.cluster.Topology;
import io.kvorum.node.state.SecuredMark;
import io.kvorum.node.state.StateFile;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.protocol.PeerCalls;
import io.kvorum.protocol.TransferCodec;
import io.kvorum.storage.metadata.SyncMark;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.version.MalformedRecordException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The bytes that level 7 added, as 0.6.0 to 0.9.0 wrote them. Each is read, and written again the same. */
class Level7FormsTest {
    private static final Release RELEASE = Release.VERSION_0_6;
    private static final StoredNodes MOVED = new StoredNodes(RELEASE, 3, true);

    private static Stream<Arguments> forms() {
        return Forms.of(RELEASE);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("forms")
    void calls_and_the_files_of_transfers_are_those_of_the_release(String heading, String text)
            throws MalformedRecordException {
        assertThat(writtenAgain(heading.substring(0, heading.indexOf(':')), text)
                        .strip())
                .isEqualTo(text);
    }

    private static String writtenAgain(String form, String text) throws MalformedRecordException {
        List<String> lines = text.lines().toList();
        byte[] bytes = (text + "\n").getBytes(UTF_8);
        return switch (form) {
            case "shared digests" ->
                exchange(PeerCalls.SHARED_DIGESTS, GetSharedDigests.class, GetSharedDigests::buckets, lines);
            case "transfer digests" ->
                exchange(PeerCalls.TRANSFER_DIGESTS, ScanBuckets.class, ScanBuckets::request, lines);
            case "received" -> exchange(PeerCalls.RECEIVED, GetReceived.class, GetReceived::key, lines);
            case "packed keys" -> exchange(PeerCalls.PACKED_KEYS, ListHeld.class, ListHeld::request, lines);
            case "offer" ->
                text(TransferCodec.encodeOffer(TransferCodec.decodePage(bytes).offer(), 0)
                        .get(0));
            case "transfer.json" -> savedAgain(StateFile.COPY_POSITIONS, text.getBytes(UTF_8));
            case "cleanup.json" -> savedAgain(StateFile.CLEANUP_REPORTS, text.getBytes(UTF_8));
            default -> Level5FormsTest.writtenAgain(form, text);
        };
    }

    private static <T> String savedAgain(StateFile<T> file, byte[] content) throws MalformedRecordException {
        return text(file.encoder().apply(file.decoder().decode(content)));
    }

    private static String text(byte[] bytes) {
        return new String(bytes, UTF_8);
    }

    /** A reader takes the members that it knows, so this form may gain some. */
    @ParameterizedTest
    @EnumSource(names = {"VERSION_0_6", "VERSION_0_7"})
    void the_status_of_a_node_keeps_its_members(Release release) throws MalformedRecordException {
        JsonObject status = new JsonObject(Forms.read(release + "/status.json"));
        assertThat(Level6FormsTest.answeredAgain(PeerCalls.STATUS, status.toBuffer())
                        .getMap())
                .containsAllEntriesOf(status.getMap());
    }

    /** So may this one, which changes its checksum. */
    @Test
    void the_purge_status_keeps_its_members() throws MalformedRecordException {
        JsonObject status = new JsonObject(Forms.read(RELEASE + "/purge-status.json"));
        JsonObject again = Level6FormsTest.answeredAgain(PeerCalls.PURGE_STATUS, status.toBuffer());
        status.remove("checksum");
        // Only 0.5.0 read this field.
        status.remove("receiving");
        assertThat(again.getMap()).containsAllEntriesOf(status.getMap());
        assertThat(PeerCalls.PURGE_STATUS.route().path()).isEqualTo("/internal/horizon");
    }

    @ParameterizedTest
    @EnumSource(names = {"VERSION_0_6", "VERSION_0_7", "VERSION_0_8", "VERSION_0_9"})
    void the_files_of_members_voters_and_incarnations_are_those_of_the_release(Release release)
            throws IOException, MalformedRecordException {
        Map<String, byte[]> files = new StoredNodes(release, 3, true).filesOf("node1");
        for (StateFile<?> file : List.of(StateFile.TOPOLOGY, StateFile.VOTER, StateFile.INCARNATIONS)) {
            byte[] content = files.get(file.name());
            assertThat(savedAgain(file, content)).isEqualTo(text(content));
        }
    }

    /** A node of 0.7.0 refuses a peer that differs in one of these. */
    @Test
    void the_cluster_id_and_the_headers_that_identify_a_peer_are_those_of_the_release()
            throws IOException, MalformedRecordException {
        byte[] members =
                new StoredNodes(Release.VERSION_0_7, 3, true).filesOf("node1").get("cluster.json");
        assertThat(ClusterId.of(Topology.fromJson(members))).contains("01a2d5aa6426a561bb4c1ad65702");
        assertThat(ClusterId.HEADER).isEqualTo("X-Kvorum-Cluster-Id");
        assertThat(InternalHeaders.CONFLICTS).isEqualTo("X-Kvorum-Conflicts");
    }

    /** A mark that became unreadable would only be rewritten, and a truncated log would then go unnoticed. */
    @Test
    void the_sync_mark_is_that_of_the_release() throws IOException {
        Map<String, byte[]> files = new StoredNodes(Release.VERSION_0_8, 3, true).filesOf("node1");
        FaultyDisk again = new FaultyDisk();

        SyncMark.read(FaultyDisk.withFiles(files), Assertions::fail).write(again);

        assertThat(text(again.files().get("synced.json"))).isEqualTo(text(files.get("synced.json")));
    }

    /** A node that overlooked these files would start without accounts. */
    @ParameterizedTest
    @ValueSource(strings = {"secured.json", "secured-copy.json"})
    void each_mark_of_required_accounts_is_that_of_the_release(String name) throws IOException {
        byte[] released = Files.readAllBytes(Release.VERSION_0_8.files().resolve(name));
        FaultyDisk again = new FaultyDisk();

        SecuredMark.write(again);

        assertThat(again.files()).containsEntry(name, released);
        assertThat(SecuredMark.exists(FaultyDisk.withFiles(Map.of(name, released))))
                .isTrue();
    }

    /** So a cluster at level 7 can go back. */
    @Test
    void a_store_that_was_opened_and_closed_keeps_its_level() throws IOException {
        MemoryStore store = new MemoryStore("node1", MOVED.filesOf("node1"));
        store.close();
        assertThat(store.files().lines().filter(line -> line.contains("\"format\":")))
                .hasSizeGreaterThan(1)
                .allMatch(line -> line.contains("\"format\":7,"));
    }
}
