package io.kvorum.config;

import java.util.OptionalLong;

/**
 * How fast long tasks may run, such as rebuilds and backups.
 *
 * @param maxBytesPerSecond default none, 65536..1099511627776; null for no limit; as it was at startup
 */
public record TasksConfig(Long maxBytesPerSecond) {
    /** No limit. */
    public static final TasksConfig DEFAULT = new TasksConfig(null);

    static final ConfigField<Long> MAX_RATE = ConfigField.of(
            "tasks.maxBytesPerSecond",
            new OptionalType<>(new IntegerType(Unit.BYTES_PER_SECOND, 64L << 10, 1L << 40)),
            DEFAULT.maxBytesPerSecond(),
            "Rate limit shared by this node's rebuilds, transfers, moves, cleanup and repairs; each backup or restore"
                    + " keeps to it separately. Changes in the configuration file apply without a restart.");

    /** The limit in bytes per second, if there is one. */
    public OptionalLong limit() {
        return maxBytesPerSecond == null ? OptionalLong.empty() : OptionalLong.of(maxBytesPerSecond);
    }

    static TasksConfig from(Settings settings) {
        return new TasksConfig(settings.get(MAX_RATE));
    }

    void into(Settings settings) {
        settings.put(MAX_RATE, maxBytesPerSecond);
    }
}
