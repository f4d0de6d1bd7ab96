package io.kvorum.config;

/**
 * How often the whole map may be written so that the log can be cut.
 *
 * @param intervalSeconds seconds, default 60, 1..86400; none is written when too little changed
 */
public record SnapshotConfig(int intervalSeconds) {
    static final ConfigField<Long> INTERVAL = ConfigField.integer(
            "snapshot.intervalSeconds",
            Unit.SECONDS,
            60,
            1,
            86_400,
            "How often to check whether a snapshot is needed. A longer interval can make startup slower.");

    static SnapshotConfig from(Settings settings) {
        return new SnapshotConfig(settings.intOf(INTERVAL));
    }

    void into(Settings settings) {
        settings.put(INTERVAL, intervalSeconds);
    }
}
