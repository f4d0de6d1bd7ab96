package io.kvorum.spring.cache;

import static io.kvorum.spring.SharedNode.KV;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvorum.api.Kvorum;
import io.kvorum.api.Operation;
import io.kvorum.api.Value;
import io.kvorum.embedded.KvorumNode;
import io.kvorum.spring.ReleasedEntries;
import io.kvorum.spring.SharedNode;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.net.URI;
import java.nio.IntBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.cache.CacheAutoConfiguration;
import org.springframework.boot.autoconfigure.cache.CacheManagerCustomizer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.domain.PageImpl;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Pageable;
import org.springframework.data.domain.Sort;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

@ExtendWith(OutputCaptureExtension.class)
@Tag("medium")
class KvorumCacheIT {
    private static final String PACKAGE = KvorumCacheIT.class.getPackageName();
    private static final CacheSerializer SERIALIZER =
            CacheSerializer.java(List.of(PACKAGE + ".*"), KvorumCacheIT.class.getClassLoader());
    private static final AtomicInteger NAMESPACES = new AtomicInteger();

    private final String namespace = "shop" + NAMESPACES.incrementAndGet();
    private final KvorumCache cache = onAnotherServer("prices");
    private final ApplicationContextRunner base = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(KvorumCacheAutoConfiguration.class, CacheAutoConfiguration.class))
            .withBean(Kvorum.class, () -> KV, bean -> bean.setDestroyMethodName(""))
            .withPropertyValues("spring.application.name=" + namespace, "kvorum.cache.enabled=true");
    private final ApplicationContextRunner application = base.withUserConfiguration(Caching.class);

    record PriceV1(int cents) implements Serializable {}

    record PriceV2(int cents, String currency) implements Serializable {}

    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    @AutoConfigurationPackage
    static class Caching {}

    static class Prices {
        private final AtomicInteger calls = new AtomicInteger();

        private PriceV1 next() {
            return new PriceV1(calls.incrementAndGet());
        }

        @Cacheable("generic")
        public Map<Long, List<PriceV1>> generic() {
            return Map.of(1L, List.of(next()));
        }

        @Cacheable("absent")
        public Optional<PriceV1> absent() {
            next();
            return Optional.empty();
        }

        @Cacheable("future")
        public CompletableFuture<PriceV1> future() {
            return CompletableFuture.completedFuture(next());
        }

        @Cacheable(cacheNames = "mono", sync = true)
        public Mono<PriceV1> mono() {
            return Mono.fromSupplier(this::next);
        }

        @Cacheable(cacheNames = "flux", sync = true)
        public Flux<PriceV1> flux() {
            return Flux.just(next(), next());
        }

        public int calls() {
            return calls.get();
        }
    }

    private KvorumCache onAnotherServer(String name) {
        return (KvorumCache) new KvorumCacheManager(KV, namespace, SERIALIZER).getCache(name);
    }

    private String key(String cacheAndKey) {
        return "spring-cache:" + namespace + ":" + cacheAndKey;
    }

    @Test
    void generic_absent_and_asynchronous_results_are_cached_and_counted() {
        application.withBean(Prices.class).run(context -> {
            MeterRegistry meters = new SimpleMeterRegistry();
            context.getBean(MeterBinder.class).bindTo(meters);
            Prices prices = context.getBean(Prices.class);
            Supplier<List<Object>> all = () -> List.of(
                    prices.generic(),
                    prices.absent(),
                    prices.future().join(),
                    prices.mono().block(),
                    prices.flux().collectList().block());

            List<Object> computed = all.get();

            assertThat(all.get()).isEqualTo(computed);
            assertThat(prices.calls()).isEqualTo(6);
            assertThat(meters.get("cache.gets").functionCounters())
                    .hasSize(10)
                    .allMatch(counter -> counter.count() == 1);
            assertThat(meters.get("cache.puts")
                            .tag("cache.manager", "cacheManager")
                            .functionCounters())
                    .hasSize(5)
                    .allMatch(counter -> counter.count() == 1);
        });
    }

    @Test
    void entries_expire_by_the_default_the_property_or_a_customizer() {
        CacheManagerCustomizer<KvorumCacheManager> customizer =
                manager -> manager.setTimeToLive("weekly", Duration.ofDays(7));
        application
                .withPropertyValues(
                        "kvorum.cache.caches.dailyPrices.time-to-live=1d", "kvorum.cache.caches.forever.time-to-live=0")
                .withBean(CacheManagerCustomizer.class, () -> customizer)
                .run(context -> assertThat(Stream.of("other", "dailyPrices", "weekly", "forever")
                                .map(name -> {
                                    context.getBean(CacheManager.class)
                                            .getCache(name)
                                            .put(1, "tea");
                                    return KV.getEntry(key(name + ":1"))
                                            .orElseThrow()
                                            .expires()
                                            .map(end -> Duration.between(Instant.now(), end)
                                                    .plusMinutes(30)
                                                    .toHours())
                                            .orElse(-1L);
                                }))
                        .containsExactly(1L, 24L, 168L, -1L));
    }

    @Test
    void entry_of_a_changed_class_or_of_no_cache_is_a_miss() {
        cache.put(1, new PriceV1(5));
        String stored = new String(KV.get(key("prices:1"), byte[].class).orElseThrow(), ISO_8859_1);
        KV.put(key("prices:changed"), stored.replace("PriceV1", "PriceV2").getBytes(ISO_8859_1));
        KV.put(key("prices:gone"), stored.replace("PriceV1", "PriceV3").getBytes(ISO_8859_1));
        KV.put(key("prices:text"), "tea");

        for (String key : List.of("changed", "gone", "text")) {
            assertThat(cache.get(key)).isNull();
            assertThat(cache.putIfAbsent(key, new PriceV2(6, "EUR"))).isNull();
            assertThat(cache.putIfAbsent(key, "late").get()).isEqualTo(new PriceV2(6, "EUR"));
        }
    }

    @Test
    void class_that_is_not_allowed_is_neither_written_nor_read() {
        Cache strict = new KvorumCacheManager(
                        KV,
                        namespace,
                        CacheSerializer.java(List.of(), getClass().getClassLoader()))
                .getCache("prices");
        cache.put(1, new PriceV1(5));

        assertThat(strict.get(1)).isNull();
        assertThatThrownBy(() -> strict.putIfAbsent(1, new PriceV1(5)))
                .hasMessageContainingAll("PriceV1", "kvorum.cache.allowed-classes");
    }

    @Test
    void value_that_is_too_large_evicts_the_older_one() {
        cache.put(1, "old");
        cache.put(1, new byte[2 << 20]);

        assertThat(cache.get(1)).isNull();
    }

    @Test
    void clear_deletes_all_pages_of_its_own_cache_only() {
        cache.clear();
        KV.batch(IntStream.range(0, 1001)
                .mapToObj(i -> Operation.put(key("prices:" + i), ""))
                .toList());
        onAnotherServer("prices:net").put(1, "tea");

        cache.clear();

        assertThat(KV.keys(key(""))).containsExactly(key("prices%3Anet:1"));
    }

    @Test
    void callers_that_miss_together_share_one_load() throws Exception {
        AtomicInteger loads = new AtomicInteger();
        List<FutureTask<Integer>> callers = Stream.generate(() -> new FutureTask<>(() -> cache.<Integer>get(1, () -> {
                    await().atMost(Duration.ofMinutes(1)).until(() -> cache.misses.sum() == 4);
                    return loads.incrementAndGet();
                })))
                .limit(4)
                .toList();

        callers.forEach(caller -> new Thread(caller).start());

        for (FutureTask<Integer> caller : callers) {
            assertThat(caller.get()).isEqualTo(1);
        }
    }

    @Test
    void cancelled_caller_leaves_the_shared_load_to_the_others() {
        CompletableFuture<String> load = new CompletableFuture<>();
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<String> first = cache.retrieve(1, () -> {
            begun.complete(null);
            return load;
        });
        begun.join();
        CompletableFuture<String> second = cache.retrieve(1, () -> CompletableFuture.completedFuture("again"));
        await().atMost(Duration.ofMinutes(1)).until(() -> cache.misses.sum() == 2);

        first.cancel(true);
        load.complete("once");

        assertThat(second.join()).isEqualTo("once");
    }

    @Test
    void load_is_not_stored_when_it_fails_or_its_key_is_evicted_meanwhile() {
        assertThatThrownBy(() -> cache.get(1, () -> {
                    throw new IOException("no database");
                }))
                .isInstanceOf(Cache.ValueRetrievalException.class)
                .hasRootCauseMessage("no database");
        String loaded = cache.get(1, () -> {
            cache.evict(1);
            return "old";
        });

        assertThat(loaded).isEqualTo("old");
        assertThat(cache.get(1)).isNull();
    }

    @Test
    void event_loop_does_not_wait_for_writes_which_stay_in_order() {
        CompletableFuture<Void> answers = new CompletableFuture<>();
        try (Kvorum slow = Kvorum.builder()
                .endpoints(SharedNode.NODE.url())
                .listener((call, took, failure) -> answers.join())
                .build()) {
            Cache onLoop = new KvorumCacheManager(slow, namespace, SERIALIZER).getCache("prices");

            String seen = Mono.fromSupplier(() -> {
                        onLoop.put(1, "first");
                        onLoop.evict(1);
                        onLoop.put(1, "last");
                        return onLoop.get(1, String.class);
                    })
                    .subscribeOn(Schedulers.parallel())
                    .doFinally(signal -> answers.complete(null))
                    .block(Duration.ofMinutes(1));

            assertThat(seen).isEqualTo("last");
            assertThat(onLoop.putIfAbsent(1, "late").get()).isEqualTo("last");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"kvorum.cache.enabled=", "spring.cache.type=none"})
    void application_keeps_its_cache_manager_until_it_asks_for_ours(String property) {
        application.withPropertyValues(property).run(context -> assertThat(context)
                .hasSingleBean(CacheManager.class)
                .doesNotHaveBean(KvorumCacheManager.class));
    }

    @ParameterizedTest
    @CsvSource({
        "spring.cache.type=redis, Remove one of the two",
        "kvorum.cache.time-to-live=-1s, at least 1ms",
        "kvorum.cache.caches.prices.ttl=1s, were left unbound",
        "spring.application.name=, kvorum.cache.namespace"
    })
    void wrong_property_stops_the_start(String property, String message) {
        application
                .withPropertyValues(property)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
    }

    @Test
    void caches_that_would_not_be_used_stop_the_start() {
        base.run(context -> assertThat(context).getFailure().hasMessageContaining("@EnableCaching"));
        application
                .withBean("own", CacheManager.class, ConcurrentMapCacheManager::new)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("(own)"));
    }

    @Test
    void different_keys_keep_their_own_entries() {
        List<Object> keys = RandomKeys.generate(150).stream().distinct().toList();
        keys.forEach(key -> cache.put(key, keys.indexOf(key)));
        Cache other = onAnotherServer("prices");

        assertThat(keys).allSatisfy(key -> {
            assertThat(other.get(key, Integer.class)).isEqualTo(keys.indexOf(key));
            assertThat(cache.retrieve(key).join().get()).isEqualTo(keys.indexOf(key));
        });
    }

    @Test
    void delete_of_the_primary_entry_reaches_every_key_with_that_text_for_good() {
        cache.put(SimpleKey.EMPTY, "all");
        assertThat(cache.putIfAbsent(List.of(), "none")).isNull();
        assertThat(cache.putIfAbsent(List.of(), "late").get()).isEqualTo("none");

        KV.delete(key("prices:[]"));

        assertThat(cache.get(SimpleKey.EMPTY)).isNull();
        cache.put(SimpleKey.EMPTY, "all");
        assertThat(cache.get(List.of())).isNull();
    }

    @Test
    void keys_with_the_same_text_and_hash_code_find_only_their_own_entries() {
        cache.put(new Customer(1), "tea");

        assertThat(cache.get(new Customer(2))).isNull();
        assertThat(onAnotherServer("prices").get(new Customer(1), String.class)).isEqualTo("tea");
    }

    @Test
    void keys_with_the_same_text_and_hash_code_share_no_load() {
        CompletableFuture<String> load = new CompletableFuture<>();
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<String> first = cache.retrieve(new Customer(1), () -> {
            begun.complete(null);
            return load;
        });
        begun.join();

        assertThat(cache.retrieve(new Customer(2), () -> CompletableFuture.completedFuture("coffee")))
                .succeedsWithin(Duration.ofMinutes(1))
                .isEqualTo("coffee");
        load.complete("tea");
        assertThat(first.join()).isEqualTo("tea");
    }

    @Test
    void write_under_way_is_seen_by_its_own_key_alone() {
        CompletableFuture<Void> answers = new CompletableFuture<>();
        try (Kvorum slow = Kvorum.builder()
                .endpoints(SharedNode.NODE.url())
                .listener((call, took, failure) -> answers.join())
                .build()) {
            CacheStore store = new CacheStore(slow, key("prices:"), Duration.ZERO, new CacheLog("prices"));
            CacheKey first = CacheKeys.of(new Customer(1));
            CacheKey second = CacheKeys.of(new Customer(2));
            CompletableFuture<Void> written;
            try {
                CompletableFuture<Void> unused = store.write(first, Optional.of(new byte[] {1}));
                written = store.write(second, Optional.of(new byte[] {2}));

                assertThat(store.readAsync(first)).isCompletedWithValue(Optional.empty());
            } finally {
                answers.complete(null);
            }

            written.join();
            assertThat(store.read(first)).isEmpty();
            assertThat(store.read(second).orElseThrow()).containsExactly(2);
        }
    }

    @Test
    void eviction_reaches_the_entry_and_load_of_an_equal_key_with_other_fields() {
        Customer traced = new Customer(1);
        traced.extra = "trace";
        Customer unreadable = new Customer(1);
        unreadable.extra = IntBuffer.allocate(1);

        cache.put(new Customer(1), "old");
        cache.evict(unreadable);
        assertThat(cache.get(new Customer(1))).isNull();

        cache.get(new Customer(1), () -> {
            cache.evict(traced);
            return "old";
        });
        assertThat(cache.get(new Customer(1))).isNull();
    }

    @Test
    void entry_that_a_released_server_wrote_for_an_object_is_a_miss() {
        cache.put(new Customer(1), "tea");
        Value stored = KV.getEntry(key("prices:Ada")).orElseThrow().value();
        String type = stored.contentType().orElseThrow();

        // As 0.5.0 wrote it for keys with and without a hashCode, and as 0.4.0 did.
        for (String released : List.of(
                type.replace(";fields=", ";hashes=0123456789abcdef;fields="),
                type.replaceFirst(";fields=.*", ""),
                "application/octet-stream")) {
            KV.put(key("prices:Ada"), Value.ofBytes(stored.bytes(), released));

            assertThat(cache.get(new Customer(1))).isNull();
            assertThat(cache.putIfAbsent(new Customer(1), "coffee")).isNull();
            assertThat(cache.get(new Customer(1), String.class)).isEqualTo("coffee");
        }
    }

    @Test
    void released_entries_that_do_not_name_their_key_are_misses_and_are_written_again_the_same() throws IOException {
        JsonNode entries = ReleasedEntries.restore("spring-cache.json").get("entries");
        Cache released = new KvorumCacheManager(KV, "released", SERIALIZER).getCache("prices");
        List<Object> all = List.of(
                "tea, green",
                7,
                8L,
                new UUID(1, 2),
                DayOfWeek.MONDAY,
                Date.from(Instant.ofEpochMilli(1)),
                "x".repeat(201),
                SimpleKey.EMPTY,
                new SimpleKey(1, null),
                List.of(1L, 2L),
                Set.of("b", "a"),
                Map.of("a", 1));

        assertThat(all).allMatch(key -> released.get(key) == null);

        all.forEach(key -> released.put(key, "value " + all.indexOf(key)));
        released.put("absent", null);
        for (JsonNode entry : entries) {
            assertThat(KV.get(entry.get("key").asText(), byte[].class).orElseThrow())
                    .isEqualTo(entry.get("value").binaryValue());
        }
    }

    @Test
    void unpaged_requests_are_keys_by_their_sort() {
        List<Pageable> requests =
                List.of(Pageable.unpaged(), Pageable.unpaged(Sort.by("name")), PageRequest.of(0, 5, Sort.by("name")));
        requests.forEach(request -> cache.put(request, new PageImpl<>(List.of("tea"), request, 1)));

        assertThat(requests)
                .allMatch(request ->
                        cache.get(request, PageImpl.class).getPageable().equals(request));
    }

    @Test
    void what_cannot_be_cached_is_a_counted_miss_with_one_warning(CapturedOutput log) {
        MeterRegistry meters = new SimpleMeterRegistry();
        new CacheMetrics(cache, "cacheManager").bindTo(meters);
        Object unusable = new Object();
        cache.put(1, "old");

        for (Object key : List.of(1, unusable)) {
            cache.put(key, unusable);
            assertThat(cache.get(key)).isNull();
            assertThat(cache.get(key, () -> unusable)).isSameAs(unusable);
            assertThat(cache.retrieve(key, () -> CompletableFuture.completedFuture(unusable))
                            .join())
                    .isSameAs(unusable);
            cache.evict(key);
        }

        assertThat(meters.get("cache.skips").functionCounter().count()).isEqualTo(6);
        assertThat(log)
                .containsOnlyOnce("does not implement java.io.Serializable")
                .containsOnlyOnce("does not override toString()");
    }

    @Test
    @Tag("long")
    void full_node_does_not_fail_the_method(@TempDir Path data) throws IOException {
        long reserve = 1L << 40;
        assumeTrue(
                Files.getFileStore(data).getUsableSpace() < reserve, "The disk has more room than a node can reserve");
        try (KvorumNode full = KvorumNode.builder()
                        .dataDir(data)
                        .set("limits.diskReserveBytes", Long.toString(reserve))
                        .start();
                Kvorum kv = Kvorum.builder()
                        .endpoints(full.url())
                        .timeout(Duration.ofSeconds(30))
                        .build()) {
            KvorumCache prices = (KvorumCache) new KvorumCacheManager(kv, namespace, SERIALIZER).getCache("prices");

            assertThat(prices.get(1, () -> "tea")).isEqualTo("tea");
            assertThat(prices.log.skips.sum()).isEqualTo(1);
        }
    }

    @Test
    @Tag("long")
    void entry_beyond_a_quota_is_a_miss_and_leaves_no_older_one() throws IOException {
        try (KvorumNode node = KvorumNode.builder()
                        .set("storage.quotas", "spring-cache:=2000")
                        .start();
                Kvorum kv = Kvorum.builder().endpoints(node.url()).build()) {
            KvorumCache prices = (KvorumCache) new KvorumCacheManager(kv, namespace, SERIALIZER).getCache("prices");
            prices.put(1, "tea");
            assertThat(prices.get(1, String.class)).isEqualTo("tea");

            prices.put(1, "coffee".repeat(1_000));

            assertThat(prices.get(1)).isNull();
            assertThat(prices.log.skips.sum()).isEqualTo(1);
        }
    }

    @Test
    void evicted_entry_is_absent_for_every_reader_until_it_is_written_again() {
        for (int round = 0; round < 2; round++) {
            assertThat(cache.putIfAbsent(1, "tea")).isNull();
            cache.evict(1);
            assertThat(KV.getEntry(key("prices:1"))).isEmpty();
            assertThat(KV.keys(key(""))).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void evictions_of_uncached_keys_give_their_memory_back() throws IOException {
        try (KvorumNode node = KvorumNode.start();
                Kvorum kv = Kvorum.builder()
                        .endpoints(node.url())
                        .timeout(Duration.ofSeconds(30))
                        .build()) {
            Cache orders = new KvorumCacheManager(kv, namespace, SERIALIZER).getCache("orders");
            double before = recordBytes(node);

            IntStream.range(0, 300).forEach(id -> orders.evict(id + "x".repeat(190)));

            await().atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> recordBytes(node) - before < 300 * 100);
        }
    }

    private static double recordBytes(KvorumNode node) throws IOException {
        try (InputStream metrics = URI.create(node.url() + "/metrics").toURL().openStream()) {
            return new String(metrics.readAllBytes(), ISO_8859_1)
                    .lines()
                    .filter(line -> line.startsWith("kvorum_record_memory_bytes"))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
