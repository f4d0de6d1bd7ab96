package io.kvorum.vertx.cluster;

import io.vertx.core.Future;
import io.vertx.core.spi.cluster.NodeInfo;

/** The way to the other members' event buses. */
interface Network {
    /** Yields false if a connection is refused or times out. It answers on the member's event loop. */
    Future<Boolean> isReachable(NodeInfo eventBus);
}
