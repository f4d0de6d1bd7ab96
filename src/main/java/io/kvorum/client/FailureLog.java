package io.kvorum.client;

import io.kvorum.failure.FailureCode;
import java.util.LinkedHashMap;
import java.util.Map;

/** What went wrong in the attempts of one call, and what to tell its caller in the end. */
final class FailureLog {
    private final KvClientOptions options;
    private final Map<Endpoint, String> troubles = new LinkedHashMap<>();

    /** The last refusal by a node, which says more than that another one could not be reached. */
    private KvClientException refusal;

    private KvClientException unknown;
    private Throwable handshake;
    private boolean foundQueueFull;

    FailureLog(KvClientOptions options) {
        this.options = options;
    }

    void add(KvClientException failure) {
        if (failure instanceof UnknownOutcomeException) {
            unknown = failure;
        } else if (failure.status() != 0
                && (refusal == null || !failure.codeText().isEmpty())) {
            refusal = failure;
        }
    }

    void add(Endpoint endpoint, String trouble) {
        troubles.put(endpoint, endpoint + ": " + trouble);
    }

    void unreachable(Endpoint endpoint, Throwable failure) {
        if (Handshakes.failed(failure)) {
            handshake = failure;
            add(endpoint, Handshakes.explain(endpoint, failure));
        } else {
            add(endpoint, reason(failure));
        }
    }

    void queueFull(Endpoint endpoint) {
        foundQueueFull = true;
        add(endpoint, options.waitQueue() + " calls are already waiting, which is the limit set by waitQueue");
    }

    boolean foundQueueFull() {
        return foundQueueFull;
    }

    /**
     * Returns the failure to report when no attempt has succeeded.
     *
     * @param sentence begins the message if no node has said anything
     */
    KvClientException summary(boolean inDoubt, String sentence, String requestId) {
        String all = String.join("; ", troubles.values());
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
                ? ". Make fewer calls at once, or raise waitQueue"
                : ". Turn on batching in KvClientOptions, make fewer calls at once, or raise waitQueue";
    }

    static String reason(Throwable failure) {
        String message = failure.getMessage();
        return message == null || message.isBlank() ? failure.getClass().getSimpleName() : message;
    }
}
