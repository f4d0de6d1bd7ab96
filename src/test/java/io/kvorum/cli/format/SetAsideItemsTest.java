package io.kvorum.cli.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.Items;
import io.kvorum.cli.entry.TextSource;
import io.kvorum.testing.Versions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SetAsideItemsTest {
    private static String line(String key) {
        return new String(
                        Versions.first(key, "node9@5f0c2a9be1d34c77", 1_000, "v")
                                .line(),
                        UTF_8) + "\n";
    }

    private static InputStream stream(String text) {
        return new ByteArrayInputStream(text.getBytes(UTF_8));
    }

    private static boolean recognizes(String text) throws IOException {
        return SetAsideItems.recognizes(TextSource.ownFile(stream(text)));
    }

    @Test
    void a_file_larger_than_a_chunk_yields_every_key() throws IOException {
        String file = line("e") + line("d") + line("c") + line("b") + line("a");
        List<String> keys = new ArrayList<>();
        try (Items items =
                new SetAsideItems(stream(file), key -> true, line("a").length() + 1)) {
            for (Item item = items.next(); item != null; item = items.next()) {
                keys.add(((Item.Entry) item).key());
            }
        }
        assertThat(keys).containsExactly("d", "e", "b", "c", "a");
    }

    @Test
    void records_are_recognized_whatever_their_key_and_an_export_with_siblings_is_not() throws IOException {
        assertThat(recognizes(line("\"\\".repeat(500) + "🙂"))).isTrue();
        assertThat(recognizes(
                        "{\"key\":\"k\",\"siblings\":[{\"value\":\"v\",\"dot\":{\"actor\":\"n\",\"counter\":3}}]}\n"))
                .isFalse();
        assertThat(recognizes("")).isFalse();
    }
}
