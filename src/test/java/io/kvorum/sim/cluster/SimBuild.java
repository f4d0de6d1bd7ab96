package io.kvorum.sim.cluster;

import io.kvorum.config.KvorumConfig;
import io.kvorum.version.Build;
import io.kvorum.version.Level;
import io.vertx.core.json.JsonObject;

/** The software version that a simulated node runs. All of them use the current code, restricted to imitate older behaviour. */
public enum SimBuild {
    /** The last release, which supports only the oldest level. */
    RELEASED(Level.OLDEST),
    /** The current build, held at the oldest level by {@code cluster.maxLevel}. */
    HELD(latest()),
    /** The current build, unrestricted. */
    TODAY(latest());

    /** The level that a cluster reaches when all members run {@link #TODAY}. */
    public static final int HIGHEST = latest().number();

    private final Level highest;

    SimBuild(Level highest) {
        this.highest = highest;
    }

    private static Level latest() {
        return Build.running("").highest();
    }

    /** Adds this build's settings to a node's configuration. */
    KvorumConfig configured(KvorumConfig base) {
        return this == HELD
                ? base.with(JsonObject.of("cluster", JsonObject.of("maxLevel", Level.OLDEST.number())))
                : base;
    }

    /** Returns the description of this build that production code uses. */
    Build build() {
        return new Build(name(), highest);
    }
}
