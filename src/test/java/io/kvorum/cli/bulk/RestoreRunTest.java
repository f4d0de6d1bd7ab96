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
    private static final int ROUND = 8_192;

    private static final long FIRST_MILLIS = 1_000_000;

    /** The value of every key in the backup, as JSON. */
    private static final String SAVED = "\"saved\"";

    private static final List<Item.Entry> BACKUP = IntStream.range(0, KEYS)
            .mapToObj(
                    i -> new Item.Entry(i + 2, key(i), List.of("{\"key\":\"" + key(i) + "\",\"value\":" + SAVED + "}")))
            .toList();

    /** The keys that the restore reported because the backup lacks them or has a different value. */
    private final List<String> otherData = new ArrayList<>();

    private Model cluster = new Model(new Random(1));
    private Mode mode = Mode.OVERWRITE;

    /** The bytes that the restore has charged to its rate limiter. */
    private long pacedBytes;

    /** A key's value in the fake cluster. Without a quorum, it is on a single replica, where a read may miss it. */
    private record Held(String value, long timestamp, boolean hasQuorum) {}

    /** Simulates killing the restore command in the middle of a batch. */
    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private static final class Model implements Cluster {
        final TreeMap<String, Held> keys = new TreeMap<>();
        final Random random;
        Origin origin = Origin.of("kv", "first");

        /** The timestamp of the latest write. */
        long time = FIRST_MILLIS;

        long writes;

        /** The write count at which the restore is killed. */
        long killedAtWrite = Long.MAX_VALUE;

        /** The remaining downtime, which elapses while the restore backs off. */
        long downMillis;

        Model(Random random) {
            this.random = random;
        }

        @Override
        public Supplier<String> page(String prefix, String after) {
            List<Map.Entry<String, Held>> page = (after == null ? keys : keys.tailMap(after, false))
                    .entrySet().stream().limit(1_000).toList();
            String entries = page.stream()
                    .map(held -> "{\"key\":\"" + held.getKey() + "\",\"timestamp\":\""
                            + HybridTimestamp.ofMillis(held.getValue().timestamp()) + "\",\"value\":"
                            + held.getValue().value() + "}")
                    .collect(Collectors.joining(","));
            String next =
                    page.size() < 1_000 ? "" : ",\"next\":\"" + page.get(999).getKey() + "\"";
            return () -> "{\"keys\":[" + entries + "]" + next + "}";
        }

        @Override
        public Supplier<List<String>> batch(List<String> puts) {
            if (downMillis > 0) {
                return () -> Collections.nCopies(puts.size(), "{\"status\":503,\"code\":\"not_ready\"}");
            }
            if (puts.get(0).contains("linearizable")) {
                List<String> reads = puts.stream()
                        .map(get -> read(RawJson.textOfMember(get, "key")))
                        .toList();
                return () -> reads;
            }
            writes += puts.size();
            boolean isKilled = writes >= killedAtWrite;
            for (String put : puts) {
                if (!isKilled || random.nextBoolean()) {
                    put(RawJson.textOfMember(put, "key"), SAVED, !isKilled || random.nextBoolean());
                }
            }
            if (isKilled) {
                killedAtWrite = Long.MAX_VALUE;
                throw new Killed();
            }
            return () -> Collections.nCopies(puts.size(), "{\"status\":200,\"key\":\"\"}");
        }

        /** Models a linearizable read. If a value is on a single replica, the read either misses it or writes it back to a quorum. */
        private String read(String key) {
            Held held = keys.get(key);
            if (!held.hasQuorum() && random.nextBoolean()) {
                // The majority may also hold a tombstone from before the restore.
                return "{\"status\":404,\"code\":\"not_found\""
                        + (random.nextBoolean() ? context(key, FIRST_MILLIS) : "") + "}";
            }
            keys.put(key, new Held(held.value(), held.timestamp(), true));
            return "{\"status\":200" + context(key, held.timestamp()) + "}";
        }

        private static String context(String key, long millis) {
            return ",\"context\":\""
                    + new ContextToken(VectorClock.empty(), HybridTimestamp.ofMillis(millis)).encode(key) + "\"";
        }

        void put(String key, String value, boolean hasQuorum) {
            keys.put(key, new Held(value, ++time, hasQuorum));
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

    private RestoreRun begin() {
        return new RestoreRun(cluster, () -> cluster.origin, Report.IGNORED);
    }

    /** Compares the first keys of the backup with the cluster, and writes those that are missing, different or in doubt. */
    private ImportRun resume(RestoreRun run, int keys) {
        try {
            RestoredEntries restored = run.compare(backup(keys), "", new ManualClock(), Pace.UNLIMITED, otherData::add);
            return run.write(backup(keys), restored, mode, new ManualClock(), bytes -> pacedBytes += bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void killAfter(int writes) {
        cluster.killedAtWrite = cluster.writes + writes;
        assertThatThrownBy(() -> resume(begin(), KEYS)).isInstanceOf(Killed.class);
    }

    /** Runs a restore to completion, and asserts that a quorum holds the backup's value of every key. */
    private void finish(int keys) {
        assertThat(resume(begin(), keys).keys()).isEqualTo(keys);
        assertThat(cluster.keys).hasSize(keys);
        assertThat(cluster.keys.values().stream()
                        .filter(held -> !held.hasQuorum() || !held.value().equals(SAVED))
                        .count())
                .as("keys without their value on a quorum")
                .isZero();
    }

    @Test
    @Tag("long")
    void after_any_interruptions_a_quorum_has_every_key() {
        Seeds.forEach(4, (random, number) -> {
            cluster = new Model(random);
            mode = number % 2 == 0 ? Mode.OVERWRITE : Mode.INTO_EMPTY;
            for (int kills = 0; kills < 3 && cluster.keys.size() < KEYS - ROUND; kills++) {
                cluster.downMillis = random.nextInt(600_000);
                killAfter(1 + random.nextInt(KEYS - cluster.keys.size()));
            }
            finish(KEYS);
            assertThat(otherData).isEmpty();
        });
    }

    @Test
    @Tag("medium")
    void only_the_last_rounds_are_written_twice() {
        killAfter(KEYS - ROUND);
        int missing = KEYS - cluster.keys.size();
        cluster.writes = 0;
        finish(KEYS);
        assertThat(cluster.writes).isEqualTo(missing + 2 * ROUND);
    }

    @Test
    @Tag("long")
    void a_second_interruption_does_not_hide_the_writes_that_the_first_left_in_doubt() {
        killAfter(KEYS);
        IntStream.range(0, 3 * ROUND).forEach(i -> cluster.put(key(i), "\"changed\"", true));
        killAfter(3 * ROUND);
        finish(KEYS);
    }

    @Test
    void keys_and_values_that_the_backup_lacks_are_reported() {
        List.of("a", key(1) + "x", "z").forEach(key -> cluster.put(key, SAVED, true));
        cluster.put(key(0), SAVED, true);
        cluster.put(key(2), "\"other\"", true);
        resume(begin(), 4);
        assertThat(otherData).containsExactly("a", key(1) + "x", key(2), "z");
        assertThat(cluster.keys.get(key(2)).value()).isEqualTo(SAVED);
    }

    @Test
    void nodes_may_be_down_for_minutes_but_not_for_ever() {
        cluster.downMillis = Duration.ofMinutes(14).toMillis();
        finish(10);
        cluster.downMillis = Duration.ofMinutes(16).toMillis();
        assertThatThrownBy(() -> resume(begin(), 10)).isInstanceOf(StoppedException.class);
    }

    @Test
    void nodes_that_return_as_another_cluster_fail_the_restore() {
        RestoreRun run = begin();
        cluster.origin = Origin.of("kv", "second");
        assertThatThrownBy(() -> resume(run, 10)).hasMessageContaining("cluster id changed");
        assertThat(cluster.writes).isZero();
    }

    @Test
    void a_cluster_that_is_wiped_meanwhile_gets_no_further_batch() {
        Pace wipe = bytes -> cluster.origin = Origin.of("kv", "second");
        assertThatThrownBy(() -> begin().write(backup(KEYS), new RestoredEntries(), mode, new ManualClock(), wipe))
                .hasMessageContaining("cluster id changed");
        assertThat(cluster.keys.size()).isBetween(1, ROUND);
    }

    @Test
    void without_overwrite_only_the_values_that_a_majority_lacks_are_written_again() {
        mode = Mode.INTO_EMPTY;
        IntStream.range(0, 1_000).forEach(i -> cluster.put(key(i), SAVED, i % 10 != 0));
        finish(1_000);
        assertThat(cluster.writes).isBetween(1L, 100L);
    }

    @Test
    void what_is_written_counts_against_the_rate_limit() {
        finish(1_000);
        assertThat(pacedBytes).isEqualTo(1_000L * BACKUP.get(0).puts().get(0).length());
    }

    @Test
    @Tag("medium")
    void restored_keys_are_remembered_past_any_number_of_gaps_up_to_a_limit_of_lines() throws IOException {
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
