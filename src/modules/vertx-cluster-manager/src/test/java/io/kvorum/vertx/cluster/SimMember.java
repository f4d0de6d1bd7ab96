package io.kvorum.vertx.cluster;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import io.vertx.core.spi.cluster.RegistrationUpdateEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** A process with a real {@link EventBusMember} in it. It can die, pause, and be cut off from the store. */
final class SimMember implements SharedStore, LoopTimers, RegistrationListener {
    static final long MEMBER_TIMEOUT = 10_000;
    static final long CALL_TIMEOUT = 5_000;
    static final long JOIN_TIMEOUT = 300_000;

    final String id;
    final EventBusMember member;
    final Locks locks;
    final Future<Void> joined;
    final List<MemberList.Change> events = new ArrayList<>();
    /** Its own subscriptions, with their addresses. */
    final Map<RegistrationInfo, String> own = new LinkedHashMap<>();
    /** What its event bus has been told, without the addresses that have no consumer. */
    final Map<String, Set<RegistrationInfo>> routes = new HashMap<>();

    boolean isCutOff;
    boolean isDead;
    boolean hasFounded;
    long extraLatency;
    long wallLeap;

    /** If positive, conditional writes time out, and are applied this long after they were sent. */
    long writeDelay;

    private final SimWorld world;
    private final long clockOrigin;
    private final double clockSpeed;
    private long pausedUntil;
    private long seq;

    SimMember(SimWorld world, String id, long memberTimeout, LockTerms terms) {
        this.world = world;
        this.id = id;
        this.clockOrigin = world.random.nextInt();
        this.clockSpeed = world.random.nextDouble(0.99, 1.01);
        Network network = eventBus -> after(1).map(now -> world.listens.test(eventBus));
        this.member = new EventBusMember(id, memberTimeout, this, this, network, this, events::add);
        this.locks = new Locks(member, this, this, "sim", terms);
        this.joined = member.membership().join(JOIN_TIMEOUT, () -> {
            hasFounded = true;
            return after(1);
        });
    }

    void pause(long millis) {
        pausedUntil = Math.max(pausedUntil, world.now() + millis);
    }

    boolean isRunning() {
        return !isDead && pausedUntil <= world.now();
    }

    List<String> members() {
        return member.membership().members();
    }

    Future<Void> subscribe(String address) {
        RegistrationInfo registration = new RegistrationInfo(id, seq++, false);
        own.put(registration, address);
        return member.subscribe(address, registration);
    }

    Future<Void> unsubscribeOldest() {
        RegistrationInfo oldest = own.keySet().iterator().next();
        return member.unsubscribe(own.remove(oldest), oldest);
    }

    private void run(long millis, Runnable work) {
        world.after(millis, () -> {
            if (isRunning()) {
                work.run();
            } else if (!isDead) {
                run(pausedUntil - world.now(), work);
            }
        });
    }

    private long latency() {
        return 1 + world.random.nextInt(4) + extraLatency;
    }

    /** A call that fails may have been applied all the same. */
    private <T> Future<T> call(String key, Supplier<T> operation) {
        Promise<T> result = Promise.promise();
        world.after(latency(), () -> {
            if (!isCutOff && !world.unavailable.test(key)) {
                T answer = operation.get();
                run(latency(), () -> result.complete(answer));
                return;
            }
            if (!isCutOff && isLate()) {
                T unused = operation.get();
            }
            run(
                    world.random.nextBoolean() ? CALL_TIMEOUT : 1_000,
                    () -> result.fail(new TimeoutException("no answer")));
        });
        return result.future();
    }

    private boolean isLate() {
        return world.random.nextInt(20) == 0;
    }

    private <T> Future<T> refusal() {
        return after(latency()).compose(answered -> Future.failedFuture("the store is full"));
    }

    private Future<Void> write(String key, String json) {
        if (world.refuses(key, json)) {
            return refusal();
        }
        return call(key, () -> {
            world.write(key, json, SharedStore.TTL);
            return null;
        });
    }

    @Override
    public Future<Read> get(String key) {
        return call(key, () -> world.read(key));
    }

    @Override
    public Future<Read> getLinearizable(String key) {
        return get(key);
    }

    @Override
    public Future<Void> put(String key, JsonObject value) {
        return write(key, value.encode());
    }

    @Override
    public Future<Void> delete(String key) {
        return write(key, null);
    }

    @Override
    public Future<Written> compareAndSet(String key, String etag, JsonObject value, Duration ttl) {
        String json = value == null ? null : value.encode();
        if (world.refuses(key, json)) {
            return refusal();
        }
        if (writeDelay > 0 && !key.equals(MemberList.KEY)) {
            world.after(writeDelay, () -> world.compareAndSet(key, etag, json, ttl));
            return after(CALL_TIMEOUT).compose(due -> Future.failedFuture(new TimeoutException("no answer")));
        }
        return call(key, () -> world.compareAndSet(key, etag, json, ttl));
    }

    @Override
    public Future<Boolean> compareAndDelete(String key, String etag) {
        return compareAndSet(key, etag, null, null).map(Objects::nonNull);
    }

    @Override
    public boolean isTransient(Throwable failure) {
        return failure instanceof TimeoutException;
    }

    @Override
    public long monotonicMillis() {
        return clockOrigin + (long) (world.now() * clockSpeed);
    }

    @Override
    public Runnable watch(String prefix, BiConsumer<String, JsonObject> listener) {
        return world.watch((key, json) -> {
            if (key.startsWith(prefix) && !isCutOff && !isDead) {
                run(latency(), () -> listener.accept(key, json == null ? null : new JsonObject(json)));
            }
        });
    }

    @Override
    public boolean isPermanent(Throwable failure) {
        return false;
    }

    @Override
    public Future<Void> after(long millis) {
        Promise<Void> due = Promise.promise();
        run(millis, due::complete);
        return due.future();
    }

    @Override
    public long wallMillis() {
        return world.now() + wallLeap;
    }

    @Override
    public void registrationsUpdated(RegistrationUpdateEvent event) {
        if (event.registrations().isEmpty()) {
            routes.remove(event.address());
        } else {
            routes.put(event.address(), Set.copyOf(event.registrations()));
        }
    }
}
