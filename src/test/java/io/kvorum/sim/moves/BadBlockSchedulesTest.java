package io.kvorum.sim.moves;

import static io.kvorum.sim.moves.MoveClient.ABSENT;
import static io.kvorum.sim.moves.MoveClient.IF_ABSENT;
import static io.kvorum.sim.moves.MoveClient.LINEARIZABLE;
import static io.kvorum.sim.moves.MoveClient.WRITTEN;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.node.storage.ScanLimits;
import io.kvorum.port.Tables;
import io.kvorum.replication.BusyThresholds;
import io.kvorum.request.ListRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.SimProcess;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.version.Expiry;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Three disk nodes, of which node 1 cannot read the rows of the keys that end in {@code bad}, and does not heal. */
@Tag("long")
class BadBlockSchedulesTest {
    private static final List<String> KEYS =
            IntStream.range(10, 50).mapToObj(i -> "key" + i).toList();
    private static final String BAD = "key30bad";
    private static final String UNREAD = "read_quorum_unavailable";

    private final MoveScript script = new MoveScript(3).configure(MoveScript.PURGING);
    private final MoveClient client = script.client();

    private void bootstrap(boolean isLarge) {
        Tuning onDisk = new Tuning(BusyThresholds.DEFAULT, 0, Tuning.AMPLE_MEMORY, 100, ScanLimits.DEFAULT);
        script.cluster().tune(isLarge ? onDisk.asIfLarge() : onDisk);
        script.bootstrap();
        IntStream.rangeClosed(1, 3).forEach(at -> script.node(at).disableStalls());
        KEYS.forEach(key -> script.injectWrite(key, "v", 1, 2, 3));
    }

    /** @param kinds the first letters of the rows to damage */
    private void damage(String kinds) {
        // Reading the other keys empties the cache.
        KEYS.forEach(script.node(1)::storedRecord);
        script.node(1)
                .process()
                .table()
                .damage(row ->
                        kinds.indexOf(row[0]) >= 0 && new String(row, StandardCharsets.ISO_8859_1).endsWith("bad"));
    }

    private String add(int at, String key) {
        return script.awaitOutcome(client.add(at, key));
    }

    @ParameterizedTest
    @ValueSource(strings = {"r", "rhlep"})
    void other_replicas_answer_whichever_node_coordinates(String kinds) {
        bootstrap(false);
        script.injectWrite(BAD, "v", 1, 2, 3);
        add(2, "count-bad");
        damage(kinds);
        SimProcess damaged = script.node(1).process();

        for (int at = 1; at <= 3; at++) {
            assertThat(client.put(at, BAD, "v" + at)).isEqualTo(WRITTEN);
            assertThat(client.get(at, BAD, MoveClient.FROM_ONE)).isEqualTo("v" + at);
            assertThat(client.get(at, BAD)).isEqualTo("v" + at);
            assertThat(listedValues(at)).hasSize(KEYS.size() + 2).contains("v" + at);
            assertThat(client.delete(at, BAD)).isEqualTo(WRITTEN);
            assertThat(client.get(at, BAD)).isEqualTo(ABSENT);
            assertThat(add(at, "count-bad")).isEqualTo(String.valueOf(at + 1));
            assertThat(client.get(at, "count-bad", LINEARIZABLE)).isEqualTo(String.valueOf(at + 1));
            assertThat(client.put(at, "count-bad", "0", IF_ABSENT)).startsWith("precondition_failed");
        }

        script.advance(2_000L * SimSettings.SHORT_KEEP_SECONDS);
        assertThat(script.node(1).process()).isSameAs(damaged);
        assertThat(script.node(2).storedRecord(BAD))
                .as("the tombstone of the value in the bad block")
                .isNotNull();
    }

    private List<String> listedValues(int at) {
        long deadline = script.cluster().time().nowNanos() + 1_000_000_000;
        ListRequest list = new ListRequest(RequestOptions.NONE.with(RequestFields.VALUES, true), null, 100, deadline);
        return script.requestOrFail(at, new CoordinatorMessages.ListKeys(list)).entries().stream()
                .map(entry -> MoveClient.text(entry.versioned()))
                .toList();
    }

    @Test
    void an_unreadable_key_is_never_absent_and_fails_no_other_key_of_its_batch() {
        bootstrap(false);
        script.injectWrite(BAD, "v", 1, 3);
        damage("r");
        script.crash(3);

        for (int at = 1; at <= 2; at++) {
            Future<String> bad = client.read(at, BAD, RequestOptions.NONE);
            assertThat(client.get(at, KEYS.get(0))).isEqualTo("v");
            assertThat(script.awaitOutcome(bad)).startsWith(UNREAD);
            assertThat(client.put(at, BAD, "second", IF_ABSENT)).isNotEqualTo(WRITTEN);
        }
    }

    @Test
    void values_expire_behind_an_unreadable_one() {
        bootstrap(false);
        RequestOptions brief = MoveClient.TO_ALL.with(RequestFields.TTL, Expiry.after(1_000));
        assertThat(client.put(1, BAD, "v", brief)).isEqualTo(WRITTEN);
        assertThat(client.put(1, "later", "v", brief)).isEqualTo(WRITTEN);
        damage("r");

        script.await("the expiry", () -> script.node(1).process().storage().keyCount() == KEYS.size() + 1);
    }

    /** Lets the first source take the bulk copy. */
    private void rebuildFrom(int first) {
        script.hold("3>" + (3 - first) + " transfer");
        script.restartOnEmptyDisk(3);
        script.await("the copy", () -> script.node(3).storedRecord("key49") != null);
        script.release();
    }

    @ParameterizedTest
    @CsvSource({"r, true, 1", "r, false, 1", "h, true, 2"})
    void a_rebuild_ends_if_the_bad_block_hides_nothing_new(String kinds, boolean isLarge, int first) {
        bootstrap(isLarge);
        script.injectWrite(BAD, "v", 1, 2, 3);
        KEYS.forEach(key -> script.injectWrite(key + "b", "v", 1, 3));
        damage(kinds);

        rebuildFrom(first);

        script.awaitMembers(1, 2, 3);
        assertThat(script.node(3).process().storage().keyCount()).isEqualTo(2 * KEYS.size() + 1);
    }

    @ParameterizedTest
    @CsvSource({"r, true, 1", "r, true, 2", "r, false, 1", "rh, true, 1"})
    void a_rebuilt_node_serves_all_but_the_unreadable_keys_until_a_salvage(String kinds, boolean isLarge, int first) {
        bootstrap(isLarge);
        script.injectWrite(BAD, "v", 1, 3);
        damage(kinds);

        rebuildFrom(first);
        script.advance(10_000);

        assertThat(client.get(2, BAD)).startsWith(UNREAD);
        assertThat(client.get(2, "key49", MoveClient.FROM_ALL)).isEqualTo("v");
        assertThat(add(3, "count")).isEqualTo("1");
        assertThat(script.node(3).process().coordinator().damagedSources()).containsExactly("node1");

        Map<String, byte[]> files = new HashMap<>(script.node(1).copyFiles());
        files.put(Tables.name(1), new byte[1]);
        script.crash(1);
        script.node(1).replaceFiles(files);
        script.start(1);
        script.await("the end of the rebuild", () -> !script.node(3).process().isReceiving());
        assertThat(client.get(2, BAD)).isEqualTo(ABSENT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"r", "rp"})
    void a_rebuilt_node_votes_on_all_but_the_unreadable_keys(String kinds) {
        bootstrap(true);
        add(1, "count-bad");
        add(1, "count-good");
        script.advance(1_000);
        damage(kinds);

        rebuildFrom(1);
        script.advance(15_000);

        script.drop(".>1 (look|reserve|accept|forward)");
        assertThat(add(3, "count-good")).isEqualTo("2");
        assertThat(script.node(3).canVote()).isFalse();
        script.drop("");
        damage("");
        script.awaitMembers(1, 2, 3);
        assertThat(add(3, "count-bad")).isEqualTo("2");
    }
}
