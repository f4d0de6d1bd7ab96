package io.kvorum.spring.cache;

import static io.kvorum.spring.SharedNode.KV;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.spring.ReleasedEntries;
import java.io.IOException;
import java.time.DayOfWeek;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.SimpleKey;

/** The cache entries that released starters wrote. They name the classes of their keys, so the nested classes here keep their names. */
@Tag("medium")
class ReleasedCacheIT {
    /** Each has the value "value" and its index. */
    private static final List<Object> KEYS = List.of(
            "tea, green",
            7,
            new UUID(1, 2),
            DayOfWeek.MONDAY,
            "x".repeat(201),
            SimpleKey.EMPTY,
            new SimpleKey(1, null),
            List.of(1L, 2L),
            Set.of("b", "a"),
            Map.of("a", 1),
            new Product("tea", 2));

    private static final Cache CACHE = cache("dd0e708");

    record Product(String name, int size) {}

    /** A key whose text omits its field. */
    static final class Tenant {
        final int id;

        Tenant(int id) {
            this.id = id;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Tenant tenant && id == tenant.id;
        }

        @Override
        public int hashCode() {
            return id;
        }

        @Override
        public String toString() {
            return "tenant";
        }
    }

    private static Cache cache(String namespace) {
        return new KvorumCacheManager(
                        KV, namespace, CacheSerializer.java(List.of(), ReleasedCacheIT.class.getClassLoader()))
                .getCache("prices");
    }

    @BeforeAll
    static void restore() throws IOException {
        ReleasedEntries.restore("dd0e708", "spring-cache.json");
    }

    @Test
    void every_entry_that_identifies_its_key_is_a_hit() {
        assertThat(KEYS)
                .allSatisfy(key -> assertThat(CACHE.get(key, String.class)).isEqualTo("value " + KEYS.indexOf(key)));
        assertThat(CACHE.get("absent").get()).isNull();
    }

    /** 0.5.0 compared only some fields of such a key, so an unequal one may have written the entry. */
    @Test
    void the_entry_of_an_object_is_a_miss_until_it_is_written_again() {
        assertThat(CACHE.get(new Tenant(1))).isNull();

        CACHE.put(new Tenant(1), "again");

        assertThat(CACHE.get(new Tenant(1), String.class)).isEqualTo("again");
    }

    @Test
    void the_entries_of_0_6_are_hits_also_for_an_object() throws IOException {
        ReleasedEntries.restore("c56ca48", "spring-cache.json");
        Cache cache = cache("c56ca48");

        assertThat(KEYS)
                .allSatisfy(key -> assertThat(cache.get(key, String.class)).isEqualTo("value " + KEYS.indexOf(key)));
        assertThat(cache.get(new Tenant(1), String.class)).isEqualTo("first");
        assertThat(cache.get(new Tenant(2))).isNull();
    }

    @Test
    void unequal_keys_with_the_same_text_are_misses() {
        assertThat(List.of("7", 7L, "MONDAY", new SimpleKey(1L, 2L), List.of("a", "b"), new Tenant(2)))
                .allSatisfy(key -> assertThat(CACHE.get(key)).isNull());
    }
}
