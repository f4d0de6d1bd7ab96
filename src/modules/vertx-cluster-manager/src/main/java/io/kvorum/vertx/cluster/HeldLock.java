package io.kvorum.vertx.cluster;

import io.kvorum.recipe.LockHandle;
import io.kvorum.recipe.LockHeldException;
import io.kvorum.recipe.LockOptions;
import io.kvorum.recipe.Stopwatch;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a lock until it is released or lost. The end of its lease is a loss only once the application has been told. An application
 * that never asks goes on working, so the lock must go on excluding the other members.
 */
final class HeldLock implements LockHandle {
    private static final Logger LOG = LoggerFactory.getLogger(HeldLock.class);

    /** At most the time by which the {@link HeartbeatLease} ends early, so that {@link #lost} precedes a takeover. */
    private static final long CHECK_MILLIS = 250;

    private static final long RETRY_MILLIS = 500;

    /** Lets the application stop its work before a lost lock is released. */
    private static final long GRACE_MILLIS = 1_000;

    private final String name;
    private final LockKeys keys;
    private final HeartbeatLease heartbeats;
    private final LoopTimers scheduler;
    private final long token;
    private final Coalescer renewals = new Coalescer(this::renew);
    private final Promise<String> lost = Promise.promise();
    private final Promise<Void> ended = Promise.promise();
    private Future<Void> renewal = Future.succeededFuture();
    private LockTerms terms;
    private String etag;

    /** The {@link #age} at which the next renewal is due. */
    private long renewalDueMillis;

    private boolean isWatched;
    private volatile boolean isOver;

    // Guarded by this, because any thread may call isHeld().
    private long writtenMillis;
    private Stopwatch age;
    private long leaseMillis;
    private boolean needsHeartbeats;
    private boolean hasExpired;
    private boolean hasDenied;

    HeldLock(
            String name,
            LockKeys keys,
            LockTerms terms,
            HeartbeatLease heartbeats,
            LoopTimers scheduler,
            SharedStore.Written taken,
            Stopwatch sent) {
        this.name = name;
        this.keys = keys;
        this.terms = terms;
        this.heartbeats = heartbeats;
        this.scheduler = scheduler;
        this.token = taken.timestamp();
        acknowledged(taken, terms, sent);
    }

    /** Starts the renewals, or returns false if the lease is over already. */
    boolean start() {
        if (!isCertain()) {
            return false;
        }
        check();
        return true;
    }

    @Override
    public long token() {
        return token;
    }

    @Override
    public synchronized boolean isHeld() {
        hasDenied |= !isCertain();
        return !hasDenied && !isOver;
    }

    /** Whether nobody else can have the lock now, or can have had it since it was acquired. */
    private synchronized boolean isCertain() {
        return !hasExpired
                && age.elapsedMillis() < leaseMillis
                && (!needsHeartbeats || heartbeats.isValidSince(writtenMillis));
    }

    @Override
    public Future<String> lost() {
        isWatched = true;
        return lost.future();
    }

    boolean isOver() {
        return isOver;
    }

    /** Succeeds after the first attempt to free the keys. */
    Future<Void> ended() {
        return ended.future();
    }

    private synchronized boolean mustReportLoss() {
        return isWatched ? !isHeld() : hasDenied;
    }

    private void check() {
        if (mustReportLoss()) {
            lose("The lease was not renewed in time");
        }
        if (isOver) {
            return;
        }
        boolean followsGap = heartbeats.isValid() && !heartbeats.isValidSince(writtenMillis);
        boolean isUrgent = followsGap && renewal.succeeded();
        if (renewal.isComplete() && (isUrgent || age.elapsedMillis() >= renewalDueMillis)) {
            renewal = renewals.run();
        }
        scheduler.after(Math.min(CHECK_MILLIS, terms.leaseMillis() / 10)).onSuccess(due -> check());
    }

    private Future<Void> renew() {
        LockTerms sent = terms;
        return keys.readOwner()
                .compose(owner -> {
                    if (keys.isAnothers(owner)) {
                        lose("This member was taken for dead, and another has acquired the lock");
                    }
                    return isOver ? Future.succeededFuture(true) : keys.own(owner, sent);
                })
                .compose(isOwner -> isOwner ? write(etag, sent) : renew())
                .onFailure(cause ->
                        renewalDueMillis = age.elapsedMillis() + Math.min(RETRY_MILLIS, sent.leaseMillis() / 10));
    }

    private Future<Void> write(String expected, LockTerms sent) {
        if (isOver) {
            return Future.succeededFuture();
        }
        Stopwatch sinceSent = scheduler.startStopwatch();
        return keys.writeLock(expected, sent, true).compose(written -> {
            if (written == null) {
                return keys.readLock().compose(read -> changed(read, sent));
            }
            acknowledged(written, sent, sinceSent);
            return Future.succeededFuture();
        });
    }

    private synchronized void acknowledged(SharedStore.Written written, LockTerms sent, Stopwatch sinceSent) {
        // An extension may have shortened the lease meanwhile.
        leaseMillis = written.etag() == null ? 0 : Math.min(sent.leaseMillis(), terms.leaseMillis());
        etag = written.etag();
        hasExpired |= etag == null;
        writtenMillis = TimeUnit.NANOSECONDS.toMillis(sinceSent.startNanos());
        age = sinceSent;
        needsHeartbeats = !sent.isExplicit();
        // If the heartbeats outlast a long pause, the key's lease must too, so it is kept fresher.
        boolean limitsPause = needsHeartbeats && heartbeats.silenceMillis() >= leaseMillis;
        renewalDueMillis = leaseMillis / (limitsPause ? 5 : 3);
    }

    private Future<Void> changed(SharedStore.Read read, LockTerms sent) {
        // Only a renewal proves that the key was ours throughout. A late attempt to acquire may follow another holder.
        if (keys.isOurs(read) && read.value().getBoolean("renewed")) {
            return write(read.etag(), sent);
        }
        if (age.elapsedMillis() < leaseMillis) {
            lose(read.value() == null ? "The lock's key no longer exists" : "The lock is now held by another owner");
        }
        expired();
        return keys.isAnothers(read) && !isOver
                ? Future.failedFuture(new LockHeldException(name, "another client"))
                : write(read.etag(), sent);
    }

    private synchronized void expired() {
        if (!hasExpired && !isOver) {
            LOG.warn(
                    "The key of the lock {} has expired. This member keeps the lock, but a client outside the Vert.x"
                            + " cluster may have acquired it too",
                    ManagerJson.text(name));
        }
        hasExpired = true;
    }

    @Override
    public Future<Boolean> extend(Duration length, Duration atLeast) {
        LockOptions checked = LockOptions.DEFAULT.lease(length).atLeast(atLeast);
        if (!isHeld()) {
            return Future.succeededFuture(false);
        }
        long now = scheduler.monotonicMillis();
        terms = new LockTerms(checked.lease().toMillis(), true, now + atLeast.toMillis());
        synchronized (this) {
            // A write that shortens the lease may be applied without an answer.
            leaseMillis = Math.min(leaseMillis, age.elapsedMillis() + terms.leaseMillis());
        }
        renewal = renewals.run();
        return renewal.compose(
                renewed -> Future.succeededFuture(isHeld()),
                cause -> isHeld() ? Future.failedFuture(cause) : Future.succeededFuture(false));
    }

    private void lose(String reason) {
        if (isOver) {
            return;
        }
        isOver = true;
        LOG.warn("The lock {} was lost. {}", ManagerJson.text(name), reason);
        // An explicit lease promises its holder the whole margin.
        scheduler
                .after(GRACE_MILLIS)
                .onSuccess(due -> end(terms.isExplicit() ? keys::disown : () -> keys.free(LockTerms.NOT_KEPT)));
        lost.complete(reason);
    }

    @Override
    public Future<Void> release() {
        return end(() -> keys.free(terms.keptUntilMillis()));
    }

    @Override
    public Future<Void> releaseNow() {
        terms = new LockTerms(terms.leaseMillis(), terms.isExplicit(), LockTerms.NOT_KEPT);
        return release();
    }

    /** Waits for a renewal under way, which could otherwise write a key again. */
    private Future<Void> end(Supplier<Future<Void>> freeing) {
        isOver = true;
        return renewal.transform(renewed -> freeing.get()).andThen(freed -> ended.tryComplete());
    }
}
