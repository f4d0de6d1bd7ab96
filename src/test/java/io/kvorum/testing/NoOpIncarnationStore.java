package io.kvorum.testing;

import io.kvorum.cluster.Incarnations;
import io.kvorum.replication.members.IncarnationMonitor;
import io.vertx.core.Future;

/** A stub that neither stores nor publishes incarnations, for tests that do not depend on them. */
public final class NoOpIncarnationStore implements IncarnationMonitor.Store {
    @Override
    public Future<Void> save(Incarnations incarnations) {
        return Future.succeededFuture();
    }

    @Override
    public Future<Void> saveLoss() {
        return Future.succeededFuture();
    }

    @Override
    public void publish(Incarnations incarnations) {}

    @Override
    public void heardOfStart(String node) {}
}
