package io.kvorum.client.http;

import io.kvorum.client.KvClientException;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.retry.RetryableWrite.Next;
import io.kvorum.request.retry.Turn;
import io.vertx.core.buffer.Buffer;

/**
 * The content that a {@code RetryingCall} delivers: one call, or the items of a batch. The payload knows whether
 * another attempt is safe, and the {@code RetryingCall} decides where and when to send it. Confined to one context.
 */
public interface Payload<T> {
    /** A modest 4 MB/s, used to estimate the extra time that large values take. */
    int BYTES_PER_MILLI = 4_000;

    /** How persistently the client retries. */
    enum Policy {
        /** Each endpoint is tried once. For administrative calls, and for calls that may legitimately take long. */
        ONCE,
        /** Overdue attempts are hedged, and refusals are retried. */
        RETRY,
        /**
         * Like {@link #RETRY}, but refusals are retried until the deadline, because a node needs seconds for its first
         * list of many keys.
         */
        INSIST
    }

    Policy policy();

    boolean isWrite();

    /** Whether the payload's writes get ids once the client knows the cluster's time. */
    boolean wantsIds();

    /** Returns how much longer the payload may take than a small call for one key. */
    long extraMillis();

    /** Whether a node may run the items one after another, so that the timeout restarts whenever results arrive. */
    default boolean restartsTimeout() {
        return false;
    }

    /** Returns the approximate size of the request. */
    long bytes();

    /** Whether some attempt may have been applied. */
    boolean isInDoubt();

    /** Whether another attempt is safe, even while the latest attempt has no result. */
    boolean canRepeat();

    /** Whether an attempt can still complete the call after a later attempt was sent. */
    boolean canRace();

    /**
     * Asks whether the client's other writes to the same key allow an attempt now. Must be called before each attempt.
     *
     * @param awaitsLatest whether the latest attempt can still be expected to get its response
     */
    Turn takeTurn(boolean awaitsLatest);

    /** Returns the result to report after {@link Turn#REPLACED}, when a later write has replaced this one. */
    T resultWithoutResponse();

    /** Returns how long the next attempt has to wait. */
    long delayMillis();

    /** Returns the method, path and headers that all attempts share. */
    HttpCall<?> head();

    /** Begins an attempt that is being sent right now, and returns the request fields that identify it. */
    RequestOptions beginAttempt(long windowMillis, long remainingMillis);

    /** Returns the body of the attempt that has just begun, or null if it has none. */
    Buffer body();

    /**
     * Whether {@link #read} may be given this response, which belongs to an attempt before the latest.
     *
     * @param laterRefused whether all later attempts have ended without effect
     */
    boolean acceptsEarlier(HttpCall.Answer answer, boolean laterRefused);

    /** Reads a response with a status below 500, as {@link HttpCall#parser} does. */
    T read(HttpCall.Answer answer);

    /**
     * Decides what follows the failure of the latest attempt.
     *
     * @param repeatable false if the node says that no further attempt can determine the outcome
     */
    Next failed(KvClientException failure, boolean repeatable);

    /** Records that a node refused an attempt before the latest as unavailable. Ignoring this is always safe. */
    default void earlierAttemptRefused() {}

    /** Ends the call, whatever its outcome. */
    void end();
}
