package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.AnswerJson;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.RequestFields;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Expiry;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import java.util.Map;
import java.util.Objects;

/**
 * The rules of a put with {@code absentSince}, with which a restore fills a cluster that applications are using. Pure.
 *
 * <p>A Paxos round would protect the applications' writes too, but would reserve every key. Instead, a quorum read finds the writes that
 * came first, and the put is backdated so that it loses to those in progress. It is backdated only as far as an expiry change, because
 * purges take an old timestamp to mean that a write has long been everywhere.
 */
final class AbsentSince {
    private AbsentSince() {}

    /** @throws KvorumException PRECONDITION_FAILED if the key has a value, or was deleted after the put's time */
    static void require(WriteRequest put, ReadAnswer current) {
        long sinceMillis = since(put).millis();
        for (Sibling sibling : current.versioned().siblings()) {
            if (sibling.isTombstone()) {
                // A round that finds nothing leaves a tombstone too, although nobody has deleted the key.
                if (current.versioned().wasWritten() && sibling.timestamp().millis() > sinceMillis) {
                    throw new KvorumException(
                            FailureCode.PRECONDITION_FAILED,
                            "The condition failed: the key was deleted after " + sinceMillis + ". Nothing was written",
                            Map.of("context", current.contextOrNull()));
                }
            } else if (!mayBeEarlierAttempt(put, sibling)) {
                throw AnswerJson.conditionFailed(current);
            }
        }
    }

    /** The value of an earlier attempt may be on a single replica, so the put must write it again. */
    private static boolean mayBeEarlierAttempt(WriteRequest put, Sibling value) {
        return value.timestamp().compareTo(since(put)) > 0
                && value.value().equals(put.value())
                && Expiry.of(value).equals(Objects.requireNonNullElse(put.expiry(), Expiry.NEVER));
    }

    /**
     * Gives the put a context that covers the state, and whose timestamp the put takes. That is never before {@code absentSince}, so that
     * a retry recognizes the put, and a restore's timestamps never fall. It is the last of its millisecond, by which a resumed restore
     * tells its predecessor's values from equal ones that applications wrote.
     */
    static WriteRequest backdated(WriteRequest put, Versioned current, long nowMillis, Retention retention) {
        long notInFuture = Math.min(since(put).millis(), nowMillis);
        HybridTimestamp timestamp = HybridTimestamp.lastOf(Math.max(notInFuture, nowMillis - retention.maxSkewMillis()))
                .max(current.maxTimestamp().next());
        return put.withOptions(
                put.options().with(RequestFields.CONTEXT, new ContextToken(current.context(), timestamp)));
    }

    private static HybridTimestamp since(WriteRequest put) {
        return put.options().get(RequestFields.ABSENT_SINCE);
    }
}
