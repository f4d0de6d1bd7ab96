package io.kvorum.replication.paxos;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.paxos.Acceptor;
import io.kvorum.request.Waits;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Needed;
import io.kvorum.version.ReservedKeys;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;

/**
 * The change that one write without an id makes, or one batch of such adds. Without a receipt, a retry recognizes the
 * write by its dot. Writes lack an id only on a key's sole replica, while some member is too old for ids, or after
 * their ids were refused. Pure.
 *
 * <p>Some writes are made from the value that a round finds: a sum, a take, a new or a kept expiry. If a retry finds another value, the
 * write is outdated. That round writes what it found, after which the write can never take effect, and the request may begin anew.
 */
final class WriteWithoutId implements Change {
    /** Null for adds. */
    private final WriteRequest request;

    private final ArithmeticBatch adds;
    /** For adds, null until it is known which of them writes last. */
    private Dot dot;
    /** If the write was sent as a plain one first, until when its copies may still arrive; else 0. */
    private final long sentUntilMillis;
    /** The sibling to write. It is made only once, because a dot names one value with one expiry. */
    private Sibling own;
    /** The value that stood when {@link #own} was made; null for none. */
    private Sibling base;

    private WriteWithoutId(WriteRequest request, ArithmeticBatch adds, Dot dot, Sibling sent) {
        this.request = request;
        this.adds = adds;
        this.dot = dot;
        this.own = sent;
        this.sentUntilMillis = sent == null ? 0 : Needed.until(sent.expiresMillis(), sent.timestamp());
    }

    /** The change of a write that no replica has seen yet. */
    static WriteWithoutId of(WriteRequest request, Dot fresh) {
        return new WriteWithoutId(request, null, fresh, null);
    }

    /** The change of adds that no replica has seen yet. */
    static WriteWithoutId ofAdds(ArithmeticBatch adds) {
        return new WriteWithoutId(null, adds, null, null);
    }

    /** The change of a plain write that some replicas hold, and that others refused because the key is reserved. */
    static WriteWithoutId ofSent(WriteRequest request, Sibling sent) {
        return new WriteWithoutId(request, null, sent.dot(), sent);
    }

    @Override
    public boolean changes(Sibling last, long nowMillis) {
        Sibling value = Effects.valueOf(last);
        if (isMadeFromBase()) {
            return isBase(value);
        }
        return adds != null ? adds.changes(value, nowMillis) : request.wouldModify(value);
    }

    private boolean isMadeFromBase() {
        return own != null && (adds != null || request.dependsOnValue());
    }

    private boolean isBase(Sibling value) {
        return value == null ? base == null : (base != null && value.dot().equals(base.dot()));
    }

    /** Whether the request has to begin anew, now that a majority holds this state. Its write has not taken effect, and never will. */
    boolean isOutdatedIn(Versioned chosen) {
        return isMadeFromBase() && !standsIn(chosen);
    }

    /** What the client is shown of a state in which its write stands: a take shows the value that it deleted. */
    Versioned shown(Versioned chosen) {
        return request.isTake() ? chosen.afterRound(chosen.maxTimestamp(), base) : chosen;
    }

    @Override
    public void waitFor(Waits.Cause cause) {
        if (adds != null) {
            adds.waitFor(cause);
        } else {
            request.waits().waitFor(cause);
        }
    }

    @Override
    public boolean mayBeWritten() {
        return own != null;
    }

    @Override
    public boolean standsIn(Versioned state) {
        return state.last() != null && state.last().dot().equals(dot);
    }

    /** Throws OUTCOME_UNKNOWN if an earlier round may have been chosen, and has been overwritten since. */
    @Override
    public Versioned next(Versioned found, HybridTimestamp ballot, long nowMillis, long floorMillis) {
        Sibling last = found.shownAt(nowMillis).last();
        if (standsIn(found)) {
            return found.afterRound(ballot, last);
        }
        if (mayBeWritten() && found.context().covers(dot)) {
            throw crossed();
        }
        if (mayBeWritten() && Acceptor.isBelowFloor(own.timestamp(), floorMillis)) {
            throw crossed();
        }
        if (changes(last, nowMillis)) {
            requireWanted();
            return found.afterRound(ballot, own(last, ballot, nowMillis));
        }
        return Change.keeping(found, last, ballot);
    }

    @Override
    public long plainUntilMillis(Versioned found) {
        return Math.max(sentUntilMillis, ReservedKeys.plainUntilMillis(found));
    }

    /** The state that a write without a condition would have made in this round, had a later write not replaced it at once. */
    Versioned replacedAt(HybridTimestamp ballot, long nowMillis) {
        return Versioned.empty().afterRound(ballot, own(null, ballot, nowMillis));
    }

    private Sibling own(Sibling last, HybridTimestamp ballot, long nowMillis) {
        if (own == null) {
            base = Effects.valueOf(last);
            own = adds != null
                    ? adds.propose(base, ballot, nowMillis)
                    : Effects.written(request, base, dot, ballot, nowMillis);
            dot = own.dot();
        }
        return own;
    }

    /** Each round gives the write a later timestamp, with which it could undo what its caller has written since. */
    private void requireWanted() {
        if (request == null) {
            return;
        }
        request.abandonment().reason().ifPresent(reason -> {
            if (mayBeWritten()) {
                throw new KvorumException(
                        FailureCode.OUTCOME_UNKNOWN, reason + ". The write may or may not have been applied");
            }
            request.abandonment().throwIfAbandoned();
        });
    }

    private static KvorumException crossed() {
        return new KvorumException(
                FailureCode.OUTCOME_UNKNOWN,
                "This write overlapped with another write to the same key, and may or may not have been applied. Read the key"
                        + " with r=linearizable before you retry");
    }
}
