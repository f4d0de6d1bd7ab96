package io.kvorum.storage.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.storage.StorageRig;
import io.kvorum.storage.journal.Fingerprint;
import io.kvorum.storage.journal.Journal;
import io.kvorum.storage.journal.KeyFilter;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.Seeds;
import io.kvorum.testing.Versions;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.RandomRecords;
import io.kvorum.version.Record;
import io.kvorum.version.Versioned;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** What the store tells its journal, and the fingerprints of packed records. */
class StoreJournalTest {
    private final MemoryStore store = new MemoryStore(1, StorageRig.settings().memory());
    private final Journal journal = new Journal(1 << 20, new ManualClock(), node -> {});

    private boolean isNoted(Runnable change) {
        long before = journal.position();
        change.run();
        return journal.position() > before;
    }

    private void remove() {
        store.remove("k", store.find("k").digest());
    }

    @Test
    void writes_tombstones_and_removed_values_are_noted_but_no_promise_and_no_purge() {
        store.keepJournal(journal);
        journal.subscribe("node1", new KeyFilter("k", true));
        Record value = Versions.first("k", "node1@a", 1, "v");
        Record tombstone = Versions.after(value, "node1@a", 2, null);
        HybridTimestamp round = HybridTimestamp.ofMillis(5);

        assertThat(isNoted(() -> store.put(Record.of("k", Versioned.empty().promising(round)))))
                .isFalse();
        assertThat(isNoted(() -> store.put(value))).isTrue();
        assertThat(isNoted(() -> store.put(Record.of("k", value.versioned().promising(round)))))
                .isFalse();
        assertThat(isNoted(this::remove)).isTrue();
        assertThat(isNoted(() -> store.put(tombstone))).isTrue();
        assertThat(isNoted(this::remove)).isFalse();
        assertThat(isNoted(() -> store.put(Versions.first("other", "node1@a", 1, "v"))))
                .isFalse();
    }

    @Test
    void fingerprint_of_a_packed_record_is_that_of_its_state_at_any_time() {
        assertThat(store.fingerprint("k", 0)).isEqualTo(Fingerprint.NO_VALUE);
        Seeds.forEach(500, (random, i) -> {
            Record ending = Versions.expiring("k", "node1@a", 1_000, "v", 1 + random.nextInt(100));
            Record record =
                    switch (i % 3) {
                        case 0 -> ending;
                        case 1 ->
                            Versions.mergedAsSiblings(
                                    ending, Versions.expiring("k", "node2@b", 1_001, "w", 1 + random.nextInt(100)));
                        default -> Record.of("k", RandomRecords.versioned(random));
                    };
            store.put(record);
            LongStream.concat(
                            LongStream.of(0, 1_000 + random.nextInt(100)),
                            record.versioned().values().stream()
                                    .flatMapToLong(
                                            value -> LongStream.of(value.expiresMillis() - 1, value.expiresMillis())))
                    .filter(now -> now < Long.MAX_VALUE)
                    .forEach(now -> assertThat(store.fingerprint("k", now))
                            .as("%s at %s", record, now)
                            .isEqualTo(Fingerprint.of(record.versioned().shownAt(now))));
        });
    }
}
