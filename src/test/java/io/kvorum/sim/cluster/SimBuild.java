package io.kvorum.sim.cluster;

import io.kvorum.config.KvorumConfig;
import io.kvorum.version.Build;
import io.kvorum.version.Level;
import io.vertx.core.json.JsonObject;

/** The software version that a simulated node runs. All of them use the current code, restricted to imitate older behaviour. */
public enum SimBuild {
    /** The last release, which supports only the oldest level. */
    RELEASED,
    /** The current build, held at the oldest level by {@code cluster.maxLevel}. */
    HELD,
    /** The current build, unrestricted. */
    TODAY;

    /**
     * The level that a cluster reaches when all members run {@link #TODAY}. If the real build has no new level, this one adds no
     * format, and keeps the rise under test.
     */
    public static final int HIGHEST = Level.OLDEST.number() + 1;

    /** Adds this build's settings to a node's configuration. */
    KvorumConfig configured(KvorumConfig base) {
        return this == HELD
                ? base.with(JsonObject.of("cluster", JsonObject.of("maxLevel", Level.OLDEST.number())))
                : base;
    }

    /** Returns the description of this build that production code uses. */
    Build build() {
        return new Build(name(), this == RELEASED ? Level.OLDEST.number() : HIGHEST);
    }
}
