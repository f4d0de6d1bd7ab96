package io.kvorum.testing;

import io.kvorum.cluster.Incarnations;
import io.kvorum.replication.members.IncarnationMonitor;
import io.vertx.core.Future;

/** Keeps no lives and shows them to nobody, for tests that ask for none. */
public final class ForgottenIncarnations implements IncarnationMonitor.Store {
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
