package io.kvorum.version;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.json.fast.Checksum;
import io.kvorum.testing.Seeds;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContextTokenTest {
    private static final ContextToken TOKEN = new ContextToken(
            VectorClock.of(Map.of("node1@5f0c2a9be1d34c77", 17L, "node2@0000000000000001", 3L)),
            HybridTimestamp.of(1763846033123L, 7));

    private static ContextToken decode(String key, String token) {
        try {
            return ContextToken.decode(key, token);
        } catch (MalformedRecordException e) {
            throw new AssertionError(token, e);
        }
    }

    /** Golden: clients keep tokens across releases. */
    @Test
    void a_token_reads_like_this_under_its_base64() {
        String token = TOKEN.encode("hello");
        assertThat(HexFormat.of().formatHex(Base64.getUrlDecoder().decode(token)))
                .isEqualTo("01" + "9a71bb4c" + "019aad6a8ee30007"
                        + "00000016" + hex("node1@5f0c2a9be1d34c77") + "0000000000000011"
                        + "00000016" + hex("node2@0000000000000001") + "0000000000000003"
                        + "a4afff22");
        assertThat(token).matches("[A-Za-z0-9_-]+");
    }

    private static String hex(String text) {
        return HexFormat.of().formatHex(text.getBytes(UTF_8));
    }

    @Test
    void every_token_comes_back_as_it_was() {
        Seeds.forEach(3000, (random, i) -> {
            String key = RandomRecords.key(random);
            ContextToken token = ContextToken.of(RandomRecords.versioned(random));
            assertThat(decode(key, token.encode(key))).isEqualTo(token);
        });
    }

    @Test
    void carries_the_highest_timestamp_it_covers() {
        Sibling low = new Sibling(new Dot("a", 1), HybridTimestamp.ofMillis(10), null);
        Sibling high = new Sibling(new Dot("b", 1), HybridTimestamp.ofMillis(20), Value.text("x"));
        Versioned versioned = Versioned.of(VectorClock.of(Map.of("a", 1L, "b", 1L)), List.of(low, high));
        assertThat(ContextToken.of(versioned))
                .isEqualTo(new ContextToken(versioned.context(), HybridTimestamp.ofMillis(20)));
    }

    @Test
    void a_token_of_another_key_is_refused() {
        String token = TOKEN.encode("hello");
        assertThatThrownBy(() -> ContextToken.decode("hello2", token))
                .isInstanceOf(MalformedRecordException.class)
                .hasMessageContaining("another key");
    }

    @Test
    void every_cut_and_every_changed_character_is_refused_or_changes_nothing() {
        Seeds.forEach(30, (random, i) -> {
            ContextToken original = ContextToken.of(RandomRecords.versioned(random));
            String token = original.encode("k");
            for (int at = 0; at < token.length(); at++) {
                assertRefusedOrEqual(original, token.substring(0, at));
                assertRefusedOrEqual(original, token.substring(0, at) + token.substring(at + 1));
                char other = "Ab9_-+/=%é".charAt(random.nextInt(10));
                assertRefusedOrEqual(original, token.substring(0, at) + other + token.substring(at + 1));
            }
            assertRefusedOrEqual(original, token + "A");
            assertRefusedOrEqual(original, token + token);
        });
    }

    private static void assertRefusedOrEqual(ContextToken original, String token) {
        try {
            assertThat(ContextToken.decode("k", token)).isEqualTo(original);
        } catch (MalformedRecordException expected) {
            assertThat(expected.getMessage()).startsWith("The context token");
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "another format,          02 9a71bb4c 0000000000000001",
        "a time before 1970,      01 9a71bb4c ffffffffffffffff",
        "a cut actor,             01 9a71bb4c 0000000000000001 00000009 61",
        "an actor without end,    01 9a71bb4c 0000000000000001 7fffffff 61 0000000000000001",
        "a negative length,       01 9a71bb4c 0000000000000001 ffffffff 61 0000000000000001",
        "an actor without name,   01 9a71bb4c 0000000000000001 00000000 0000000000000001",
        "an actor not in UTF-8,   01 9a71bb4c 0000000000000001 00000001 ff 0000000000000001",
        "no counter,              01 9a71bb4c 0000000000000001 00000001 61",
        "a counter of zero,       01 9a71bb4c 0000000000000001 00000001 61 0000000000000000",
        "a negative counter,      01 9a71bb4c 0000000000000001 00000001 61 ffffffffffffffff",
        "an actor twice,          01 9a71bb4c 0000000000000001 00000001 61 0000000000000001 00000001 61 0000000000000002",
        "actors in another order, 01 9a71bb4c 0000000000000001 00000001 62 0000000000000001 00000001 61 0000000000000002"
    })
    void content_that_is_no_token_is_refused_though_its_checksum_matches(String what, String content) {
        byte[] open = HexFormat.of().parseHex(content.replace(" ", ""));
        assertThatThrownBy(() -> ContextToken.decode("hello", encoded(sealed(open))))
                .as(what)
                .isInstanceOfSatisfying(MalformedRecordException.class, refusal -> assertThat(refusal.checksumFailed())
                        .isFalse());
    }

    @Test
    void sealed_rubbish_is_refused_and_never_breaks_the_reader() {
        byte[] token = Base64.getUrlDecoder().decode(TOKEN.encode("hello"));
        Seeds.forEach(5000, (random, i) -> {
            byte[] open = damage(Arrays.copyOf(token, token.length - Integer.BYTES), random);
            try {
                ContextToken read = ContextToken.decode("hello", encoded(sealed(open)));
                assertThat(decode("hello", read.encode("hello"))).isEqualTo(read);
            } catch (MalformedRecordException expected) {
                boolean isFormat = open.length > 0 && open[0] == 1;
                assertThat(expected.checksumFailed()).isEqualTo(isFormat && open.length < 13);
            }
        });
    }

    private static byte[] damage(byte[] open, Random random) {
        open[random.nextInt(open.length)] = (byte) random.nextInt();
        return random.nextBoolean() ? open : Arrays.copyOf(open, 1 + random.nextInt(open.length));
    }

    private static byte[] sealed(byte[] open) {
        return ByteBuffer.allocate(open.length + Integer.BYTES)
                .put(open)
                .putInt(Checksum.of(open, 0, open.length))
                .array();
    }

    private static String encoded(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    @Test
    void a_token_of_however_many_actors_is_read() {
        Map<String, Long> counters =
                IntStream.range(0, 10_000).boxed().collect(Collectors.toMap(i -> "node" + i + "@00", i -> i + 1L));
        ContextToken wide = new ContextToken(VectorClock.of(counters), HybridTimestamp.ofMillis(1));
        assertThat(decode("k", wide.encode("k"))).isEqualTo(wide);
    }

    @Test
    void an_empty_token_is_refused() {
        assertThatThrownBy(() -> ContextToken.decode("k", "")).isInstanceOf(MalformedRecordException.class);
    }
}
