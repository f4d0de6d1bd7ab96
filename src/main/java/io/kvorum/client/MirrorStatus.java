package io.kvorum.client;

import java.time.Instant;

/**
 * The status of a {@link KvMirror}.
 *
 * @param state the mirror's state
 * @param syncedAt when the mirror was last known to be current, by the local clock, or null if it never was
 * @param reason a human-readable reason why the mirror is not current, or null if it is
 * @param problem the failure behind that reason, or null if there is none
 */
public record MirrorStatus(State state, Instant syncedAt, String reason, KvClientException problem) {
    /** The state of a mirror. */
    public enum State {
        /** The initial load has not finished. */
        LOADING,
        /**
         * The mirror has all writes acknowledged up to shortly before {@code syncedAt}, and is receiving later ones.
         */
        CURRENT,
        /** The mirror may be missing changes since {@code syncedAt}. It catches up automatically, also after a refusal. */
        STALE,
        /** The mirror was closed or has failed permanently. It is no longer updated, and after a failure its reads throw. */
        ENDED
    }

    /** Returns whether the state is {@code CURRENT}. */
    public boolean current() {
        return state == State.CURRENT;
    }
}
