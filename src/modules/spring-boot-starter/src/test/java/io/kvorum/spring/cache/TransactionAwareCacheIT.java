package io.kvorum.spring.cache;

import static io.kvorum.spring.SharedNode.KV;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.api.Kvorum;
import io.kvorum.api.UnavailableException;
import io.kvorum.spring.Clients;
import io.kvorum.spring.SharedNode;
import java.io.File;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.annotation.AnnotationCacheOperationSource;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ReflectionUtils;

@Tag("medium")
class TransactionAwareCacheIT {
    private static final CacheSerializer SERIALIZER = CacheSerializer.java(List.of(), null);

    private final DataSourceTransactionManager database =
            new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
    private final String namespace = UUID.randomUUID().toString();
    private final KvorumCacheManager manager = new KvorumCacheManager(KV, namespace, SERIALIZER);
    private final Cache cache = manager.getCache("prices");
    private final Cache other = cacheOf(KV);

    private Cache cacheOf(Kvorum client) {
        return new KvorumCacheManager(client, namespace, SERIALIZER).getCache("prices");
    }

    private void transaction(boolean commits, Runnable work) {
        transaction(TransactionDefinition.PROPAGATION_REQUIRES_NEW, commits, work);
    }

    private void transaction(int propagation, boolean commits, Runnable work) {
        TransactionTemplate template = new TransactionTemplate(database);
        template.setPropagationBehavior(propagation);
        template.executeWithoutResult(status -> {
            work.run();
            if (!commits) {
                status.setRollbackOnly();
            }
        });
    }

    /** Caches a value as another request would, outside this thread's transaction. */
    private void putElsewhere(int key, String value) {
        CompletableFuture.runAsync(() -> other.put(key, value)).join();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void only_the_transaction_sees_its_values_until_it_commits(boolean commits) {
        cache.put(1, "old");

        transaction(commits, () -> {
            cache.put(1, "tea");
            assertThat(cache.get(2, () -> "tea")).isEqualTo("tea");
            assertThat(cache.putIfAbsent(1, "late").get()).isEqualTo("tea");
            for (int key : List.of(1, 2)) {
                assertThat(cache.get(key, String.class)).isEqualTo("tea");
                assertThat(cache.retrieve(key).join()).extracting("value").isEqualTo("tea");
                assertThat(other.get(key)).isNull();
            }
            assertThat(cache.putIfAbsent(3, "tea")).isNull();
            assertThat(other.get(3, String.class)).isEqualTo("tea");
            cache.retrieve(4, () -> CompletableFuture.completedFuture("tea")).join();
        });

        assertThat(List.of(1, 2, 3))
                .allSatisfy(key -> assertThat(other.get(key, String.class)).isEqualTo(commits ? "tea" : null));
        assertThat(other.get(4)).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void old_value_that_others_cache_again_is_bypassed_and_then_evicted(boolean clears) {
        cache.put(1, "old");

        transaction(true, () -> {
            if (clears) {
                cache.clear();
            } else {
                cache.evict(1);
            }
            assertThat(other.get(1)).isNull();
            putElsewhere(1, "old");
            assertThat(cache.get(1)).isNull();
            cache.put(2, "tea");
        });

        assertThat(other.get(1)).isNull();
        assertThat(other.get(2, String.class)).isEqualTo("tea");
    }

    @Test
    void commit_stores_no_value_that_another_transaction_has_outdated() {
        transaction(true, () -> {
            List.of(1, 2, 3).forEach(key -> cache.put(key, "old"));
            transaction(true, () -> {
                other.evict(1);
                other.put(2, "new");
                other.put(3, "old");
            });
        });

        assertThat(other.get(1)).isNull();
        assertThat(other.get(2)).isNull();
        assertThat(other.get(3, String.class)).isEqualTo("old");
    }

    /** Begins a call as {@code @Cacheable} does it. */
    private Cache miss(Object key) {
        Cache invocation = manager.getCache("prices");
        assertThat(invocation.get(key)).isNull();
        return invocation;
    }

    private void fill(Object key, Object value) {
        miss(key).put(key, value);
    }

    public static class Prices {
        @Cacheable(cacheNames = "prices", key = "1", unless = "#result == null")
        public String find(Supplier<String> query) {
            return query.get();
        }

        @Cacheable(
                cacheNames = {"prices", "offers"},
                key = "1")
        public String findOffer() {
            return "offer";
        }

        @CachePut(cacheNames = "prices", key = "1")
        public String save(String price, Runnable update) {
            update.run();
            return price;
        }
    }

    private Prices prices() {
        CacheInterceptor interceptor = new CacheInterceptor();
        interceptor.setCacheManager(manager);
        interceptor.setCacheOperationSource(new AnnotationCacheOperationSource());
        interceptor.afterPropertiesSet();
        interceptor.afterSingletonsInstantiated();
        ProxyFactory proxy = new ProxyFactory(new Prices());
        proxy.addAdvice(interceptor);
        return (Prices) proxy.getProxy();
    }

    @ParameterizedTest
    @ValueSource(strings = {"unless", "exception", "hit in another cache", "within the put"})
    void cache_put_is_no_fill_for_a_miss_that_stored_nothing(String reason) {
        Prices prices = prices();
        manager.getCache("offers").put(1, "offer");
        Runnable find = () -> {
            switch (reason) {
                case "exception" ->
                    assertThatThrownBy(() -> prices.find(Optional.<String>empty()::orElseThrow))
                            .isInstanceOf(NoSuchElementException.class);
                case "hit in another cache" -> prices.findOffer();
                default -> prices.find(() -> null);
            }
        };
        Runnable findAndBeOvertaken = () -> {
            find.run();
            transaction(true, () -> {
                find.run();
                prices.save("first", () -> {});
            });
        };

        transaction(true, () -> {
            if (reason.equals("within the put")) {
                prices.save("second", findAndBeOvertaken);
            } else {
                findAndBeOvertaken.run();
                prices.save("second", () -> {});
            }
        });

        assertThat(other.get(1, String.class)).isEqualTo("second");
    }

    @Test
    void cacheable_method_fills_even_if_it_uses_the_cache_itself() {
        Prices prices = prices();

        transaction(
                true,
                () -> prices.find(() -> {
                    fill(2, "tea");
                    transaction(true, () -> prices.find(() -> "first"));
                    return "second";
                }));

        assertThat(other.get(1, String.class)).isEqualTo("first");
    }

    @Test
    void put_through_a_cache_that_is_kept_beyond_its_transaction_is_a_change() {
        Cache kept = new TransactionTemplate(database).execute(status -> miss(1));

        for (Cache each : List.of(kept, cache)) {
            cache.evict(1);
            transaction(true, () -> {
                assertThat(each.get(1)).isNull();
                putElsewhere(1, "old");
                each.put(1, "new");
            });
            assertThat(other.get(1, String.class)).isEqualTo("new");
        }
    }

    @Test
    void first_of_overlapping_fills_to_commit_is_stored_and_the_others_evict_nothing() {
        transaction(true, () -> {
            Cache invocation = miss(1);
            transaction(true, () -> {
                fill(1, "first");
                transaction(false, () -> fill(1, "undone"));
            });
            invocation.put(1, "second");
            assertThat(cache.get(1, String.class)).isEqualTo("second");
            assertThat(other.get(1, String.class)).isEqualTo("first");
        });

        assertThat(other.get(1, String.class)).isEqualTo("first");
    }

    @ParameterizedTest
    @ValueSource(strings = {"evict", "clear", "put", "uncommitted put"})
    void fill_is_dropped_if_the_entry_has_changed_since_its_miss(String change) {
        transaction(true, () -> {
            Cache invocation = miss(1);
            transaction(!change.startsWith("uncommitted"), () -> {
                switch (change) {
                    case "evict" -> other.evict(1);
                    case "clear" -> other.clear();
                    default -> other.put(1, "new");
                }
            });
            // A later miss must not renew the lease.
            transaction(false, () -> manager.getCache("prices").get(1));
            invocation.put(1, "old");
        });

        assertThat(other.get(1, String.class)).isEqualTo(change.equals("put") ? "new" : null);
    }

    @Test
    void fill_is_not_stored_after_a_rollback_and_does_not_keep_the_next_one_out() {
        transaction(false, () -> {
            fill(1, "undone");
            cache.put(2, "undone");
        });
        transaction(true, () -> transaction(TransactionDefinition.PROPAGATION_NESTED, false, () -> fill(1, "undone")));
        transaction(true, () -> List.of(1, 2, "1").forEach(this::miss));

        for (Object key : List.of(1, 2, "1")) {
            transaction(true, () -> fill(key, key));
        }
        assertThat(List.of(1, 2, "1"))
                .allSatisfy(key -> assertThat(other.get(key).get()).isEqualTo(key));
    }

    @ParameterizedTest
    @ValueSource(strings = {"fill", "evict", "clear", "hit"})
    void any_other_put_after_a_miss_is_a_change_and_evicts_what_others_have_filled(String before) {
        transaction(true, () -> {
            Cache invocation = miss(1);
            putElsewhere(1, "old");
            switch (before) {
                case "fill" -> invocation.put(1, "old");
                case "evict" -> cache.evict(1);
                case "clear" -> cache.clear();
                default -> assertThat(invocation.get(1).get()).isEqualTo("old");
            }
            invocation.put(1, "new");
            assertThat(other.get(1)).isNull();
        });

        assertThat(other.get(1, String.class)).isEqualTo("new");
    }

    @Test
    void fills_that_are_too_large_or_not_serializable_evict_nothing() {
        cache.put(1, "tea");

        transaction(true, () -> {
            Cache invocation = miss(2);
            putElsewhere(2, "tea");
            invocation.put(2, new Object());
            fill(3, new byte[32 << 20]);
            fill(4, new byte[2 << 20]);
            assertThat(cache.get(3)).isNull();
            fill(5, "tea");
        });

        assertThat(List.of(1, 2, 5))
                .allSatisfy(key -> assertThat(other.get(key, String.class)).isEqualTo("tea"));
    }

    @Test
    void inner_transaction_and_savepoint_have_their_own_outcome() {
        transaction(false, () -> {
            cache.put(1, "outer");
            transaction(true, () -> {
                assertThat(cache.get(1)).isNull();
                cache.put(2, "inner");
            });
        });
        transaction(
                true, () -> transaction(TransactionDefinition.PROPAGATION_NESTED, false, () -> cache.put(3, "undone")));

        assertThat(other.get(1)).isNull();
        assertThat(other.get(2, String.class)).isEqualTo("inner");
        assertThat(other.get(3)).isNull();
    }

    @Test
    void callback_of_the_commit_sees_the_changes_and_may_add_its_own() {
        transaction(true, () -> {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    cache.put(2, other.get(1, String.class));
                }
            });
            cache.put(1, "tea");
        });

        assertThat(other.get(2, String.class)).isEqualTo("tea");
    }

    @Test
    void read_only_transaction_caches_at_once() {
        TransactionTemplate readOnly = new TransactionTemplate(database);
        readOnly.setReadOnly(true);

        readOnly.executeWithoutResult(status -> {
            cache.put(1, "tea");
            assertThat(other.get(1, String.class)).isEqualTo("tea");
        });
    }

    @Test
    void failure_after_the_commit_neither_fails_the_transaction_nor_leaves_the_old_value() {
        cache.put(1, "old");
        Kvorum client = Kvorum.builder().endpoints(SharedNode.NODE.url()).build();

        transaction(true, () -> {
            try (client) {
                cacheOf(client).put(1, "tea");
            }
        });

        assertThat(other.get(1)).isNull();
    }

    /** The cache of a server whose blocking calls of this method are refused in an overload. */
    private Cache refusing(String refused) throws ReflectiveOperationException {
        UnavailableException overloaded = ReflectionUtils.accessibleConstructor(
                        UnavailableException.class, String.class, String.class, String.class, Throwable.class)
                .newInstance("overloaded", "Busy", null, null);
        return cacheOf(Clients.intercepted(KV, (method, call) -> {
            if (method.equals(refused)) {
                throw overloaded;
            }
            return call.get();
        }));
    }

    @Test
    void lease_that_an_overload_refuses_fails_no_call() throws ReflectiveOperationException {
        Cache busy = refusing("put");

        transaction(true, () -> assertThat(busy.get(1, () -> "tea")).isEqualTo("tea"));

        assertThat(other.get(1)).isNull();
    }

    @Test
    void commit_evicts_even_if_an_overload_refuses_its_reads() throws ReflectiveOperationException {
        Cache busy = refusing("getEntry");

        transaction(true, () -> {
            busy.evict(1);
            busy.put(2, "new");
            putElsewhere(1, "old");
            putElsewhere(2, "old");
        });

        assertThat(other.get(1)).isNull();
        assertThat(other.get(2)).isNull();
    }

    @Test
    void transaction_with_too_many_changes_clears_the_cache() {
        transaction(true, () -> {
            cache.evict(1);
            putElsewhere(1, "old");
            cache.put(2, "tea");
            cache.put(3, new byte[32 << 20]);
            assertThat(cache.get(2)).isNull();
            putElsewhere(1, "old");
        });

        assertThat(other.get(1)).isNull();
    }

    /** Loaded by a class loader that lacks spring-tx. */
    public static final class WithoutTransactions implements Supplier<String> {
        @Override
        public String get() {
            Kvorum idle = (Kvorum) Proxy.newProxyInstance(
                    Kvorum.class.getClassLoader(), new Class<?>[] {Kvorum.class}, (proxy, method, arguments) -> null);
            return new KvorumCacheManager(idle, "shop", CacheSerializer.java(List.of(), null))
                    .getCache("prices")
                    .getName();
        }
    }

    @Test
    void application_needs_no_library_for_transactions() throws Exception {
        List<URL> libraries = new ArrayList<>();
        for (String library : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!library.contains("spring-tx")) {
                libraries.add(Path.of(library).toUri().toURL());
            }
        }
        try (URLClassLoader loader =
                new URLClassLoader(libraries.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Supplier<?> application = (Supplier<?>) loader.loadClass(WithoutTransactions.class.getName())
                    .getConstructor()
                    .newInstance();

            assertThat(application.get()).isEqualTo("prices");
        }
    }
}
