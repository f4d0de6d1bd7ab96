package io.kvorum.testing;

import io.kvorum.cluster.Levels;
import io.kvorum.cluster.SpokenLevels;
import io.kvorum.cluster.Topology;
import io.kvorum.replication.members.LevelMonitor;
import io.vertx.core.Future;

/** A stub that neither stores nor publishes levels, for tests that do not depend on them. */
public final class NoOpLevelPorts implements LevelMonitor.Ports {
    /** Returns a monitor for a node that supports only level 1. */
    public static LevelMonitor monitor(String node, Topology topology) {
        return new LevelMonitor(topology, levelOne(node), new NoOpLevelPorts());
    }

    /** Returns the levels of a node that supports only level 1. */
    public static Levels levelOne(String node) {
        return Levels.of(node, new SpokenLevels(1, 1, 1, 1));
    }

    @Override
    public Future<Void> raise(int level) {
        return Future.succeededFuture();
    }

    @Override
    public Future<Void> save(Levels levels) {
        return Future.succeededFuture();
    }

    @Override
    public void publish(Levels levels) {}

    @Override
    public void risen(int level) {}
}
