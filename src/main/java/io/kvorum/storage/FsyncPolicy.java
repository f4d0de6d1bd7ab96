package io.kvorum.storage;

import java.util.Locale;

/** The rule for when the log is forced to disk, which determines what an acknowledgement guarantees. */
public enum FsyncPolicy {
    /** Before every acknowledgement, with one fsync for all writes of a group commit. */
    ALWAYS,
    /** On a timer. A power failure may lose the writes of one interval; a killed process loses none. */
    INTERVAL,
    /** Whenever the operating system chooses, so a power failure may lose more than with {@link #INTERVAL}. */
    NEVER;

    /** The name used in configuration, for example {@code always}. */
    public String configName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
