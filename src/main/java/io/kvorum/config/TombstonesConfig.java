package io.kvorum.config;

/**
 * How long a deleted key is remembered.
 *
 * @param keepSeconds seconds, default 864000, 0..3153600000; age from which a tombstone may be removed, 0 for never; else at least
 *     16 x quorum.maxTimeoutMs + 4 x clock.maxSkewMs
 */
public record TombstonesConfig(long keepSeconds) {
    /** One timeout for a read, one for the repair that follows, and as much again for queueing. */
    private static final int TIMEOUTS = 4;

    static final ConfigField<Long> KEEP = ConfigField.integer(
            "tombstones.keepSeconds",
            Unit.SECONDS,
            864_000,
            0,
            3_153_600_000L,
            "Tombstone retention time; 0 means forever. Retention is shortened when space is low, but tombstones are"
                    + " kept until every replica that is not excluded has seen the delete. If a key's replicas differ, the longest time applies.");

    static TombstonesConfig from(Settings settings) {
        return new TombstonesConfig(settings.get(KEEP));
    }

    void into(Settings settings) {
        settings.put(KEEP, keepSeconds);
    }

    /** The longest time that a record may be in flight between nodes, in milliseconds. */
    static long underWayMillis(long maxTimeoutMillis, long maxSkewMillis) {
        return TIMEOUTS * maxTimeoutMillis + maxSkewMillis;
    }
}
