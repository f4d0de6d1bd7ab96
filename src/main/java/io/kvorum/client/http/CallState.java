package io.kvorum.client.http;

import io.kvorum.client.DeleteResult;
import io.kvorum.client.KvClientException;
import io.kvorum.client.PutResult;
import io.kvorum.client.Replicas;
import io.kvorum.client.UnavailableException;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.client.protocol.ReplacedWrites;
import io.kvorum.failure.FailureCode;
import io.kvorum.request.QuorumResult;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.retry.RetryableWrite;
import io.kvorum.request.retry.RetryableWrite.Next;
import io.kvorum.request.retry.Turn;
import io.kvorum.request.retry.WriteIds;
import io.kvorum.version.HybridTimestamp;
import io.vertx.core.buffer.Buffer;

/**
 * The retry state of one call, which says whether it may be sent again. A read always may, a write with an id follows
 * the rules of {@link RetryableWrite}, and any other write may only if it was refused.
 */
public final class CallState {
    private final boolean write;

    /** Null unless the call is about one key. */
    private final KvRequest request;

    /** Null unless the call is a write that may get an id. */
    private final RetryableWrite retryable;

    /** Whether a write without an id may have been applied. */
    private boolean sent;

    public CallState(boolean write) {
        this.write = write;
        this.request = null;
        this.retryable = null;
    }

    /** Creates the state of a key operation. {@code ids} is null if writes get no ids. */
    public CallState(KvRequest request, WriteIds ids) {
        this.write = request.operation().isWrite();
        this.request = request;
        this.retryable = write && ids != null ? ids.begin(request.key(), request.kind()) : null;
    }

    boolean wantsId() {
        return retryable != null;
    }

    public boolean isInDoubt() {
        return retryable == null ? sent : retryable.isInDoubt();
    }

    public boolean canRepeat() {
        return retryable == null ? !sent : retryable.canRepeat();
    }

    boolean canRace() {
        return retryable == null ? !write : retryable.acceptsEarlierSuccess();
    }

    public Turn turn() {
        return retryable == null ? Turn.GO : retryable.turn();
    }

    public Turn takeTurn() {
        return retryable == null ? Turn.GO : retryable.takeTurn();
    }

    /** Ends a call whose turn was {@link Turn#REPLACED}, and returns the response body to report for it. */
    public Buffer succeedAsReplaced() {
        return ReplacedWrites.body(request, retryable);
    }

    public long delayMillis() {
        return retryable == null ? 0 : retryable.delayMillis();
    }

    public RequestOptions beginAttempt(long windowMillis, long remainingMillis) {
        sent = write;
        return retryable == null ? RequestOptions.NONE : retryable.nextAttempt(windowMillis, remainingMillis);
    }

    public void succeeded(Object result) {
        if (retryable == null) {
            return;
        }
        String timestamp = null;
        Replicas replicas = null;
        if (result instanceof PutResult put) {
            timestamp = put.timestamp();
            replicas = put.replicas();
        } else if (result instanceof DeleteResult delete) {
            timestamp = delete.timestamp();
            replicas = delete.replicas();
        }
        // Only a write with an id is known to come from a node whose timestamps this client can read.
        retryable.succeeded(
                timestamp != null && retryable.canRepeat() ? HybridTimestamp.parse(timestamp) : HybridTimestamp.ZERO,
                replicas == null ? null : quorumResult(replicas));
    }

    private static QuorumResult quorumResult(Replicas replicas) {
        return new QuorumResult(
                replicas.n(), replicas.required(), replicas.asked(), replicas.names(), replicas.strict());
    }

    public Next failed(KvClientException failure, boolean repeatable) {
        boolean unknown = failure instanceof UnknownOutcomeException;
        boolean mayPass = failure instanceof UnavailableException
                && !failure.codeText().equals(FailureCode.REQUEST_TIMEOUT.code());
        if (retryable == null) {
            sent = write && unknown;
            if (sent) {
                return Next.UNKNOWN;
            }
            return mayPass || unknown ? Next.RETRY : Next.FAIL;
        }
        // The exception's type decides, because a proxy's failure has no code, and a newer node may send an unknown
        // code.
        FailureCode otherwise = mayPass ? FailureCode.UNAVAILABLE : FailureCode.INVALID_REQUEST;
        FailureCode code =
                failure.code().filter(known -> known.retryable() == mayPass).orElse(otherwise);
        return retryable.failed(unknown ? FailureCode.OUTCOME_UNKNOWN : code, repeatable);
    }

    void earlierAttemptRefused() {
        if (retryable != null) {
            retryable.earlierAttemptRefused();
        }
    }

    public void end() {
        if (retryable != null) {
            retryable.end();
        }
    }
}
