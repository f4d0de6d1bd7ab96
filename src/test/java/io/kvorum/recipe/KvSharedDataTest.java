package io.kvorum.recipe;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.client.BatchRequest;
import io.kvorum.client.FakeHttpNode;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientException;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.KvConnection;
import io.kvorum.client.MemoryKvClient;
import io.kvorum.client.MemoryKvClient.Fault;
import io.kvorum.client.PutOptions;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.failure.FailureCode;
import io.kvorum.testing.Futures;
import io.kvorum.testing.OneNode;
import io.kvorum.testing.Seeds;
import io.kvorum.version.Value;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.ClusterSerializable;
import io.vertx.core.shareddata.Counter;
import io.vertx.junit5.VertxExtension;
import java.io.Serializable;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Public for the class that a map has to construct. */
@ExtendWith(VertxExtension.class)
public class KvSharedDataTest {
    @TempDir
    private static Path directory;

    @RegisterExtension
    static final OneNode NODE = new OneNode(() -> directory);

    private final KvSharedData shared = KvSharedData.create(NODE.vertx(), NODE.client());

    /** A class of an application. */
    public static final class Point implements ClusterSerializable {
        private int x;

        @Override
        public void writeToBuffer(Buffer buffer) {
            buffer.appendInt(x);
        }

        @Override
        public int readFromBuffer(int position, Buffer buffer) {
            x = buffer.getInt(position);
            return position + Integer.BYTES;
        }
    }

    private AsyncMap<Object, Object> map(String name) {
        return await(shared.getAsyncMap(name));
    }

    @Test
    void a_map_answers_as_that_of_vertx_does() {
        AsyncMap<Object, Object> ours = map("same");
        AsyncMap<Object, Object> theirs = await(shared.getLocalAsyncMap("same"));
        List<Object> keys = List.of(7, "7", "~int:7");
        List<Object> values = List.of(1L, JsonObject.of("a", 1, "b", 2), JsonObject.of("b", 2, "a", 1));
        Seeds.forEach(120, (random, number) -> {
            Object key = keys.get(random.nextInt(3));
            Object value = values.get(random.nextInt(3));
            Object other = values.get(random.nextInt(3));
            List<Function<AsyncMap<Object, Object>, Future<?>>> calls = List.of(
                    map -> map.get(key),
                    map -> map.put(key, value),
                    map -> map.putIfAbsent(key, value),
                    map -> map.replace(key, value),
                    map -> map.replaceIfPresent(key, value, other),
                    map -> map.remove(key),
                    map -> map.removeIfPresent(key, value),
                    AsyncMap::size,
                    AsyncMap::keys,
                    AsyncMap::entries);
            Function<AsyncMap<Object, Object>, Future<?>> call = calls.get(random.nextInt(calls.size()));
            assertThat((Object) await(call.apply(ours))).isEqualTo(await(call.apply(theirs)));
        });
    }

    @Test
    void every_type_comes_back_as_it_was() {
        AsyncMap<Object, Object> map = map("types");
        List<Object> scalars = List.of(
                "",
                "wörld/🙂",
                true,
                'ü',
                (byte) 1,
                (short) 1,
                1,
                1L,
                1.5f,
                Double.NaN,
                BigInteger.TEN,
                new BigDecimal("1.50"),
                new UUID(1, 2),
                Instant.EPOCH);
        scalars.forEach(scalar -> await(map.put(scalar, scalar)));
        assertThat(await(map.keys())).containsExactlyInAnyOrderElementsOf(scalars);
        assertThat(await(map.values())).containsExactlyInAnyOrderElementsOf(scalars);
        for (Object value : List.of(JsonArray.of(1, "a"), Buffer.buffer("a"), Buffer.buffer(), new byte[] {-1})) {
            await(map.put("k", value));
            assertThat(await(map.get("k"))).isEqualTo(value);
        }
        Point point = new Point();
        point.x = 7;
        await(map.put("k", point));
        assertThat(((Point) await(map.get("k"))).x).isEqualTo(7);
        assertThat(await(map.removeIfPresent("k", point))).isTrue();
    }

    @Test
    void other_classes_are_neither_stored_nor_constructed() {
        AsyncMap<Object, Object> map = map("unsafe");
        assertThatThrownBy(() -> map.put("k", new ArrayList<>())).hasMessageEndingWith("got java.util.ArrayList");
        assertThatThrownBy(() -> map.get(null)).hasMessageEndingWith("got null");
        byte[] named = Buffer.buffer()
                .appendUnsignedShort(19)
                .appendString("java.util.ArrayList")
                .getBytes();
        await(NODE.client()
                .put(
                        "map:unsafe:k",
                        new Value(named, "application/vnd.kvorum.cluster-serializable"),
                        PutOptions.DEFAULT));
        assertThat(awaitFailure(map.get("k"), IllegalArgumentException.class))
                .hasCauseInstanceOf(ClassCastException.class);
    }

    record Cart(String owner, Object content) implements Serializable {}

    record Coupon(int percent) implements Serializable {}

    @Test
    void only_allowed_classes_are_serialized_and_deserialized() {
        AsyncMap<Object, Object> carts =
                await(shared.allowedClasses(List.of(Cart.class.getName())).getAsyncMap("carts"));
        AsyncMap<Object, Object> all =
                await(shared.allowedClasses(List.of("io.kvorum.recipe.*")).getAsyncMap("carts"));
        Cart plain = new Cart("Ada", List.of(1, Instant.EPOCH, "tea"));
        Cart withCoupon = new Cart("Eve", new Coupon(10));

        await(carts.put("plain", plain));
        await(all.put("coupon", withCoupon));

        assertThat(await(carts.get("plain"))).isEqualTo(plain);
        assertThat(await(all.get("coupon"))).isEqualTo(withCoupon);
        assertThatThrownBy(() -> carts.put("k", withCoupon)).hasMessageContaining("Coupon to allowedClasses");
        assertThatThrownBy(() -> carts.put("k", new Cart("Bob", new Object()))).hasMessageContaining("NotSerializable");
        assertThat(awaitFailure(carts.get("coupon"), IllegalArgumentException.class))
                .hasMessageContaining("Coupon to allowedClasses");
        assertThat(awaitFailure(map("carts").get("plain"), IllegalArgumentException.class))
                .hasMessageContaining("Cart to allowedClasses");
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "**", "", "com.*;*", "!com.shop.Cart", "maxdepth=1"})
    void a_pattern_that_names_no_class_or_package_is_refused(String pattern) {
        assertThatThrownBy(() -> shared.allowedClasses(List.of(pattern))).hasMessageContaining("com.shop.Cart");
    }

    @Test
    void a_short_value_cannot_declare_a_huge_array() {
        byte[] bytes = new JavaSerialization(List.of("com.shop.*")).serialize(new long[0]);
        ByteBuffer.wrap(bytes).putInt(bytes.length - Integer.BYTES, Integer.MAX_VALUE - 8);

        assertThatThrownBy(() -> new JavaSerialization(List.of("com.shop.*")).deserialize(bytes))
                .hasMessageContaining("more array elements");
    }

    @Test
    void deeply_nested_objects_are_refused() {
        Object nested =
                Stream.<Object>iterate("core", List::of).skip(30).findFirst().orElseThrow();

        assertThatThrownBy(() -> new JavaSerialization(List.of("com.shop.*")).serialize(nested))
                .hasMessageContaining("at most 24");
    }

    @Test
    void objects_are_keys_too() {
        AsyncMap<Object, Object> map =
                await(shared.allowedClasses(List.of(Coupon.class.getName())).getAsyncMap("objects"));
        List<Object> keys = List.of(
                JsonObject.of("a", 1, "b", JsonArray.of(JsonObject.of("x", null, "y", 2))),
                JsonArray.of("/", 2),
                Buffer.buffer(new byte[] {-1, 0}),
                new Coupon(5),
                "~json:[]");

        keys.forEach(key -> await(map.put(key, "v")));

        assertThat(await(map.keys())).containsExactlyInAnyOrderElementsOf(keys);
        assertThat(await(map.get(JsonObject.of("b", JsonArray.of(JsonObject.of("y", 2L, "x", null)), "a", 1))))
                .isEqualTo("v");
    }

    @Test
    void an_entry_ends_only_if_its_last_write_had_a_ttl() {
        AsyncMap<Object, Object> map = map("ttl");
        List<Supplier<Future<?>>> writes = List.of(
                () -> map.putIfAbsent("k", 1, 600_000),
                () -> map.put("k", 1, 600_000),
                () -> map.replace("k", 1, 600_000),
                () -> map.replaceIfPresent("k", 1, 1, 600_000));
        for (Supplier<Future<?>> write : writes) {
            await(write.get());
            assertThat(await(NODE.client().get("map:ttl:k")).expires()).isNotNull();
            await(map.replace("k", 1));
            assertThat(await(NODE.client().get("map:ttl:k")).expires()).isNull();
        }
    }

    @Test
    void clear_takes_all_pages_of_a_map_and_nothing_of_another() {
        await(NODE.client()
                .batch(IntStream.range(0, 1001)
                        .mapToObj(i -> BatchRequest.put("map:a:" + i, "v"))
                        .toList()));
        await(map("a:b").put("k", "stays"));
        await(map("a").clear());
        assertThat(await(map("a").size())).isZero();
        assertThat(await(map("a:b").get("k"))).isEqualTo("stays");
    }

    @Test
    void of_all_who_remove_an_entry_at_once_one_gets_it() {
        AsyncMap<Object, Object> map = map("race");
        await(map.put("k", "prize"));
        assertThat(await(Future.all(
                                Stream.generate(() -> map.remove("k")).limit(8).toList()))
                        .list())
                .containsOnlyOnce("prize");
    }

    @Test
    void two_applications_draw_every_number_once() {
        KvSharedData other = KvSharedData.create(NODE.vertx(), KvClient.eventBus(NODE.vertx(), "node1"));
        List<Future<Long>> drawn = IntStream.range(0, 1000)
                .mapToObj(i -> (i % 2 == 0 ? shared : other).getCounter("n").compose(Counter::getAndIncrement))
                .toList();
        assertThat(drawn.stream().map(Futures::await).sorted().toList())
                .isEqualTo(LongStream.range(0, 1000).boxed().toList());
    }

    @Test
    void the_locks_of_vertx_keep_each_other_out() {
        awaitFailure(shared.withLock("l", () -> shared.getLockWithTimeout("l", 0)), LockHeldException.class);
        assertThat(await(shared.lock("l").compose(lock -> lock.unlock().map(lock)))
                        .isHeld())
                .isFalse();
    }

    @Test
    void waiters_of_several_objects_on_one_client_are_served_in_order() {
        List<Integer> served = new CopyOnWriteArrayList<>();
        await(Future.all(IntStream.range(0, 50)
                .mapToObj(i -> KvSharedData.create(NODE.vertx(), NODE.client())
                        .withLock("queue", 60_000, () -> Future.succeededFuture(served.add(i))))
                .toList()));
        assertThat(served).hasSize(50).isSorted();
    }

    @Test
    void with_lock_completes_after_the_release_however_its_block_ends() {
        MemoryKvClient slow = new MemoryKvClient(() -> 1);
        KvSharedData data = KvSharedData.create(NODE.vertx(), slow);
        Confinement loop = Queues.of(NODE.vertx()).confinement();
        List<Supplier<Future<String>>> blocks =
                List.of(() -> Future.succeededFuture("done"), () -> Future.failedFuture("failed"), () -> {
                    throw new IllegalStateException("thrown");
                });
        List<String> outcomes = new ArrayList<>();
        for (Supplier<Future<String>> block : blocks) {
            Promise<Void> releasing = Promise.promise();
            slow.plan(Fault.NONE);
            slow.otherwise(() -> {
                releasing.complete();
                return Fault.ANSWER_LATE;
            });
            Future<String> result = data.withLock("l", block);
            await(releasing.future());
            assertThat(await(loop.run(() -> Future.succeededFuture(result.isComplete()))))
                    .isFalse();
            loop.context().runOnContext(now -> slow.deliver());
            outcomes.add(await(result.otherwise(Throwable::getMessage)));
        }
        assertThat(outcomes).containsExactly("done", "failed", "java.lang.IllegalStateException: thrown");
    }

    @Test
    void with_lock_fails_if_its_lock_was_lost_but_the_failure_of_its_block_comes_first() {
        awaitFailure(shared.withLock("lost", () -> NODE.client().delete("lock:lost")), KvLockLostException.class);
        awaitFailure(
                shared.withLock("lost", () -> NODE.client()
                        .delete("lock:lost")
                        .compose(deleted -> Future.failedFuture(new ArithmeticException()))),
                ArithmeticException.class);
    }

    @Test
    void waiters_that_were_interrupted_or_cancelled_do_not_keep_the_lock() {
        try (KvConnection kv = KvClient.connect(KvClientOptions.of(NODE.address()))) {
            KvSharedData data = KvSharedData.create(kv);
            LockOptions patient =
                    LockOptions.DEFAULT.maxWait(Duration.ofMinutes(1)).atLeast(Duration.ofHours(1));
            KvLock holder = kv.await(data.lock("left"));
            kv.async().stage(data.lock("left", patient)).toCompletableFuture().cancel(true);
            Future<KvLock> abandoned = data.lock("left", patient);
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> kv.await(abandoned)).isInstanceOf(UnknownOutcomeException.class);
            assertThat(Thread.interrupted()).isTrue();
            kv.await(holder.unlock());
            assertThat(kv.await(data.lock("left", patient)).isHeld()).isTrue();
        }
    }

    @Test
    void a_lock_waits_for_a_new_cluster() {
        FakeHttpNode node = FakeHttpNode.start(NODE.vertx());
        node.failWith(FailureCode.VOTERS_UNAVAILABLE);
        Future<KvLock> lock = KvSharedData.create(
                        NODE.vertx(), KvClient.http(NODE.vertx(), KvClientOptions.of(node.endpoint())))
                .lock("new", LockOptions.DEFAULT.maxWait(Duration.ofMinutes(1)));
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> lock.isComplete() || node.requests().size() > 3);
        node.failWith(FailureCode.NEEDS_LWW);
        assertThat(awaitFailure(lock, KvClientException.class).code()).contains(FailureCode.NEEDS_LWW);
    }

    @Test
    void closing_a_connection_waits_for_a_release() {
        try (KvConnection kv = KvClient.connect(KvClientOptions.of(NODE.address()))) {
            kv.await(KvSharedData.create(kv).getLock("closed")).release();
        }
        assertThat(await(NODE.client().get("lock:closed")).found()).isFalse();
    }

    @Test
    void the_queues_outlive_the_verticle_that_used_them_first(Vertx vertx) {
        MemoryKvClient cluster = new MemoryKvClient(() -> 1);
        await(vertx.deployVerticle(context ->
                        KvSharedData.create(vertx, cluster).withLock("l", () -> Future.succeededFuture("first")))
                .compose(vertx::undeploy));
        KvSharedData later = KvSharedData.create(vertx, cluster);
        await(later.lock("l"));
        awaitFailure(later.getLockWithTimeout("l", 20), LockHeldException.class);
    }

    @Test
    void calls_that_nobody_waits_for_take_effect_in_their_order() {
        try (KvConnection kv = KvClient.connect(KvClientOptions.of(NODE.address()))) {
            List<AsyncMap<Object, Object>> maps = Stream.generate(
                            () -> kv.await(KvSharedData.create(kv).getAsyncMap("order")))
                    .limit(2)
                    .toList();
            for (int i = 0; i <= 200; i++) {
                maps.get(i % 2).put("k", i);
            }
            Future<Object> removed = maps.get(1).remove("k");
            maps.get(0).put("gone", 1);
            maps.get(1).clear();
            maps.get(0).put("k", "last");
            assertThat(kv.await(maps.get(1).entries())).isEqualTo(Map.of("k", "last"));
            assertThat(kv.await(removed)).isEqualTo(200);
        }
    }

    @Test
    void a_leader_is_told_on_its_context_and_resigns_when_its_verticle_is_undeployed() {
        List<Boolean> onItsContext = new CopyOnWriteArrayList<>();
        String verticle = await(NODE.vertx()
                .deployVerticle(
                        context -> Future.future(leads -> shared.election("v").campaign(new LeaderListener() {
                            @Override
                            public void elected(long token) {
                                onItsContext.add(context.equals(Vertx.currentContext()));
                                leads.complete();
                            }

                            @Override
                            public void revoked(String reason) {
                                onItsContext.add(context.equals(Vertx.currentContext()));
                            }
                        }))));
        await(NODE.vertx().undeploy(verticle));
        assertThat(onItsContext).containsExactly(true, true);
        assertThat(await(shared.election("v").leader())).isEmpty();
    }

    @Test
    void a_lock_is_renewed_while_its_worker_blocks() {
        Promise<Boolean> onWorker = Promise.promise();
        CompletableFuture<Void> work = new CompletableFuture<>();
        Future<String> deployed = NODE.vertx()
                .deployVerticle(
                        context -> shared.lock("w", LockOptions.DEFAULT.lease(Duration.ofSeconds(3)))
                                .compose(lock -> {
                                    onWorker.complete(Context.isOnWorkerThread());
                                    work.join();
                                    return lock.unlock();
                                }),
                        new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER));
        try {
            assertThat(await(onWorker.future())).isTrue();
            Awaitility.await()
                    .until(() -> await(NODE.client().get("lock:w")).json().getBoolean("renewed"));
        } finally {
            work.complete(null);
        }
        await(deployed);
    }

    @Test
    void a_lock_that_arrives_while_its_connection_closes_is_released_instead_of_delivered() {
        KvClientOptions options = KvClientOptions.of(NODE.address()).timeout(Duration.ofSeconds(30));
        try (KvConnection other = KvClient.connect(options);
                KvConnection kv = KvClient.connect(options)) {
            KvSharedData data = KvSharedData.create(other);
            KvLock holder = other.await(data.lock("closing"));
            LockOptions hourly =
                    LockOptions.DEFAULT.maxWait(Duration.ofMinutes(1)).atLeast(Duration.ofHours(1));
            CompletableFuture<KvLock> waiter =
                    kv.begin(() -> KvSharedData.create(kv).lock("closing", hourly));
            CompletableFuture<Void> closed = CompletableFuture.runAsync(kv::close);
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> kv.begin(Future::succeededFuture)
                    .isCompletedExceptionally());
            other.await(holder.unlock());
            closed.join();

            assertThatThrownBy(waiter::join).hasCauseInstanceOf(IllegalStateException.class);
            assertThat(other.await(data.lock("closing")).isHeld()).isTrue();
        }
    }
}
