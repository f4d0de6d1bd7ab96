package io.kvorum.client.http;

import io.kvorum.client.KvClientException;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.retry.RetryableWrite.Next;
import io.kvorum.request.retry.Turn;
import io.vertx.core.buffer.Buffer;

/**
 * What a {@code RetryingCall} delivers: one call, or the items of a batch. The payload knows whether another attempt is safe, and the
 * exchange decides where and when to send it. Used on one context.
 */
public interface Payload<T> {
    /** A modest 4 MB/s, for the time that large values take. */
    int BYTES_PER_MILLI = 4_000;

    /** How hard the client tries. */
    enum Policy {
        /** Each endpoint is tried once. For administration, and for calls that may rightly take long. */
        ONCE,
        /** Overdue attempts are hedged, and refusals retried. */
        RETRY,
        /** The same, but every refusal is retried until the deadline: a node needs seconds for its first list of many keys. */
        INSIST
    }

    Policy policy();

    boolean isWrite();

    /** Whether its writes get ids once the client knows the cluster's time. */
    boolean wantsIds();

    /** How much longer than a small call of one key it may take. */
    long extraMillis();

    /** About how large its request is. */
    long bytes();

    /** Whether some attempt may have been applied. */
    boolean isInDoubt();

    /** Whether another attempt is safe, even while the latest has no result. */
    boolean canRepeat();

    /** Whether an attempt can still end the call after a later one was sent. */
    boolean canRace();

    /**
     * What the client's other writes allow. To be asked before each attempt.
     *
     * @param awaitsLatest whether the latest attempt can still be expected to get its response
     */
    Turn takeTurn(boolean awaitsLatest);

    /** The result after {@link Turn#REPLACED}. */
    T resultWithoutResponse();

    /** How long the next attempt has to wait. */
    long delayMillis();

    /** The method, path and headers that all attempts share. */
    HttpCall<?> head();

    /** Begins an attempt that is sent right now, and returns its additional fields. */
    RequestOptions beginAttempt(long windowMillis);

    /** The body of that attempt; null for none. */
    Buffer body();

    /**
     * Whether {@link #read} may be given this response to an attempt before the latest.
     *
     * @param laterRefused whether all later attempts have ended without effect
     */
    boolean acceptsEarlier(HttpCall.Answer answer, boolean laterRefused);

    /** Reads a response below status 500, as {@link HttpCall#parser} does. */
    T read(HttpCall.Answer answer);

    /**
     * Judges the failure of the latest attempt.
     *
     * @param repeatable false if the node says that no attempt can find out the outcome
     */
    Next failed(KvClientException failure, boolean repeatable);

    /** A node has refused an attempt before the latest as unavailable. It is always safe to ignore that. */
    default void earlierAttemptRefused() {}

    /** Ends the call, whatever became of it. */
    void end();
}
