package io.kvorum.testing;

import io.kvorum.cluster.Levels;
import io.kvorum.cluster.SpokenLevels;
import io.kvorum.cluster.Topology;
import io.kvorum.replication.members.LevelMonitor;
import io.vertx.core.Future;

/** Keeps no levels and shows them to nobody, for tests that ask for none. */
public final class ForgottenLevels implements LevelMonitor.Ports {
    /** Of a node that speaks the first level. */
    public static LevelMonitor watch(String node, Topology topology) {
        return new LevelMonitor(topology, first(node), new ForgottenLevels());
    }

    /** A node that speaks the first level. */
    public static Levels first(String node) {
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
