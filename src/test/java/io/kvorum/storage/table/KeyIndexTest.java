package io.kvorum.storage.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("medium")
class KeyIndexTest {
    private static final byte[] FIRST = {};

    private static List<String> texts(KeyCursor cursor) {
        List<String> texts = new ArrayList<>();
        while (cursor.next()) {
            texts.add(text(cursor.key()));
        }
        return texts;
    }

    private static String text(byte[] key) {
        return new String(key, UTF_8);
    }

    private static NavigableSet<byte[]> sorted() {
        return new TreeSet<>(Arrays::compareUnsigned);
    }

    private static KeyIndex indexOf(NavigableSet<byte[]> keys) {
        SortedKeys sorted = new SortedKeys();
        keys.forEach(sorted::add);
        return new KeyIndex(sorted.blocks());
    }

    /** Numbers, and now and then a key that is long, or the beginning of others. */
    private static byte[] key(Random random, int numbers) {
        String number = "key:" + random.nextInt(numbers);
        String key =
                switch (random.nextInt(20)) {
                    case 0 -> number + "x".repeat(random.nextInt(1_000));
                    case 1 -> number.substring(0, random.nextInt(number.length()));
                    default -> number;
                };
        return key.getBytes(UTF_8);
    }

    @Test
    void holds_in_order_what_was_added_and_not_removed() {
        Seeds.forEach(20, (random, i) -> {
            int numbers = 1 + random.nextInt(20_000);
            NavigableSet<byte[]> model = sorted();
            for (int n = random.nextInt(10_000); n > 0; n--) {
                model.add(key(random, numbers));
            }
            KeyIndex index = indexOf(model);
            for (int share : new int[] {9, 1, 5, 0}) {
                for (int n = 0; n < 10_000; n++) {
                    byte[] key = key(random, numbers);
                    if (random.nextInt(10) < share) {
                        index.add(key);
                        model.add(key);
                    } else {
                        index.remove(key);
                        model.remove(key);
                    }
                }
                assertThat(texts(index.around(FIRST)))
                        .isEqualTo(model.stream().map(KeyIndexTest::text).toList());
            }
        });
    }

    @Test
    void shows_keys_from_a_block_on_that_begins_before_the_one_asked_for() {
        NavigableSet<byte[]> model = sorted();
        for (int i = 0; i < 100_000; i++) {
            model.add(("key:" + i).getBytes(UTF_8));
        }
        KeyIndex index = indexOf(model);
        Seeds.forEach(1_000, (random, i) -> {
            byte[] from = key(random, 200_000);
            KeyCursor cursor = index.around(from);
            int before = 0;
            boolean hasNext = cursor.next();
            while (hasNext && cursor.compareTo(from) < 0) {
                before++;
                hasNext = cursor.next();
            }
            assertThat(before).isLessThan(KeyBlock.MAX);
            assertThat(hasNext ? text(cursor.key()) : null)
                    .isEqualTo(model.ceiling(from) == null ? null : text(model.ceiling(from)));
        });
    }

    /** A block is a few bytes longer than its keys, and those that lose most of them become one. */
    @Test
    @Tag("long")
    void memory_follows_the_keys_whichever_go() {
        Random random = new Random(Seeds.seed());
        NavigableSet<byte[]> model = sorted();
        KeyIndex index = new KeyIndex(List.of());
        for (int i = 0; i < 200_000; i++) {
            byte[] key = "key:%07d".formatted(i).getBytes(UTF_8);
            model.add(key);
            index.add(key);
        }
        assertThat(index.memory()).isLessThan(200_000 * 5);
        for (byte[] key : List.copyOf(model)) {
            if (random.nextInt(100) > 0) {
                index.remove(key);
                model.remove(key);
            }
        }
        assertThat(texts(index.around(FIRST)))
                .isEqualTo(model.stream().map(KeyIndexTest::text).toList());
        assertThat(index.memory()).isLessThan(model.size() * 10L);
        model.forEach(index::remove);
        assertThat(index.memory()).isZero();
        assertThat(texts(index.around(FIRST))).isEmpty();
    }
}
