package io.kvorum.sim.cluster;

import io.kvorum.config.KvorumConfig;
import io.kvorum.version.Build;
import io.kvorum.version.Level;
import io.vertx.core.json.JsonObject;

/** What runs on a simulated node. */
public enum SimBuild {
    /** Knows the first level only, and says nothing of levels. */
    RELEASED(Level.RELEASED),
    /** Today's, which its setting keeps at the first level. */
    HELD(latest()),
    TODAY(latest());

    /** The level of a cluster that nobody holds back. */
    public static final int HIGHEST = latest().number();

    private final Level highest;

    SimBuild(Level highest) {
        this.highest = highest;
    }

    private static Level latest() {
        return Build.running("").highest();
    }

    /** The configuration of a node that runs it. */
    KvorumConfig configured(KvorumConfig usual) {
        return this == HELD ? usual.with(new JsonObject("{\"cluster\":{\"maxLevel\":1}}")) : usual;
    }

    /** As the node's parts know it. */
    Build build() {
        return new Build(name(), highest);
    }
}
