package io.kvorum.request.retry;

/** What the client's other calls to the key allow a write to do next. */
public enum Turn {
    /** It may send an attempt, once {@link RetryableWrite#delayMillis} has passed. */
    GO,
    /** It depends on another call. Ask again after {@link #POLL_MILLIS}. */
    WAIT,
    /** A later write has replaced it for good, so it has succeeded whether or not it was applied. */
    REPLACED,
    /** A repeat could undo a later write. Only the response to an attempt that was already sent can tell the outcome. */
    OVERTAKEN;

    public static final long POLL_MILLIS = 10;

    /** Why a write that was {@link #OVERTAKEN} has an unknown outcome. */
    public static final String NOT_REPEATED =
            "The write was not retried, because that could have undone a later write to the same key";
}
