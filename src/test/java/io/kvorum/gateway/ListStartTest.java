package io.kvorum.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.json.fast.Utf8;
import io.kvorum.request.ListEntry;
import io.kvorum.testing.ListingOracle;
import io.kvorum.testing.Seeds;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ListStartTest {
    /** Neighbours at both ends of Unicode and on both sides of the surrogates. */
    private static final int[] CHARACTERS = {0, 1, '.', '/', 0xd7ff, 0xe000, 0xffff, 0x10000, 0x10fffe, 0x10ffff};

    private static String text(Random random, int least, int most) {
        int[] characters = random.ints(least + random.nextInt(most - least + 1), 0, CHARACTERS.length)
                .map(i -> CHARACTERS[i])
                .toArray();
        return new String(characters, 0, characters.length);
    }

    @Test
    void a_list_shows_the_keys_and_prefixes_that_are_not_before_its_start() {
        Seeds.forEach(2_000, (random, round) -> {
            List<String> keys =
                    Stream.generate(() -> text(random, 1, 3)).limit(100).toList();
            String delimiter = random.nextBoolean() ? "none" : text(random, 1, 1);
            String from = text(random, 0, 2);
            String after = random.nextBoolean() ? null : text(random, 0, 3);

            String cursor = ListStart.cursor(from, after);
            List<ListEntry> listed = ListingOracle.names(keys, "", delimiter, cursor).stream()
                    .map(ListEntry::ofPrefix)
                    .toList();

            assertThat(cursor == null || cursor.equals(Utf8.requireEncodable(cursor)))
                    .isTrue();
            assertThat(ListStart.from(from, listed).stream().map(ListEntry::key).toList())
                    .isEqualTo(ListingOracle.names(keys, "", delimiter, after).stream()
                            .filter(name -> Utf8.compare(name, from) >= 0)
                            .toList());
        });
    }
}
