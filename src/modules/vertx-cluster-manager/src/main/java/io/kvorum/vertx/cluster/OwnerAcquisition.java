package io.kvorum.vertx.cluster;

import io.kvorum.recipe.LockHeldException;
import io.kvorum.recipe.Stopwatch;
import io.vertx.core.Future;
import java.util.Objects;
import java.util.concurrent.TimeoutException;

/** Takes a lock: first its owner key, and then its lock key. See {@code internals/cluster-manager.md#locks}. */
final class OwnerAcquisition {
    private final String name;
    private final LockKeys keys;
    private final LockTerms terms;
    private final MembershipProtocol membership;
    private final Publisher publisher;
    private final LoopTimers scheduler;
    private boolean hasTried;

    /** @param name for messages */
    OwnerAcquisition(
            String name,
            LockKeys keys,
            LockTerms terms,
            MembershipProtocol membership,
            Publisher publisher,
            LoopTimers scheduler) {
        this.name = name;
        this.keys = keys;
        this.terms = terms;
        this.membership = membership;
        this.publisher = publisher;
        this.scheduler = scheduler;
    }

    /** Tries once. Fails with {@link LockHeldException} if somebody else has the lock. */
    Future<HeldLock> attempt() {
        // Most locks are free, so the first attempt saves the reads. In an outage, it would only leave writes in doubt.
        boolean readsFirst = hasTried || membership.isStoreFailing();
        hasTried = true;
        return (publisher.lease().isValid() ? Future.<Void>succeededFuture() : publisher.publish())
                .compose(alive -> readsFirst
                        ? readAndTake()
                        : take(SharedStore.Read.ABSENT, SharedStore.Read.ABSENT)
                                .recover(cause -> cause instanceof LockHeldException
                                        ? readAndTake()
                                        : Future.failedFuture(cause)));
    }

    /** Removes what the failed attempts have written. */
    Future<Void> abandon() {
        return keys.free(LockTerms.NOT_KEPT);
    }

    /** A holder writes an explicit lease to the owner key first, so that key must be read last. */
    private Future<HeldLock> readAndTake() {
        return keys.readLock().compose(lock -> keys.readOwner().compose(owner -> decide(lock, owner)));
    }

    private Future<HeldLock> decide(SharedStore.Read lock, SharedStore.Read ownerRead) {
        if (!keys.isAnothers(ownerRead)) {
            return keys.isAnothers(lock) ? heldBy(holder(lock)) : take(lock, ownerRead);
        }
        LockOwner owner = LockOwner.fromJson(ownerRead.value());
        if (!keys.isAnothers(lock)) {
            return hasLapsed(owner)
                    .compose(isFree -> isFree ? take(lock, ownerRead) : heldBy("the member " + owner.member()));
        }
        return mayEvict(lock, owner)
                .compose(may -> may ? keys.evict(lock) : Future.succeededFuture(false))
                .compose(isEvicted -> isEvicted ? take(SharedStore.Read.ABSENT, ownerRead) : heldBy(holder(lock)));
    }

    /** Whether an owner whose lock key is gone has lost its right to write it again. */
    private Future<Boolean> hasLapsed(LockOwner owner) {
        boolean isOverdue =
                owner.hasExplicitLease() && membership.hasMissedHeartbeats(owner.member(), LockTerms.MARGIN_MILLIS);
        // This member runs one acquisition of a lock at a time, so another of its own has ended.
        return isOverdue || owner.member().equals(membership.id())
                ? Future.succeededFuture(true)
                : membership.isRemoved(owner.member());
    }

    private Future<Boolean> mayEvict(SharedStore.Read lock, LockOwner owner) {
        if (owner.hasExplicitLease() || !owner.id().equals(lock.value().getValue("id"))) {
            return Future.succeededFuture(false);
        }
        return membership
                .isRemoved(owner.member())
                .compose(isRemoved -> isRemoved
                        ? membership.isSilent(owner.member(), owner.silenceMillis())
                        : Future.succeededFuture(false));
    }

    private Future<HeldLock> take(SharedStore.Read lock, SharedStore.Read owner) {
        return keys.own(owner, terms).compose(isOwner -> isOwner ? write(lock) : heldBy("another member"));
    }

    private Future<HeldLock> write(SharedStore.Read lock) {
        Stopwatch sent = scheduler.startStopwatch();
        return keys.writeLock(lock.etag(), terms, false).compose(written -> {
            if (written == null) {
                return heldBy("another client");
            }
            HeldLock held = new HeldLock(name, keys, terms, publisher.lease(), scheduler, written, sent);
            return held.start()
                    ? Future.succeededFuture(held)
                    : Future.failedFuture(new TimeoutException("Could not acquire the lock " + ManagerJson.text(name)
                            + ": its lease ended before Kvorum answered. Check `kvorum cluster status`"));
        });
    }

    private static String holder(SharedStore.Read lock) {
        return Objects.toString(
                lock.value().getValue("holder"), "a value that is not a lock. Delete its key or use another name");
    }

    private Future<HeldLock> heldBy(String holder) {
        return Future.failedFuture(new LockHeldException(name, holder));
    }
}
