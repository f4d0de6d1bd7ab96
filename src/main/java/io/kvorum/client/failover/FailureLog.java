package io.kvorum.client.failover;

import io.kvorum.client.KvClientException;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.connection.Handshakes;
import io.kvorum.client.protocol.Exceptions;
import io.kvorum.client.protocol.Failure;
import io.kvorum.failure.FailureCode;
import java.util.LinkedHashMap;
import java.util.Map;

/** What went wrong in the attempts of one call, and what to tell its caller in the end. */
public final class FailureLog {
    private final KvClientOptions options;
    private final Map<Endpoint, String> troubles = new LinkedHashMap<>();

    /** The last refusal by a node, which says more than that another one could not be reached. */
    private KvClientException refusal;

    private KvClientException unknown;
    private Throwable handshake;
    private boolean foundQueueFull;

    public FailureLog(KvClientOptions options) {
        this.options = options;
    }

    public void add(KvClientException failure) {
        if (failure instanceof UnknownOutcomeException) {
            unknown = failure;
        } else if (failure.status() != 0
                && (refusal == null || !failure.codeText().isEmpty())) {
            refusal = failure;
        }
    }

    public void add(Endpoint endpoint, String trouble) {
        troubles.put(endpoint, endpoint + ": " + trouble);
    }

    public void unreachable(Endpoint endpoint, Throwable failure) {
        if (Handshakes.failed(failure)) {
            handshake = failure;
            add(endpoint, Handshakes.explain(endpoint, failure));
        } else {
            add(endpoint, reason(failure));
        }
    }

    public void queueFull(Endpoint endpoint) {
        foundQueueFull = true;
        add(endpoint, "the client's request queue is full (waitQueue is " + options.waitQueue() + ")");
    }

    public boolean foundQueueFull() {
        return foundQueueFull;
    }

    /**
     * Returns the failure to report when no attempt has succeeded.
     *
     * @param sentence begins the message if no node has said anything
     */
    public KvClientException summary(boolean inDoubt, String sentence, String requestId) {
        String all = String.join(". ", troubles.values());
        if (!inDoubt) {
            return refusal != null
                    ? refusal
                    : Exceptions.unavailable(Failure.of(FailureCode.UNAVAILABLE, sentence + all + advice())
                            .from(requestId)
                            .because(handshake));
        }
        if (unknown != null) {
            return unknown;
        }
        return refusal != null && all.isEmpty()
                ? Exceptions.afterSentWrite(refusal)
                : Exceptions.unknownOutcome(Failure.ofSentWrite(all).from(requestId));
    }

    private String advice() {
        if (!foundQueueFull) {
            return "";
        }
        return options.batching()
                ? ". Reduce concurrency or increase waitQueue"
                : ". Enable batching in KvClientOptions, reduce concurrency, or increase waitQueue";
    }

    public static String reason(Throwable failure) {
        String message = failure.getMessage();
        return message == null || message.isBlank() ? failure.getClass().getSimpleName() : message;
    }
}
