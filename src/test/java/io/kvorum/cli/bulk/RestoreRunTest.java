package io.kvorum.cli.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.cli.backupfile.Origin;
import io.kvorum.cli.bulk.ImportRun.Mode;
import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.Items;
import io.kvorum.cli.entry.Pace;
import io.kvorum.cli.entry.RawJson;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.Seeds;
import io.kvorum.version.ContextToken;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.VectorClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that an interrupted restore can be resumed. It runs against a fake cluster, in which a write that is in flight when the restore
 * is killed may be lost, reach a single replica, or reach a quorum.
 */
class RestoreRunTest {
    private static final int KEYS = 40_000;

    /** The most entries of this size that a restore has in flight. After an interruption, the last two such windows are in doubt. */
    private static final int WINDOW = 8_192;

    private static final long START_MILLIS = 1_000_000;

    /** The value of every key in the backup, as JSON. */
    private static final String BACKUP_VALUE = "\"saved\"";

    private static final List<Item.Entry> BACKUP = IntStream.range(0, KEYS)
            .mapToObj(i -> new Item.Entry(
                    i + 2, key(i), List.of("{\"key\":\"" + key(i) + "\",\"value\":" + BACKUP_VALUE + "}")))
            .toList();

    /** The keys that the restore reported because the backup lacks them or has a different value. */
    private final List<String> conflictingKeys = new ArrayList<>();

    private FakeCluster cluster = new FakeCluster(new Random(1));
    private Mode mode = Mode.OVERWRITE;

    /** The bytes that the restore has charged to its rate limiter. */
    private long rateLimitedBytes;

    /** A key's value in the fake cluster. Without a quorum, it is on a single replica, where a read may miss it. */
    private record StoredValue(String value, long timestamp, boolean hasQuorum) {}

    /** Simulates killing the restore command in the middle of a batch. */
    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private static final class FakeCluster implements Cluster {
        final TreeMap<String, StoredValue> keys = new TreeMap<>();
        final Random random;
        Origin origin = Origin.of("kv", "first");

        /** The timestamp of the latest write. */
        long time = START_MILLIS;

        long writes;

        /** The write count at which the restore is killed. */
        long killAtWrite = Long.MAX_VALUE;

        /** The remaining downtime, which elapses while the restore backs off. */
        long downMillis;

        FakeCluster(Random random) {
            this.random = random;
        }

        @Override
        public Supplier<String> page(String prefix, String after) {
            List<Map.Entry<String, StoredValue>> page = (after == null ? keys : keys.tailMap(after, false))
                    .entrySet().stream().limit(1_000).toList();
            String entries = page.stream()
                    .map(stored -> "{\"key\":\"" + stored.getKey() + "\",\"timestamp\":\""
                            + HybridTimestamp.ofMillis(stored.getValue().timestamp()) + "\",\"value\":"
                            + stored.getValue().value() + "}")
                    .collect(Collectors.joining(","));
            String next =
                    page.size() < 1_000 ? "" : ",\"next\":\"" + page.get(999).getKey() + "\"";
            return () -> "{\"keys\":[" + entries + "]" + next + "}";
        }

        @Override
        public Supplier<List<String>> batch(List<String> operations) {
            if (downMillis > 0) {
                return () -> Collections.nCopies(operations.size(), "{\"status\":503,\"code\":\"not_ready\"}");
            }
            if (operations.get(0).contains("linearizable")) {
                List<String> reads = operations.stream()
                        .map(get -> read(RawJson.textOfMember(get, "key")))
                        .toList();
                return () -> reads;
            }
            writes += operations.size();
            boolean isKilled = writes >= killAtWrite;
            for (String put : operations) {
                if (!isKilled || random.nextBoolean()) {
                    put(RawJson.textOfMember(put, "key"), BACKUP_VALUE, !isKilled || random.nextBoolean());
                }
            }
            if (isKilled) {
                killAtWrite = Long.MAX_VALUE;
                throw new Killed();
            }
            return () -> Collections.nCopies(operations.size(), "{\"status\":200,\"key\":\"\"}");
        }

        /** Models a linearizable read. If a value is on a single replica, the read either misses it or writes it back to a quorum. */
        private String read(String key) {
            StoredValue stored = keys.get(key);
            if (!stored.hasQuorum() && random.nextBoolean()) {
                // The majority may also hold a tombstone from before the restore.
                return "{\"status\":404,\"code\":\"not_found\""
                        + (random.nextBoolean() ? context(key, START_MILLIS) : "") + "}";
            }
            keys.put(key, new StoredValue(stored.value(), stored.timestamp(), true));
            return "{\"status\":200" + context(key, stored.timestamp()) + "}";
        }

        private static String context(String key, long millis) {
            return ",\"context\":\""
                    + new ContextToken(VectorClock.empty(), HybridTimestamp.ofMillis(millis)).encode(key) + "\"";
        }

        void put(String key, String value, boolean hasQuorum) {
            keys.put(key, new StoredValue(value, ++time, hasQuorum));
        }

        @Override
        public long beganMillis() {
            return START_MILLIS;
        }

        @Override
        public void rest(long millis) {
            downMillis -= millis;
        }
    }

    private static String key(int i) {
        return "k" + (100_000 + i);
    }

    private static Items backup(int keys) {
        Iterator<Item.Entry> entries = BACKUP.subList(0, keys).iterator();
        return () -> entries.hasNext() ? entries.next() : null;
    }

    private RestoreRun newRun() {
        return new RestoreRun(cluster, () -> cluster.origin, Report.IGNORED);
    }

    /** Compares the first keys of the backup with the cluster, and writes those that are missing, different or in doubt. */
    private ImportRun restore(RestoreRun run, int keys) {
        try {
            RestoredEntries restored = run.compare(
                    backup(keys), START_MILLIS, "", new ManualClock(), Pace.UNLIMITED, conflictingKeys::add);
            return run.write(backup(keys), restored, mode, new ManualClock(), bytes -> rateLimitedBytes += bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void restoreAndKillAfter(int writes) {
        cluster.killAtWrite = cluster.writes + writes;
        assertThatThrownBy(() -> restore(newRun(), KEYS)).isInstanceOf(Killed.class);
    }

    /** Runs a restore to completion, and asserts that a quorum holds the backup's value of every key. */
    private void restoreAndVerify(int keys) {
        assertThat(restore(newRun(), keys).keys()).isEqualTo(keys);
        assertThat(cluster.keys).hasSize(keys);
        assertThat(cluster.keys.values().stream()
                        .filter(stored -> !stored.hasQuorum() || !stored.value().equals(BACKUP_VALUE))
                        .count())
                .as("keys without their value on a quorum")
                .isZero();
    }

    @Test
    @Tag("long")
    void after_any_interruptions_a_quorum_has_every_key() {
        Seeds.forEach(4, (random, number) -> {
            cluster = new FakeCluster(random);
            mode = number % 2 == 0 ? Mode.OVERWRITE : Mode.INTO_EMPTY;
            for (int kills = 0; kills < 3 && cluster.keys.size() < KEYS - WINDOW; kills++) {
                cluster.downMillis = random.nextInt(600_000);
                restoreAndKillAfter(1 + random.nextInt(KEYS - cluster.keys.size()));
            }
            restoreAndVerify(KEYS);
            assertThat(conflictingKeys).isEmpty();
        });
    }

    @Test
    @Tag("medium")
    void a_resumed_restore_rewrites_only_the_last_two_windows() {
        restoreAndKillAfter(KEYS - WINDOW);
        int missing = KEYS - cluster.keys.size();
        cluster.writes = 0;
        restoreAndVerify(KEYS);
        assertThat(cluster.writes).isEqualTo(missing + 2 * WINDOW);
    }

    @Test
    @Tag("long")
    void a_second_interruption_does_not_hide_the_writes_that_the_first_left_in_doubt() {
        restoreAndKillAfter(KEYS);
        IntStream.range(0, 3 * WINDOW).forEach(i -> cluster.put(key(i), "\"changed\"", true));
        restoreAndKillAfter(3 * WINDOW);
        restoreAndVerify(KEYS);
    }

    @Test
    void keys_and_values_that_the_backup_lacks_are_reported() {
        List.of("a", key(1) + "x", "z").forEach(key -> cluster.put(key, BACKUP_VALUE, true));
        cluster.put(key(0), BACKUP_VALUE, true);
        cluster.put(key(2), "\"other\"", true);
        restore(newRun(), 4);
        assertThat(conflictingKeys).containsExactly("a", key(1) + "x", key(2), "z");
        assertThat(cluster.keys.get(key(2)).value()).isEqualTo(BACKUP_VALUE);
    }

    @Test
    void a_restore_survives_14_minutes_of_downtime_but_not_16() {
        cluster.downMillis = Duration.ofMinutes(14).toMillis();
        restoreAndVerify(10);
        cluster.downMillis = Duration.ofMinutes(16).toMillis();
        assertThatThrownBy(() -> restore(newRun(), 10)).isInstanceOf(StoppedException.class);
    }

    @Test
    void a_restore_fails_if_the_cluster_id_changes() {
        RestoreRun run = newRun();
        cluster.origin = Origin.of("kv", "second");
        assertThatThrownBy(() -> restore(run, 10)).hasMessageContaining("cluster id changed");
        assertThat(cluster.writes).isZero();
    }

    @Test
    void a_restore_stops_writing_when_the_cluster_is_wiped() {
        Pace wipe = bytes -> cluster.origin = Origin.of("kv", "second");
        assertThatThrownBy(() -> newRun().write(backup(KEYS), new RestoredEntries(), mode, new ManualClock(), wipe))
                .hasMessageContaining("cluster id changed");
        assertThat(cluster.keys.size()).isBetween(1, WINDOW);
    }

    @Test
    void without_overwrite_only_the_values_that_a_majority_lacks_are_written_again() {
        mode = Mode.INTO_EMPTY;
        IntStream.range(0, 1_000).forEach(i -> cluster.put(key(i), BACKUP_VALUE, i % 10 != 0));
        restoreAndVerify(1_000);
        assertThat(cluster.writes).isBetween(1L, 100L);
    }

    @Test
    void restored_bytes_count_against_the_rate_limit() {
        restoreAndVerify(1_000);
        assertThat(rateLimitedBytes)
                .isEqualTo(1_000L * BACKUP.get(0).puts().get(0).length());
    }

    @Test
    @Tag("medium")
    void restored_entries_track_sparse_line_numbers_up_to_a_limit() throws IOException {
        RestoredEntries restored = new RestoredEntries();
        long last = 2_200_000;
        for (long line = 4; line <= last; line += 2) {
            restored.add(entryAt(line), "");
        }
        assertThat(List.of(2L, 4L, 5L, last - 1, last, last + 1))
                .filteredOn(line -> restored.contains(entryAt(line)))
                .containsExactly(4L, last);
        assertThatThrownBy(() -> restored.add(entryAt(1L << 32), "")).hasMessageContaining("--prefix");
    }

    private static Item.Entry entryAt(long line) {
        return new Item.Entry(line, key(0), BACKUP.get(0).puts());
    }
}
