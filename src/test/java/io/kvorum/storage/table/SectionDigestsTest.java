package io.kvorum.storage.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.ring.Sections;
import io.kvorum.storage.StorageRig;
import io.kvorum.testing.Seeds;
import io.kvorum.testing.Versions;
import io.kvorum.testing.WholeSections;
import io.kvorum.version.RandomRecords;
import io.kvorum.version.Record;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SectionDigestsTest {
    private static MemoryStore store(long seed) {
        return new MemoryStore(seed, StorageRig.settings().memory());
    }

    private static long[] digests(MemoryStore store) {
        long[] digests = store.digests(WholeSections.ALL);
        while (digests == null) {
            digests = store.digests(WholeSections.ALL);
        }
        return digests;
    }

    private static List<Record> records(Random random, int count) {
        List<Record> records = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            records.add(Record.of("key" + random.nextInt(count), RandomRecords.versioned(random)));
        }
        return records;
    }

    @Test
    @Tag("medium")
    void stores_that_hold_the_same_say_the_same_however_they_came_to_it() {
        Seeds.forEach(5, (random, i) -> {
            MemoryStore one = store(random.nextLong());
            Map<String, Record> last = new HashMap<>();
            List<Record> records = records(random, 12_000);
            for (int n = 0; n < records.size(); n++) {
                one.put(records.get(n));
                last.put(records.get(n).key(), records.get(n));
                if (n % 5 == 0) {
                    String gone = records.get(random.nextInt(n + 1)).key();
                    if (last.remove(gone) != null) {
                        one.remove(gone, one.find(gone).digest());
                    }
                }
                if (n > 6_000 && n % 500 == 0) {
                    // Parts of the table are reckoned in, others not yet.
                    one.digests(WholeSections.ALL);
                }
            }
            MemoryStore other = store(random.nextLong());
            List<Record> shuffled = new ArrayList<>(last.values());
            Collections.shuffle(shuffled, random);
            shuffled.forEach(other::put);

            assertThat(digests(one)).isEqualTo(digests(other));
        });
    }

    @Test
    void an_attribute_of_the_key_shows_though_the_dots_are_the_same() {
        Record bare = Versions.first("k", "node1@a", 1, "v");
        MemoryStore one = store(1);
        MemoryStore other = store(2);
        one.put(bare);
        other.put(Versions.withUnknownAttributes(bare, "7"));
        assertThat(digests(one)).isNotEqualTo(digests(other));
        one.put(Versions.withUnknownAttributes(bare, "7"));
        assertThat(digests(one)).isEqualTo(digests(other));
    }

    @Test
    void one_record_that_differs_shows_in_its_section_alone() {
        MemoryStore one = store(1);
        MemoryStore other = store(2);
        records(new Random(3), 1_000).forEach(record -> {
            one.put(record);
            other.put(record);
        });
        long[] before = digests(one);
        Record record = Versions.first("key7", "node1@a", 1, "new");
        one.put(record);

        long[] after = digests(one);
        int section = Sections.of("key7");
        assertThat(after[section]).isNotEqualTo(before[section]);
        after[section] = before[section];
        assertThat(after).isEqualTo(digests(other));
    }

    @Test
    void a_large_store_is_gone_through_in_several_steps() {
        MemoryStore store = store(1);
        for (int i = 0; i < 20_000; i++) {
            store.put(Versions.first("key" + i, "node1@a", 1, "v"));
        }
        assertThat(store.digests(WholeSections.ALL)).isNull();
        assertThat(digests(store)).isNotNull();
        assertThat(store.digests(WholeSections.ALL)).isNotNull();
    }
}
