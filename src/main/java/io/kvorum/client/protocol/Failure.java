package io.kvorum.client.protocol;

import io.kvorum.client.KvClientException;
import io.kvorum.failure.FailureCode;

/**
 * The details that every {@link KvClientException} carries.
 *
 * @param code the stable code, which this client may not know; empty if the response had none
 * @param status the HTTP status, or 0 if there was no response
 * @param detail one or two sentences
 * @param requestId null if none is known
 * @param cause null if the failure is a response
 * @param why the detail without the sentence about the write that {@link #ofSentWrite} adds
 */
public record Failure(String code, int status, String detail, String requestId, Throwable cause, String why) {
    public Failure(String code, int status, String detail, String requestId, Throwable cause) {
        this(code, status, detail, requestId, cause, detail);
    }

    /** Creates a failure that the client has detected itself. */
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
