package io.kvorum.storage.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.request.Directory;
import io.kvorum.request.ListedValue;
import io.kvorum.storage.StorageRig;
import io.kvorum.testing.Seeds;
import io.kvorum.testing.Versions;
import io.kvorum.version.Attributes;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Dot;
import io.kvorum.version.Expiry;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.RandomRecords;
import io.kvorum.version.Record;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class KeyListTest {
    private static final int ALL = Integer.MAX_VALUE;
    private static final long NOW = 1_800_000_000_000L;

    private final MemoryStore store = new MemoryStore(1, StorageRig.settings().memory());

    private void put(String... keys) {
        for (String key : keys) {
            store.put(Versions.first(key, "a", 1, "value"));
        }
    }

    private static List<String> keys(ListedPage page) {
        return page.keys().stream().map(ListedKey::key).toList();
    }

    private static ListedPage page(MemoryStore store, String prefix, String after, int maxKeys, long maxBytes) {
        return finish(store.list(prefix, after, maxKeys, maxBytes, NOW));
    }

    private static ListedPage finish(Supplier<ListedPage> list) {
        ListedPage page = list.get();
        while (page == null) {
            page = list.get();
        }
        return page;
    }

    private List<String> list(String prefix, String after) {
        return keys(page(store, prefix, after, ALL, Long.MAX_VALUE));
    }

    /** All keys, page by page. */
    private static List<String> pages(MemoryStore store, String prefix, String after, Random random) {
        List<String> keys = new ArrayList<>();
        String cursor = after;
        do {
            ListedPage page = page(store, prefix, cursor, 1 + random.nextInt(20), random.nextInt(200));
            keys.addAll(keys(page));
            cursor = page.upTo();
        } while (cursor != null);
        return keys;
    }

    @Test
    void keys_come_in_the_order_of_their_bytes_and_none_that_was_deleted() {
        String beyondBasicPlane = "\uD83D\uDE00";
        put("b", "a", "aa", "a/b", "", "z", "\u00e9", "\uFFFD", beyondBasicPlane, "gone");
        store.put(Versions.first("gone", "a", 2, null));

        assertThat(list("", null))
                .containsExactly("", "a", "a/b", "aa", "b", "z", "\u00e9", "\uFFFD", beyondBasicPlane);
        assertThat(list("a", null)).containsExactly("a", "a/b", "aa");
        assertThat(list("a", "a")).containsExactly("a/b", "aa");
        assertThat(list("a", "a0")).containsExactly("aa");
        assertThat(list("a", "b")).isEmpty();
        assertThat(list("b", "a")).containsExactly("b");
        assertThat(list("", beyondBasicPlane)).isEmpty();
        assertThat(list("\uD83D\uDE00", null)).containsExactly(beyondBasicPlane);
    }

    @Test
    void page_ends_after_so_many_keys_or_bytes_and_has_one_in_any_case() {
        put("aaaa", "bbbb", "cccc");

        assertThat(page(store, "", null, 2, ALL)).satisfies(page -> {
            assertThat(keys(page)).containsExactly("aaaa", "bbbb");
            assertThat(page.upTo()).isEqualTo("bbbb");
        });
        assertThat(page(store, "", null, 3, ALL).upTo()).isNull();
        assertThat(keys(page(store, "", null, ALL, 11))).containsExactly("aaaa", "bbbb");
        assertThat(keys(page(store, "", null, ALL, 0))).containsExactly("aaaa");
    }

    @Test
    void values_are_described_and_equal_states_have_equal_dots() {
        Record text = Versions.first("k", "a", 5, "h\u00e9");
        Record typed = Record.of(
                "k",
                text.versioned()
                        .write(
                                new Dot("b", 1),
                                HybridTimestamp.ofMillis(7),
                                null,
                                new Value(new byte[300], "image/png"),
                                ConflictPolicy.SIBLINGS));
        store.put(text);
        ListedKey before = page(store, "", null, 1, 1).keys().get(0);
        store.put(typed);
        ListedKey after = page(store, "", null, 1, 1).keys().get(0);
        MemoryStore other = new MemoryStore(2, StorageRig.settings().memory());
        other.put(Versions.first("another actor first", "b", 1, "x"));
        other.put(typed);

        assertThat(before.values())
                .containsExactly(new ListedValue(HybridTimestamp.ofMillis(5), 3, null, Expiry.NEVER_MILLIS));
        assertThat(after.values())
                .containsExactly(
                        new ListedValue(HybridTimestamp.ofMillis(7), 300, "image/png", Expiry.NEVER_MILLIS),
                        new ListedValue(HybridTimestamp.ofMillis(5), 3, null, Expiry.NEVER_MILLIS));
        assertThat(after.dots()).isNotEqualTo(before.dots());
        assertThat(page(other, "k", null, 1, 1).keys()).containsExactly(after);
    }

    private void putEnding(String key, long millis) {
        Versioned versioned = Versioned.empty()
                .write(
                        new Dot("a", 1),
                        HybridTimestamp.ofMillis(1),
                        null,
                        Value.text("value"),
                        Expiry.at(millis).beside(Attributes.NONE, 1),
                        ConflictPolicy.LWW);
        store.put(Record.of(key, versioned));
    }

    /** A page looks at some thousand of them, and may have none to show although there are more keys. */
    @Test
    void keys_whose_values_have_ended_are_left_out() {
        for (int i = 0; i < 5_000; i++) {
            putEnding("session%04d".formatted(i), NOW);
        }
        putEnding("session9", NOW + 1);
        put("user");

        ListedPage first = page(store, "", null, 1, ALL);
        assertThat(first.keys()).isEmpty();
        assertThat(first.upTo()).isBetween("session4000", "session4999");
        assertThat(page(store, "", first.upTo(), ALL, ALL).keys())
                .extracting(key -> key.values().get(0).expiresMillis())
                .containsExactly(NOW + 1, Expiry.NEVER_MILLIS);
    }

    private static ListedPage root(MemoryStore store, String after) {
        return finish(store.list("", new Directory("", "/"), after, ALL, ALL, NOW));
    }

    /** A page ends once it has looked at 4,096 keys, so a single page shows that the others were not looked at. */
    @Test
    void subdirectories_are_skipped_by_a_seek_and_tombstones_are_never_looked_at() {
        for (int i = 10_000; i < 20_000; i++) {
            put("a/" + i, "c/" + i);
            store.put(Versions.first("b/" + i, "a", 1, null));
        }
        put("b/z", "d");

        ListedPage page = root(store, null);
        assertThat(keys(page)).containsExactly("a/10000", "b/z", "c/10000", "d");
        assertThat(page.upTo()).isNull();
        assertThat(keys(root(store, "a/"))).containsExactly("b/z", "c/10000", "d");
        assertThat(keys(root(store, "c/15000"))).containsExactly("d");
    }

    @Test
    void a_page_that_ends_among_the_ended_values_of_a_subdirectory_says_so() {
        for (int i = 0; i < 5_000; i++) {
            putEnding("b/%04d".formatted(i), NOW);
        }
        putEnding("a/1", NOW);
        put("a/2", "b/z");

        ListedPage page = root(store, null);
        assertThat(keys(page)).containsExactly("a/2");
        assertThat(page.upTo()).isBetween("b/4000", "b/4999");
    }

    @Test
    void without_an_index_a_large_subdirectory_ends_the_page_and_hides_nothing_behind_it() {
        MemoryStore full = new MemoryStore(1, with(0));
        for (int i = 10_000; i < 15_000; i++) {
            full.put(Versions.first("a/" + i, "a", 1, "value"));
        }
        full.put(Versions.first("b", "a", 1, "value"));

        ListedPage page = root(full, null);
        assertThat(keys(page)).containsExactly("a/10000");
        assertThat(page.upTo()).startsWith("a/");
        assertThat(keys(root(full, page.upTo()))).containsExactly("b");
    }

    /** Keys of few letters, so that many are prefixes of others. */
    private static String key(Random random) {
        if (random.nextInt(10) == 0) {
            return RandomRecords.key(random);
        }
        StringBuilder key = new StringBuilder();
        for (int i = random.nextInt(6); i > 0; i--) {
            key.appendCodePoint(new int[] {'a', 'b', 0xE9, 0xFFFD, 0x1F600}[random.nextInt(5)]);
        }
        return key.toString();
    }

    /** Some of the stores have no room for an index, and some have it for a while. */
    @Test
    @Tag("medium")
    void lists_what_a_sorted_map_lists_whatever_was_written_deleted_and_removed() {
        Seeds.forEach(50, (random, i) -> {
            MemoryStore any = new MemoryStore(random.nextLong(), with(i % 2 == 0 ? ALL : random.nextInt(60_000)));
            TreeMap<byte[], String> model = new TreeMap<>(Arrays::compareUnsigned);
            for (int n = 0; n < 1_000; n++) {
                change(any, model, key(random), random);
                if (n % 50 == 0) {
                    String prefix = key(random);
                    String after = random.nextBoolean() ? null : key(random);
                    assertThat(pages(any, prefix, after, random)).isEqualTo(expected(model, prefix, after));
                }
            }
        });
    }

    private static MemorySettings with(int recordBytes) {
        return new MemorySettings(1L + recordBytes, 0, 0);
    }

    @Test
    void keys_that_are_written_while_the_index_is_made_are_in_it_as_they_are_then() {
        Random random = new Random(Seeds.seed());
        NavigableMap<byte[], String> model = new TreeMap<>(Arrays::compareUnsigned);
        for (int i = 0; i < 30_000; i++) {
            change(store, model, "k" + random.nextInt(30_000), random);
        }
        Supplier<ListedPage> first = store.list("", null, 1, 1, NOW);
        int steps = 0;
        while (first.get() == null) {
            steps++;
            for (int i = 0; i < 1_000; i++) {
                change(store, model, "k" + random.nextInt(30_000), random);
            }
        }
        assertThat(steps).isGreaterThan(5);
        assertThat(pages(store, "", null, random)).isEqualTo(List.copyOf(model.values()));
    }

    @Test
    void index_takes_memory_only_from_the_first_list_on_and_while_records_do_not_need_it() {
        int room = 2_000_000;
        MemoryStore small = new MemoryStore(1, with(room));
        int keys = 0;
        while (small.claimedMemory() < room / 2) {
            small.put(Versions.first("a key that is as long as its value:" + keys++, "a", 1, "v"));
        }
        long before = small.claimedMemory();
        assertThat(keys(page(small, "", null, ALL, ALL))).hasSize(4_096);
        assertThat(small.claimedMemory()).isBetween(before + 3L * keys, before + 8L * keys);

        long full = small.claimedMemory();
        while (small.claimedMemory() >= full) {
            full = small.claimedMemory();
            small.put(Versions.first("a key that is as long as its value:" + keys++, "a", 1, "v"));
        }
        assertThat(full).isBetween(room - 1_000L, (long) room);
        full = small.claimedMemory();
        assertThat(keys(page(small, "", null, 2, ALL)))
                .containsExactly("a key that is as long as its value:0", "a key that is as long as its value:1");
        assertThat(small.claimedMemory()).isEqualTo(full);
        MemoryStore unlisted = new MemoryStore(1, with(room));
        for (int i = 0; i < keys; i++) {
            unlisted.put(Versions.first("a key that is as long as its value:" + i, "a", 1, "v"));
        }
        assertThat(full).isEqualTo(unlisted.claimedMemory());
    }

    private static void change(MemoryStore store, Map<byte[], String> model, String key, Random random) {
        int kind = random.nextInt(4);
        if (kind < 2) {
            store.put(Versions.first(key, "a", 1, "value"));
            model.put(key.getBytes(UTF_8), key);
        } else if (kind == 2) {
            store.put(Versions.first(key, "a", 1, null));
            model.remove(key.getBytes(UTF_8));
        } else if (store.find(key) != null) {
            store.remove(key, store.find(key).digest());
            model.remove(key.getBytes(UTF_8));
        }
    }

    private static List<String> expected(NavigableMap<byte[], String> model, String prefix, String after) {
        Map<byte[], String> behind = after == null ? model : model.tailMap(after.getBytes(UTF_8), false);
        return behind.values().stream().filter(key -> key.startsWith(prefix)).toList();
    }
}
