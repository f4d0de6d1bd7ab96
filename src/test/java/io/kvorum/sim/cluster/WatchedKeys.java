package io.kvorum.sim.cluster;

import java.util.List;

/** The keys of the watch workload. It has its own checker, so {@link SimCluster} keeps them out of the history. */
public final class WatchedKeys {
    public static final String LOCK = "a/lock";
    public static final List<String> ALL =
            List.of("a/0", "a/b/0", LOCK, "a/1", "a/2", "a/3", "a/4", "a/5", "a/b/1", "a/b/2", "a/00", "b");

    private WatchedKeys() {}
}
