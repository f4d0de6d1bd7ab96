package io.kvorum.version;

import java.util.Objects;

/**
 * A build of Kvorum and the formats that it can read, which decide what data directories it can open and what clusters
 * it can join.
 *
 * @param version the version to display, for example {@code 0.1.0}
 * @param highest the number of the highest level that the build knows
 */
public record Build(String version, int highest) {
    public Build {
        Objects.requireNonNull(version, "version");
    }

    /** The build that this process runs. */
    public static Build running(String version) {
        Level[] levels = Level.values();
        return new Build(version, levels[levels.length - 1].number());
    }
}
