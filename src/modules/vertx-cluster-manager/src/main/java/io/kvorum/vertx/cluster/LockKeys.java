package io.kvorum.vertx.cluster;

import io.kvorum.recipe.LockOptions;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Objects;

/** The two keys of a lock, as one acquisition writes them. Both carry its id, so a read tells whether an unanswered write was applied. */
final class LockKeys {
    private static final long FIRST_RECHECK_MILLIS = 500;
    private static final long LAST_RECHECK_MILLIS = SharedStore.TTL.toMillis();
    private static final long OWNER_RENEWAL_MILLIS = Duration.ofDays(1).toMillis();

    private final SharedStore store;
    private final LoopTimers scheduler;
    private final LockOwner owner;
    private final Key lockKey;
    private final Key ownerKey;
    private LockTerms ownerTerms;
    private long ownerWrittenMillis;
    private long keptUntilMillis = LockTerms.NOT_KEPT;

    LockKeys(SharedStore store, LoopTimers scheduler, String name, LockOwner owner) {
        this.store = store;
        this.scheduler = scheduler;
        this.owner = owner;
        this.lockKey = new Key(SharedStore.LOCK_PREFIX + name);
        this.ownerKey = new Key(LockOwner.key(name));
    }

    Future<SharedStore.Read> readLock() {
        return store.getLinearizable(lockKey.name);
    }

    Future<SharedStore.Read> readOwner() {
        return store.getLinearizable(ownerKey.name);
    }

    boolean isOurs(SharedStore.Read read) {
        return read.value() != null && owner.id().equals(read.value().getValue("id"));
    }

    boolean isAnothers(SharedStore.Read read) {
        return read.value() != null && !isOurs(read);
    }

    /** Yields null if the key no longer has the ETag. */
    Future<SharedStore.Written> writeLock(String etag, LockTerms terms, boolean isRenewal) {
        return lockKey.write(etag, lockValue(isRenewal), terms.ttl(scheduler.monotonicMillis()));
    }

    private JsonObject lockValue(boolean isRenewal) {
        return JsonObject.of("holder", LockOptions.DEFAULT.holder(), "id", owner.id(), "renewed", isRenewal);
    }

    /** Deletes a dead holder's key. Yields false if it has changed. */
    Future<Boolean> evict(SharedStore.Read lock) {
        return store.compareAndDelete(lockKey.name, lock.etag());
    }

    /** Makes this acquisition the owner. Yields false if the owner has changed since the read. */
    Future<Boolean> own(SharedStore.Read read, LockTerms terms) {
        long now = scheduler.monotonicMillis();
        if (isOurs(read) && terms.equals(ownerTerms) && now - ownerWrittenMillis < OWNER_RENEWAL_MILLIS) {
            return Future.succeededFuture(true);
        }
        LockOwner value = terms.isExplicit() ? new LockOwner(owner.member(), owner.id(), 0) : owner;
        return ownerKey.write(read.etag(), value.toJson(), LockOwner.TTL.plus(terms.ttl(now)))
                .map(written -> {
                    ownerTerms = written == null ? null : terms;
                    ownerWrittenMillis = now;
                    return written != null;
                });
    }

    /** Gives up both keys, that of the lock not before the given time. Yields the first attempt's result, and goes on after a failure. */
    Future<Void> free(long notBeforeMillis) {
        keptUntilMillis = notBeforeMillis;
        return Future.join(lockKey.free(FIRST_RECHECK_MILLIS), disown()).mapEmpty();
    }

    /** Like {@link #free}, but lets the lock's key expire. */
    Future<Void> disown() {
        return ownerKey.free(FIRST_RECHECK_MILLIS);
    }

    private final class Key {
        private final String name;

        /** Of the last acknowledged write; null if there is none, or it has been deleted. */
        private String etag;

        /** Whether a write got no answer. It may be applied even after a read has found nothing. */
        private boolean isInDoubt;

        Key(String name) {
            this.name = name;
        }

        Future<SharedStore.Written> write(String expected, JsonObject value, Duration ttl) {
            return store.compareAndSet(name, expected, value, ttl).andThen(write -> {
                isInDoubt |= write.failed() && store.isTransient(write.cause());
                etag = write.result() == null ? etag : write.result().etag();
            });
        }

        Future<Void> free(long recheckMillis) {
            if (etag == null && !isInDoubt) {
                return Future.succeededFuture();
            }
            return (etag == null ? readAndRemove() : remove(etag)).andThen(removal -> {
                if (removal.failed()) {
                    scheduler.after(2 * FIRST_RECHECK_MILLIS).onSuccess(due -> free(FIRST_RECHECK_MILLIS));
                } else if (isInDoubt && recheckMillis < LAST_RECHECK_MILLIS) {
                    scheduler.after(recheckMillis).onSuccess(due -> free(2 * recheckMillis));
                }
            });
        }

        private Future<Void> readAndRemove() {
            return store.getLinearizable(name)
                    .compose(read -> isOurs(read) ? remove(read.etag()) : Future.succeededFuture());
        }

        private Future<Void> remove(String expected) {
            long now = scheduler.monotonicMillis();
            Future<Boolean> removal = equals(lockKey) && keptUntilMillis > now
                    ? write(expected, lockValue(true).put("released", true), Duration.ofMillis(keptUntilMillis - now))
                            .map(Objects::nonNull)
                    : store.compareAndDelete(name, expected)
                            .andThen(deleted -> etag = Boolean.TRUE.equals(deleted.result()) ? null : etag);
            return removal.compose(isDone -> isDone ? Future.succeededFuture() : readAndRemove());
        }
    }
}
