package io.kvorum.client.protocol;

import io.kvorum.client.RejectedException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node's {@code quorum.maxTimeoutMs}. Operators may raise it, so a client asks for as much time as its caller allows. A node that refuses
 * has run nothing, and the request is repeated within the limit. Nodes of all releases name the limit only in the refusal's text.
 */
public final class TimeoutLimit {
    /** Stands for a limit that is not known. */
    public static final long NONE = Long.MAX_VALUE;

    private static final Pattern REFUSAL =
            Pattern.compile("\"timeoutMs\" must be between 1 and ([1-9][0-9]{0,8}), got");

    private TimeoutLimit() {}

    /** Returns the limit that a refusal names, in milliseconds, or {@link #NONE} for any other failure and for null. */
    public static long namedBy(Throwable failure) {
        if (failure instanceof RejectedException refusal) {
            Matcher limit = REFUSAL.matcher(refusal.detail());
            return limit.find() ? Long.parseLong(limit.group(1)) : NONE;
        }
        return NONE;
    }
}
