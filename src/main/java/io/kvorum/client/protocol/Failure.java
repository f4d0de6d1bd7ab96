package io.kvorum.client.protocol;

import io.kvorum.client.KvClientException;
import io.kvorum.failure.FailureCode;

/**
 * What every {@link KvClientException} tells.
 *
 * @param code the stable code, possibly one that this client does not know; empty when the answer had none
 * @param status the HTTP status, 0 when nobody answered
 * @param detail one or two sentences
 * @param requestId null when none is known
 * @param cause null when the failure is an answer
 * @param why the detail without what {@link #ofSentWrite} says about the write
 */
public record Failure(String code, int status, String detail, String requestId, Throwable cause, String why) {
    public Failure(String code, int status, String detail, String requestId, Throwable cause) {
        this(code, status, detail, requestId, cause, detail);
    }

    /** A failure the client found itself. */
    public static Failure of(FailureCode code, String detail) {
        return new Failure(code.code(), 0, detail, null, null);
    }

    public static Failure ofSentWrite(String why) {
        String detail = "The write was sent and may or may not have been applied. " + why;
        return new Failure(FailureCode.OUTCOME_UNKNOWN.code(), 0, detail, null, null, why);
    }

    public Failure from(String request) {
        return new Failure(code, status, detail, request, cause, why);
    }

    public Failure because(Throwable reason) {
        return new Failure(code, status, detail, requestId, reason, why);
    }
}
