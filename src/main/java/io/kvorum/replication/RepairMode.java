package io.kvorum.replication;

import java.util.Locale;

/** Determines when a read that found stale replicas responds. */
public enum RepairMode {
    /** The read responds immediately, and the repair follows. */
    ASYNC,
    /**
     * The read responds once W replicas hold its result, so that later quorum reads never go back in time. If {@code R
     * + W <= N}, it responds immediately.
     */
    BLOCKING;

    /** The name used in configuration: {@code async} or {@code blocking}. */
    public String configName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
