package io.kvorum.client.failover;

import io.kvorum.client.KvClientException;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.connection.HandshakeAdvice;
import io.kvorum.client.protocol.Exceptions;
import io.kvorum.client.protocol.Failure;
import io.kvorum.failure.FailureCode;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/** The failures of one call's attempts, from which the exception for the caller is built. */
public final class FailureLog {
    /**
     * Matches what Netty adds to the operating system's message, such as "finishConnect(..) failed: " and ":
     * localhost/127.0.0.1:8080".
     */
    private static final Pattern NETTY_ADDITIONS =
            Pattern.compile("^\\w+\\(\\.\\.\\) failed[^:]*: |: [^\\s/:]*/\\S+:\\d+$");

    private final KvClientOptions options;
    private final Map<Endpoint, String> troubles = new LinkedHashMap<>();

    /** The last refusal by a node, which is more informative than a failure to reach another node. */
    private KvClientException refusal;

    private KvClientException unknown;
    private Throwable handshake;
    private boolean foundQueueFull;
    private boolean wasShed;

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

    /** Records why an endpoint failed, in a sentence that names the endpoint and has no final period. */
    public void add(Endpoint endpoint, String sentence) {
        troubles.put(endpoint, sentence);
    }

    public void unreachable(Endpoint endpoint, Throwable failure) {
        if (HandshakeAdvice.failed(failure)) {
            handshake = failure;
        }
        add(endpoint, unsent(endpoint, failure));
    }

    public void queueFull(Endpoint endpoint) {
        foundQueueFull = true;
        add(endpoint, fullQueue(endpoint));
    }

    /** Notes an unsent call. {@code isOverload} says that an overload has held it up, and not a burst or an outage. */
    public void waitedTooLong(Endpoint endpoint, boolean isOverload) {
        wasShed = isOverload;
        add(endpoint, "The request was not sent: it waited too long for earlier calls to " + endpoint);
    }

    private String fullQueue(Endpoint endpoint) {
        return "The client's request queue for " + endpoint + " is full (waitQueue is " + options.waitQueue() + ")";
    }

    /** Returns a sentence for each endpoint, or a single sentence if they all just had full queues. */
    private String sentences() {
        boolean areAllFull =
                troubles.keySet().stream().allMatch(e -> fullQueue(e).equals(troubles.get(e)));
        if (troubles.size() > 1 && areAllFull) {
            return "The client's request queues for " + troubles.size() + " endpoints are full (waitQueue is "
                    + options.waitQueue() + ")";
        }
        return String.join(". ", troubles.values());
    }

    public boolean foundQueueFull() {
        return foundQueueFull;
    }

    /**
     * Returns the failure to report when no attempt has succeeded.
     *
     * @param sentence the message to use if no attempt has logged anything
     */
    public KvClientException summary(boolean inDoubt, String sentence, String requestId) {
        String all = troubles.isEmpty() ? sentence : sentences();
        if (!inDoubt) {
            FailureCode code = wasShed ? FailureCode.OVERLOADED : FailureCode.UNAVAILABLE;
            return refusal != null
                    ? refusal
                    : Exceptions.unavailable(
                            Failure.of(code, all + advice()).from(requestId).because(handshake));
        }
        if (unknown != null) {
            return unknown;
        }
        if (refusal != null && troubles.isEmpty()) {
            return Exceptions.afterSentWrite(refusal);
        }
        // If a node takes long to refuse, an attempt is always open at the deadline, and only the earlier refusals
        // explain why.
        String why = refusal == null ? all : all + ". Another attempt was rejected: " + refusal.detail();
        return Exceptions.unknownOutcome(Failure.ofSentWrite(why).from(requestId));
    }

    private String advice() {
        if (wasShed) {
            return ". Make fewer calls, or add capacity";
        }
        if (!foundQueueFull) {
            return "";
        }
        return options.batching()
                ? ". Reduce concurrency or increase waitQueue"
                : ". Enable batching in KvClientOptions, reduce concurrency, or increase waitQueue";
    }

    /** Describes the failure of a request that never reached the endpoint. */
    public static String unsent(Endpoint endpoint, Throwable failure) {
        if (HandshakeAdvice.failed(failure)) {
            return "Cannot connect to " + endpoint + ": " + HandshakeAdvice.explain(endpoint, failure);
        }
        boolean isOutOfReach = failure instanceof SocketException
                || failure instanceof UnknownHostException
                || failure instanceof TimeoutException;
        return (isOutOfReach ? "Cannot reach " : "Cannot send the request to ") + endpoint + ": " + reason(failure);
    }

    /** Describes the failure of a request that was sent and got no usable response. */
    public static String unanswered(Endpoint endpoint, Throwable failure) {
        return "Cannot read the response from " + endpoint + ": " + reason(failure);
    }

    /** Describes a failure, as the end of a sentence that has already named the endpoint. */
    public static String reason(Throwable failure) {
        String message = failure.getMessage();
        if (message == null || message.isBlank()) {
            return failure.getClass().getSimpleName();
        }
        if (failure instanceof UnknownHostException) {
            // The JDK says "HOST: REASON", or only "HOST" if the failure comes from its cache.
            message = message.contains(" ") ? message.replaceFirst("^\\S+: ", "") : "unknown host";
        }
        String words = NETTY_ADDITIONS.matcher(message).replaceAll("");
        return words.matches("(?s)[A-Z][a-z]+ .*")
                ? Character.toLowerCase(words.charAt(0)) + words.substring(1)
                : words;
    }
}
