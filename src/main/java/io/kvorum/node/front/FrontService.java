package io.kvorum.node.front;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.config.KvorumConfig;
import io.kvorum.node.coordinator.ClusterReplicas;
import io.kvorum.node.coordinator.CoordinatorService;
import io.kvorum.node.coordinator.FrontMessages;
import io.kvorum.node.settings.NodeOptions;
import io.kvorum.node.startup.PeerStartupWait;
import io.kvorum.node.state.NodeView;
import io.kvorum.peer.FrontLinks;
import io.kvorum.peer.PeerReplicas;
import io.kvorum.replication.Coordinator;
import io.kvorum.replication.Hints;
import io.kvorum.replication.LargeReads;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationListener;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.Level;
import io.vertx.core.Future;

/**
 * Coordinates plain reads and writes on a front loop, so that the home loop only has the store's part of them. A request that needs a
 * round, or that may have to wait for the start, its replicas, a level or the clocks, is handed to the home loop as a whole.
 * Used on its front loop.
 */
public final class FrontService {
    private final CoordinatorService service;
    private final HomeLoop home;
    private final NodeView view;
    private final CoordinatorService.Ports ports;
    private final FrontLinks links;
    private final Coordinator coordinator;

    /**
     * Wires a front loop.
     *
     * @param service that of the home loop, which has started
     * @param ports of this loop
     */
    public FrontService(
            KvorumConfig config,
            CoordinatorService service,
            NodeView view,
            CoordinatorService.Ports ports,
            ReplicationListener listener) {
        this.service = service;
        this.ports = ports;
        this.view = view;
        home = new HomeLoop(ports.bus(), config);
        FrontLinks.Known known = new FrontLinks.Known(
                view::topology, view::incarnations, service.members().levels()::levels);
        links = new FrontLinks(
                service.peers(), home, known, ports.wire(), ports.clock(), ports.scheduler()::soon, ports.entropy());
        ReplicationSettings settings = NodeOptions.replication(config, ports.readBytes(), ports.busy());
        Replicas replicas = new ClusterReplicas(
                settings.self(),
                service.storage().onFrontLoop(ports.bus()),
                new PeerReplicas(service.peers(), links, ports.clock()),
                key -> home.ask(new FrontMessages.Settle(key)),
                view::quotas);
        Hints hints = (node, record) -> home.ask(new FrontMessages.AddHint(node, record));
        ReplicationPorts replication = new ReplicationPorts(replicas, ports.clock(), ports.scheduler(), listener);
        coordinator = new Coordinator(
                settings,
                replication,
                view::layout,
                hints,
                new HomeLoopPaxos(service.paxos().proposer(), home),
                new LargeReads(settings.readBytes()),
                NodeOptions.forwarder(config, service.members().levels(), replication, ports.entropy()));
    }

    /** Answers what {@link CoordinatorService#request} answers. */
    public Future<?> request(BusMessage<?> message) {
        if (!PeerStartupWait.isNeedless(message, service, view)) {
            return home.ask(message);
        }
        if (message instanceof CoordinatorMessages.Read read) {
            return read(read);
        }
        return message instanceof CoordinatorMessages.Write write ? write(write) : home.ask(message);
    }

    private Future<ReadAnswer> read(CoordinatorMessages.Read read) {
        ReadRequest request = read.request();
        if (request.isLinearizable() || !needsNoWait(request.options().level())) {
            return home.ask(read);
        }
        return coordinator.read(request).compose(answer -> hasTime() ? Future.succeededFuture(answer) : home.ask(read));
    }

    private Future<WriteAnswer> write(CoordinatorMessages.Write write) {
        WriteRequest request = write.request();
        boolean isPlain = !request.needsPaxos()
                && needsNoWait(request.level())
                && service.members().startup().isOver();
        return isPlain ? coordinator.write(request) : home.ask(write);
    }

    private boolean needsNoWait(Level level) {
        service.members().startup().requireOpen();
        return service.members().levels().isReached(level) && hasTime();
    }

    /** While most members agree with the node's time, no comparison of clocks is due and no request is refused for the clock. */
    private boolean hasTime() {
        return ports.clock().state().hasMajority();
    }

    /** Reads of large records that wait for memory. Callable from any thread. */
    public int waitingReads() {
        return coordinator.waitingReads();
    }

    /** Items that wait to be sent to peers. Callable from any thread. */
    public int waitingForPeers() {
        return links.waiting();
    }
}
