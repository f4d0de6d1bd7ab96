package io.kvorum.spring.cache;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.cache.interceptor.SimpleKey;

class CacheKeysTest {
    record Name(String first, String last) {}

    @Test
    void different_keys_get_different_texts_that_fit_a_key() {
        Stream<Object> keys = Stream.of(
                new SimpleKey("a, b", "c"),
                new SimpleKey("a", "b, c"),
                new SimpleKey("a", null),
                new SimpleKey("a", "null"),
                new SimpleKey("a", "%null"),
                SimpleKey.EMPTY,
                List.of(""),
                "[]",
                "",
                "\ud800",
                "\ud801",
                "?",
                new int[] {1, 2},
                new int[] {12},
                new Name("a, last=b", "c"),
                new Name("a", "b, last=c"),
                Date.from(Instant.ofEpochMilli(1)),
                Date.from(Instant.ofEpochMilli(2)),
                "€".repeat(200),
                "€".repeat(999),
                "€".repeat(1000));

        assertThat(keys.map(key -> ByteBuffer.wrap(CacheKeys.of(key).text().getBytes(UTF_8))))
                .doesNotHaveDuplicates()
                .allMatch(bytes -> bytes.remaining() <= 600);
    }

    static final class WithoutEquals {
        final int id;

        WithoutEquals(int id) {
            this.id = id;
        }

        @Override
        public String toString() {
            return "same";
        }
    }

    @SuppressWarnings("serial")
    static final class Basket extends ArrayList<String> {
        final int owner;

        Basket(int owner) {
            this.owner = owner;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Basket basket && owner == basket.owner && super.equals(other);
        }

        @Override
        public int hashCode() {
            return owner;
        }
    }

    /** Keys that differ only where their text does not show it, newly made at each call. */
    private static List<Object> lookalikes() {
        return IntStream.of(1, 2)
                .boxed()
                .flatMap(id -> Stream.of(
                        new Customer(id),
                        new Customer((long) id),
                        new Customer(id.toString()),
                        new Customer(new Timestamp(id)),
                        new Customer(Date.from(Instant.ofEpochMilli(id))),
                        new Customer(ByteBuffer.wrap(new byte[] {id.byteValue()})),
                        new Customer(new Customer(id)),
                        new Customer(new WithoutEquals(id)),
                        new Customer(new Basket(id)),
                        new Customer(Optional.of(id)),
                        new Customer(Map.of(id, 3 - id)),
                        new Customer(Stream.concat(Collections.nCopies(500, 0).stream(), Stream.of(id))
                                .toList()),
                        new WithoutEquals(id),
                        new Basket(id),
                        new SimpleKey(new Customer(id), new Customer(3 - id)),
                        Map.entry(new Customer(id), 0),
                        new AtomicReference<>(new Customer(id)),
                        Pattern.compile("a", id)))
                .toList();
    }

    @Test
    void keys_that_print_alike_differ_and_are_the_same_each_time() {
        List<CacheKey> keys = lookalikes().stream().map(CacheKeys::of).toList();

        assertThat(keys)
                .doesNotHaveDuplicates()
                .isEqualTo(lookalikes().stream().map(CacheKeys::of).toList());
    }

    @Test
    void order_of_a_set_and_cycles_do_not_change_a_key() {
        List<Customer> pair = List.of(new Customer(1), new Customer(2));
        Set<Customer> forward = new LinkedHashSet<>(pair);
        Set<Customer> backward = new LinkedHashSet<>(List.of(pair.get(1), pair.get(0)));
        pair.forEach(customer -> customer.extra = pair);

        assertThat(CacheKeys.of(forward)).isEqualTo(CacheKeys.of(backward));
        assertThat(CacheKeys.of(new Customer(forward))).isEqualTo(CacheKeys.of(new Customer(backward)));
    }

    @Test
    void key_that_cannot_be_read_in_full_is_refused() {
        Customer deep = Stream.iterate(new Customer(0), Customer::new)
                .skip(100)
                .findFirst()
                .orElseThrow();

        assertThatThrownBy(() -> CacheKeys.of(deep)).hasMessageContaining("too many objects");
        assertThatThrownBy(() -> CacheKeys.of(IntBuffer.allocate(1))).hasMessageContaining("cannot be read");
    }

    @Test
    void equal_keys_get_the_same_text() {
        assertThat(CacheKeys.of(new LinkedHashSet<>(List.of(2, 1))).text()).isEqualTo("[1,2]");
        assertThat(CacheKeys.of(new ArrayList<>(List.of(7L)))).isEqualTo(CacheKeys.of(List.of(7L)));
    }

    @Test
    void key_without_a_text_of_its_own_is_refused() {
        assertThatThrownBy(() -> CacheKeys.of(new SimpleKey(1, new Object())))
                .hasMessageContaining("java.lang.Object does not override toString()");
    }

    @Test
    void keys_are_equal_exactly_when_spring_takes_them_for_equal() {
        List<Object> keys = RandomKeys.generate(2000);
        List<CacheKey> stored = keys.stream().map(CacheKeys::of).toList();

        for (int i = 0; i < keys.size(); i++) {
            for (int j = 0; j < i; j++) {
                boolean isShared = stored.get(i).equals(stored.get(j));
                if (isShared != keys.get(i).equals(keys.get(j))) {
                    throw new AssertionError(
                            stored.get(i) + (isShared ? " is confused with " : " misses ") + stored.get(j));
                }
            }
        }
    }
}
