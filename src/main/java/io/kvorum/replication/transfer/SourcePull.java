package io.kvorum.replication.transfer;

import io.kvorum.cluster.Member;
import io.kvorum.failure.Invariant;
import io.kvorum.ring.KeyRanges;
import io.vertx.core.Future;
import java.util.function.Function;
import java.util.function.IntConsumer;

/**
 * The progress of a {@link TransferRun}'s pull from one source. The run forgets the pull once the source has delivered
 * everything, or has been given up.
 */
final class SourcePull {
    enum State {
        /** The source has left, and is asked only if the members cannot stand in for it. */
        DEFERRED,
        /** The source has yet to deliver all that it has. */
        AWAITED,
        /** The source has delivered all that it had, but is itself still receiving. It is asked again until it has finished. */
        SOURCE_RECEIVING
    }

    private final Member lastKnown;
    private State state = State.AWAITED;

    /** Where the next page begins; null before the first page and after the last. */
    private String cursor;

    /** The records in the pages since the pull last started over. */
    private long records;

    /** The failures that count towards the backoff, and towards giving up on the source. */
    private int failures;

    /** Whether any page has arrived. */
    private boolean hasBegun;

    /** How often a first page has arrived again, because the pull started over. */
    private int restarts;

    /** The attempts to follow an offer so far. */
    private int offers;

    /** The last offer whose readable records have all arrived; null if there is none. */
    private TransferOffer fulfilled;

    /** The keys that the source could not read under {@link #fulfilled}. */
    private KeyRanges unreadable = KeyRanges.NONE;

    /** Whether bad blocks left the source's latest delivery incomplete. */
    private boolean isDamaged;

    SourcePull(Member lastKnown) {
        this.lastKnown = lastKnown;
    }

    /** The source, at the address that it had when the run began. */
    Member lastKnown() {
        return lastKnown;
    }

    String node() {
        return lastKnown.id();
    }

    boolean is(State expected) {
        return state == expected;
    }

    void defer() {
        Invariant.check(is(State.AWAITED), "a source that has not delivered yet", state);
        state = State.DEFERRED;
    }

    void resume() {
        Invariant.check(is(State.DEFERRED), "a deferred source", state);
        state = State.AWAITED;
    }

    void foundSourceReceiving() {
        Invariant.check(!is(State.DEFERRED), "a source that was asked", state);
        state = State.SOURCE_RECEIVING;
    }

    String cursor() {
        return cursor;
    }

    long records() {
        return records;
    }

    int failures() {
        return failures;
    }

    void merged(TransferPage page) {
        records += page.records().size();
        restarts += hasBegun && cursor == null ? 1 : 0;
        hasBegun = true;
        cursor = page.cursor();
        if (cursor != null) {
            // A page forgives the failures that cost no progress, or a long pull would give up on a source that
            // responds.
            // Restarts still count, or a source that always fails midway would be asked for ever.
            failures = restarts;
        } else {
            isDamaged = !page.unreadable().isEmpty();
        }
    }

    boolean isDamaged() {
        return isDamaged;
    }

    void failed() {
        failures++;
    }

    void startOver() {
        cursor = null;
        records = 0;
    }

    /** The part of the wanted ranges that the source has yet to deliver under this offer. */
    KeyRanges outstanding(TransferOffer offer, KeyRanges wanted) {
        return fulfilled != null && fulfilled.isContinuedBy(offer) ? unreadable : wanted;
    }

    /**
     * Fetches what this node lacks of the offered records, and yields an empty last page.
     *
     * @param attempt runs the attempt, given a listener for the number of records in each batch
     */
    Future<TransferPage> follow(TransferOffer offer, Function<IntConsumer, Future<TransferPage>> attempt) {
        int earlierAttempts = offers++;
        return attempt.apply(count -> failures = count > 0 ? earlierAttempts : failures)
                .onSuccess(last -> {
                    fulfilled = offer;
                    unreadable = last.unreadable();
                });
    }
}
