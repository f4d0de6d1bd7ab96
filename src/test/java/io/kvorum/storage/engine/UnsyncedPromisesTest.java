package io.kvorum.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.failure.KvorumException;
import io.kvorum.paxos.PaxosMessage;
import io.kvorum.paxos.PaxosMessage.Accept;
import io.kvorum.paxos.PaxosMessage.Prepare;
import io.kvorum.paxos.Vote;
import io.kvorum.replication.Retention;
import io.kvorum.replication.purge.PurgeRequest;
import io.kvorum.replication.purge.ReservedPurgeRequest;
import io.kvorum.replication.purge.ReservedRecords;
import io.kvorum.replication.purge.TombstoneGuard;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.Journal;
import io.kvorum.storage.StorageRig;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.Versions;
import io.kvorum.version.Attributes;
import io.kvorum.version.Expiry;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.ReservedKeys;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.kvorum.version.Window;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One store whose key was last written by a round at time 0. Times are milliseconds from then, and a restart resets the clock. */
class UnsyncedPromisesTest {
    private static final String KEY = "key";
    private static final long HORIZON = 1_000;

    private StorageRig rig;
    private long startMillis;

    @BeforeEach
    void start() {
        start(EngineType.MEMORY);
    }

    private void start(EngineType engine) {
        rig = StorageRig.start(new FaultyDisk(), StorageRig.settings().with(engine), new Journal());
        assertThat(rig.raiseLevel().succeeded()).isTrue();
        startMillis = rig.clock.wallMillis();
        accept(round(KEY, -1));
        accept(round(KEY, 0));
    }

    private HybridTimestamp at(long millis) {
        return HybridTimestamp.ofMillis(startMillis + millis);
    }

    private Record plain(String key, long millis) {
        return Versions.first(key, "actor" + millis, startMillis + millis, "v");
    }

    private Record round(String key, long millis) {
        Versioned written = plain(key, millis).versioned();
        return Record.of(key, Versioned.empty().afterRound(at(millis), written.last()));
    }

    private Record tombstone(long millis) {
        return Record.of(KEY, ReservedKeys.withoutValue(round(KEY, millis).versioned()));
    }

    private PendingVote vote(PaxosMessage message) {
        return rig.engine.acceptor().vote(message, rig.clock.wallMillis());
    }

    private Vote accept(Record record) {
        Vote vote = vote(new Accept("", record)).vote();
        rig.runUntilIdle();
        return vote;
    }

    private boolean promisesAtOnce(String key, long millis) {
        PendingVote promise = vote(new Prepare("", key, at(millis)));
        assertThat(promise.vote()).isInstanceOf(Vote.Promised.class);
        return promise.sequence() == 0;
    }

    private void promiseUnsynced(long millis) {
        assertThat(promisesAtOnce(KEY, millis)).isTrue();
    }

    private HybridTimestamp storedPromise(String key) {
        rig.runUntilIdle();
        return rig.storedRecord(key).versioned().promised();
    }

    private HybridTimestamp reportedPromise(String key) {
        Vote.State state = (Vote.State) vote(new PaxosMessage.Read("", key)).vote();
        return state.held().orElseThrow().versioned().promised();
    }

    private boolean reportsRestartPromise(String key) {
        return ((Vote.State) vote(new PaxosMessage.Read("", key)).vote()).hasRestartPromise();
    }

    private void advance(long millis) {
        rig.clock.advanceMillis(millis);
        rig.runUntilIdle();
    }

    private void losePower() {
        rig = rig.restart(rig.disk.afterPowerLoss(() -> false)).assertOpened();
    }

    @Test
    void a_round_logs_only_its_write_and_an_idle_store_writes_nothing() {
        rig.batches.clear();
        promiseUnsynced(10);
        accept(round(KEY, 10));
        int operations = rig.disk.operations();
        advance(60_000);

        assertThat(rig.batches).containsExactly(1);
        assertThat(rig.disk.operations()).isEqualTo(operations);
        assertThat(rig.engine.unsyncedPromises().size()).isZero();
    }

    @Test
    void a_promise_is_synced_unless_its_key_is_reserved_on_disk_and_the_horizon_covers_it() {
        rig.put("plain", "v");

        assertThat(promisesAtOnce("plain", 10)).isFalse();
        assertThat(promisesAtOnce("new", 10)).isFalse();
        assertThat(promisesAtOnce("new", 11)).isFalse();
        assertThat(promisesAtOnce(KEY, HORIZON)).isFalse();
    }

    @Test
    void a_horizon_counts_only_once_it_is_on_disk() {
        advance(5_000);
        rig.disk.failOpensOf(name -> name.equals("promises-copy.json"));
        accept(round(KEY, 5_000));

        assertThat(promisesAtOnce(KEY, 5_001)).isFalse();
    }

    @Test
    void a_promise_binds_votes_reads_and_copies_at_once() {
        promiseUnsynced(10);

        assertThat(vote(new Prepare("", KEY, at(10))).vote()).isEqualTo(new Vote.Rejected(at(10)));
        assertThat(accept(round(KEY, 9))).isEqualTo(new Vote.Rejected(at(10)));
        assertThat(reportedPromise(KEY)).isEqualTo(at(10));
        assertThatThrownBy(() -> rig.merge(round(KEY, 9))).isInstanceOf(KvorumException.class);
    }

    @Test
    void a_promise_outlasts_a_full_disk_and_is_logged_afterwards() {
        promiseUnsynced(10);
        rig.disk.setCapacity(rig.disk.usedBytes());
        rig.append("large", "x".repeat(5_000));
        advance(500);
        assertThat(rig.notices).anyMatch(notice -> notice.endsWith("until space is freed"));
        assertThat(storedPromise(KEY)).isEqualTo(at(0));
        assertThat(accept(round(KEY, 9))).isEqualTo(new Vote.Rejected(at(10)));

        rig.disk.setCapacity(Long.MAX_VALUE);
        advance(5_000);
        advance(5_000);

        assertThat(storedPromise(KEY)).isEqualTo(at(10));
    }

    @ParameterizedTest
    @EnumSource
    void the_restart_promise_outlasts_snapshots_and_restarts(EngineType engine) {
        start(engine);
        promiseUnsynced(10);
        rig.snapshot();
        losePower();
        rig.close();
        losePower();

        assertThat(accept(round(KEY, 9))).isEqualTo(new Vote.Rejected(at(HORIZON)));
        assertThatThrownBy(() -> rig.merge(round(KEY, 9))).isInstanceOf(KvorumException.class);
        assertThat(accept(round(KEY, HORIZON + 1))).isInstanceOf(Vote.Accepted.class);
    }

    @Test
    void a_crash_reserves_no_plain_key() {
        rig.put("plain", "v");
        losePower();

        rig.merge(plain("plain", 5));
        rig.engine.appender().receive(plain("plain", 6));

        assertThat(storedPromise("plain")).isEqualTo(HybridTimestamp.ZERO);
        assertThat(reportedPromise("plain")).isEqualTo(HybridTimestamp.ZERO);
        assertThat(reportsRestartPromise("plain")).isFalse();
    }

    @Test
    void reads_see_the_restart_promise_until_a_round_exceeds_it() {
        losePower();
        assertThat(reportsRestartPromise(KEY)).isTrue();
        advance(86_400_000);
        assertThat(reportsRestartPromise(KEY)).isTrue();
        accept(round(KEY, HORIZON + 1));
        assertThat(reportsRestartPromise(KEY)).isFalse();
    }

    @Test
    void neither_an_expiry_nor_a_stale_hint_makes_replicas_differ_but_reads_see_the_promise_of_a_dropped_value() {
        Versioned lease = rig.engine
                .appender()
                .write("lease", Value.text("v"), null, Attributes.NONE, Expiry.after(100), Window.ANY)
                .record()
                .versioned();
        Versioned chosen = lease.afterRound(at(5), lease.last());
        accept(Record.of("lease", chosen));
        losePower();
        advance(60_000);

        rig.engine.appender().receive(Record.of("lease", ReservedKeys.withoutValue(chosen)));
        rig.merge(round(KEY, -1));

        assertThat(storedPromise(KEY)).isEqualTo(at(0));
        assertThat(storedPromise("lease")).isEqualTo(at(5));
        assertThat(reportedPromise("lease")).isEqualTo(at(HORIZON));
    }

    @Test
    void a_transfer_opens_a_promise_only_where_the_sources_differ() {
        rig.engine.acceptor().inherit(at(2_000).millis(), failure -> {});
        rig.runUntilIdle();
        losePower();

        List.of(round("same", 1), round("same", 1), round("later", 1), round("later", 2))
                .forEach(rig.engine.appender()::receive);
        List.of(round("earlier", 2), round("earlier", 1), plain("plain", 2), round("plain", 1))
                .forEach(rig.engine.appender()::receive);

        assertThat(storedPromise("same")).isEqualTo(at(1));
        assertThat(List.of("later", "earlier", "plain"))
                .map(this::storedPromise)
                .containsOnly(at(2_000));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void no_purge_takes_a_key_from_under_its_promise(boolean crashes) {
        accept(tombstone(1));
        promiseUnsynced(10);
        if (crashes) {
            losePower();
        }
        Retention retention = new Retention(1_000, 0, 0, 3_600_000);
        TombstoneGuard guard = new TombstoneGuard(rig.engine, retention, rig.clock);
        ReservedRecords records = new ReservedRecords(rig.engine, guard, retention, rig.clock);
        // No timer runs, so the promise is not logged.
        rig.clock.advanceMillis(retention.longestRequestMillis() + 5);
        PurgeRequest.Tombstone deleted =
                new PurgeRequest.Tombstone(KEY, rig.engine.find(KEY).digest(), at(1).millis());

        assertThat(guard.purge(new PurgeRequest(List.of(deleted), true)).result())
                .containsExactly(false);
        assertThat(purge(records, 5)).containsExactly(false);
        advance(HORIZON);
        advance(3_600_000);
        assertThat(purge(records, HORIZON)).containsExactly(true);
    }

    private List<Boolean> purge(ReservedRecords records, long floor) {
        var answers = records.purge(new ReservedPurgeRequest(at(floor).millis(), List.of(KEY), true));
        while (!answers.isComplete()) {
            assertThat(rig.background.runOne()).isTrue();
        }
        return answers.result();
    }

    @Test
    void a_clean_stop_logs_the_promises_and_leaves_no_restart_promise() {
        promiseUnsynced(10);
        rig.close();
        losePower();

        assertThat(storedPromise(KEY)).isEqualTo(at(10));
        assertThat(rig.engine.unsyncedPromises().restartMillis()).isZero();
    }

    @Test
    void a_copy_that_has_replaced_the_directory_gets_the_horizon() {
        FaultyDisk copy = FaultyDisk.withFiles(rig.disk.files());
        advance(5_000);
        accept(round(KEY, 5_000));
        promiseUnsynced(5_010);
        rig.disk.replaceBy(copy);
        rig.close();
        rig = rig.restart(copy.afterPowerLoss(() -> false)).assertOpened();

        assertThat(accept(round(KEY, 5_009))).isInstanceOf(Vote.Rejected.class);
    }

    @Test
    void a_power_loss_while_the_horizon_moves_breaks_no_promise() {
        for (int seed = 0; seed < 40; seed++) {
            start();
            advance(5_000);
            accept(round("other", 4_999));
            accept(round("other", 5_000));
            rig.clock.advanceMillis(600);
            promiseUnsynced(5_600);
            rig.disk.losePowerAt(seed % 5);
            accept(round("other", 5_600));
            assertThat(rig.disk.isPoweredOff()).isTrue();
            rig = rig.restart(rig.disk.afterPowerLoss(new Random(seed))).assertOpened();

            assertThat(accept(round(KEY, 5_599))).as("seed %d", seed).isInstanceOf(Vote.Rejected.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"promises.json", "promises-copy.json", "promises"})
    void damaged_files_lose_no_horizon(String prefix) {
        Map<String, byte[]> files = new TreeMap<>(rig.disk.files());
        files.replaceAll((name, content) -> name.startsWith(prefix) ? new byte[0] : content);
        rig = rig.restart(FaultyDisk.withFiles(files)).assertOpened();

        assertThat(accept(round(KEY, 9))).isEqualTo(new Vote.Rejected(at(HORIZON)));
    }

    @Test
    void the_sync_mark_stands_in_for_deleted_files() {
        rig.engine.metadata().syncMark().start();
        advance(3_000);
        Map<String, byte[]> files = new TreeMap<>(rig.disk.files());
        files.keySet().removeIf(name -> name.startsWith("promises"));
        rig = rig.restart(FaultyDisk.withFiles(files)).assertOpened();

        assertThat(accept(round(KEY, 9))).isEqualTo(new Vote.Rejected(at(HORIZON)));
    }

    @Test
    void a_restart_promise_far_in_the_future_is_reported_to_reads_and_blocks_no_round() {
        assertThat(reportsRestartPromise(KEY)).isFalse();
        advance(60_000);
        rig.engine.acceptor().inherit(at(86_400_000).millis(), failure -> {});

        assertThat(reportsRestartPromise(KEY)).isTrue();
        assertThat(accept(round(KEY, 86_400_001))).isInstanceOf(Vote.Accepted.class);
    }

    @Test
    void neither_a_wrong_ballot_nor_a_wrong_clock_moves_the_horizon() {
        accept(round("other", 1));
        accept(round("other", 9_000));
        advance(86_400_000);
        accept(round(KEY, 2));
        losePower();

        assertThat(rig.engine.unsyncedPromises().restartMillis())
                .isEqualTo(at(HORIZON).millis());
    }
}
