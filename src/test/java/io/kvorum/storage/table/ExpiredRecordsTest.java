package io.kvorum.storage.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.storage.StorageRig;
import io.kvorum.testing.Seeds;
import io.kvorum.testing.Versions;
import io.kvorum.version.Expiry;
import io.kvorum.version.RandomRecords;
import io.kvorum.version.Record;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ExpiredRecordsTest {
    private final MemoryStore store = new MemoryStore(1, StorageRig.settings().memory());
    private int shown;

    private Set<String> expired(MemoryStore of, long untilMillis) {
        TreeSet<String> keys = new TreeSet<>();
        shown = 0;
        String from = null;
        do {
            from = of.expired(Expired.RECORDS, from, untilMillis, key -> true, record -> {
                shown++;
                return keys.add(record.key());
            });
        } while (from != null);
        return keys;
    }

    @Test
    void each_record_is_shown_once_it_is_needed_no_more_until_it_is_gone() {
        store.put(Versions.first("lasts", "a", 1_000, "v"));
        store.put(Versions.expiring("soon", "a", 1_000, "v", 500));
        store.put(Versions.expiring("later", "a", 1_000, "v", 5_000));

        assertThat(expired(store, 1_499)).isEmpty();
        assertThat(expired(store, 1_500)).containsExactly("soon");
        assertThat(expired(store, 6_000)).containsExactly("later", "soon");
        store.remove("soon", store.find("soon").digest());
        assertThat(expired(store, 6_000)).containsExactly("later");
        store.put(Versions.first("later", "a", 2_000, "lasts now"));
        assertThat(expired(store, Expiry.NEVER_MILLIS - 1)).isEmpty();
    }

    /** Whatever attributes there are, and however the record came into the store. */
    @Test
    void shows_just_what_the_records_themselves_say() {
        Seeds.forEach(30, (random, i) -> {
            MemoryStore any =
                    new MemoryStore(random.nextLong(), StorageRig.settings().memory());
            Map<String, Record> model = new HashMap<>();
            for (int n = 0; n < 400; n++) {
                change(any, model, "k" + random.nextInt(100), random);
                if (n % 40 == 0) {
                    long until = random.nextInt(3) == 0 ? Expiry.NEVER_MILLIS - 1 : random.nextInt(7_000);
                    assertThat(expired(any, until))
                            .isEqualTo(model.values().stream()
                                    .filter(record -> record.versioned().neededUntilMillis() <= until)
                                    .map(Record::key)
                                    .collect(Collectors.toCollection(TreeSet::new)));
                    assertThat(shown).isLessThanOrEqualTo(model.size());
                }
            }
        });
    }

    private static void change(MemoryStore store, Map<String, Record> model, String key, Random random) {
        if (random.nextInt(4) == 0 && model.containsKey(key)) {
            store.remove(key, store.find(key).digest());
            model.remove(key);
        } else {
            Record record = random.nextBoolean()
                    ? Versions.expiring(key, "a", random.nextInt(3_000), "v", 1 + random.nextInt(4_000))
                    : Record.of(key, RandomRecords.versioned(random));
            store.put(record);
            model.put(key, record);
        }
    }
}
