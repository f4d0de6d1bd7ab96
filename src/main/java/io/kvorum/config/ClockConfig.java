package io.kvorum.config;

/**
 * How far clocks are trusted.
 *
 * @param maxSkewMs ms, default 10000, 1..86400000; by how much the clocks of two nodes may differ
 */
public record ClockConfig(long maxSkewMs) {
    static final ConfigField<Long> MAX_SKEW = ConfigField.integer(
            "clock.maxSkewMs",
            Unit.MILLIS,
            10_000,
            1,
            86_400_000,
            "Maximum clock difference between nodes. A node that exceeds it follows its peers' clocks and stops"
                    + " purging tombstones.");

    static ClockConfig from(Settings settings) {
        return new ClockConfig(settings.get(MAX_SKEW));
    }

    void into(Settings settings) {
        settings.put(MAX_SKEW, maxSkewMs);
    }
}
