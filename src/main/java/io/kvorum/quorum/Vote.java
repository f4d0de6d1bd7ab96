package io.kvorum.quorum;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;

/**
 * A replica's answer to a {@link Step}.
 *
 * @param held what it held before a look or a promise; null when that is nothing, and in all other answers
 * @param clockMillis its wall clock when it says yes
 * @param floorMillis its promise floor when it promises; 0 without one, and in all other answers
 * @param later the latest timestamp that it knows of the key, when the round is too old for that; else null
 * @param failure why it could not vote; else null
 */
public record Vote(Record held, long clockMillis, long floorMillis, HybridTimestamp later, KvorumException failure) {
    public static Vote yes(Record heldOrNull, long clockMillis) {
        return promised(heldOrNull, clockMillis, 0);
    }

    public static Vote promised(Record heldOrNull, long clockMillis, long floorMillis) {
        return new Vote(heldOrNull, clockMillis, floorMillis, null, null);
    }

    public static Vote overtakenBy(HybridTimestamp later) {
        return new Vote(null, 0, 0, later, null);
    }

    /** A failure without a code may have left anything behind. */
    public static Vote failed(Throwable failure) {
        return new Vote(
                null,
                0,
                0,
                null,
                failure instanceof KvorumException known
                        ? known
                        : new KvorumException(FailureCode.OUTCOME_UNKNOWN, String.valueOf(failure)));
    }

    public boolean isYes() {
        return later == null && failure == null;
    }
}
