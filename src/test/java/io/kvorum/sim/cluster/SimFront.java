package io.kvorum.sim.cluster;

import io.kvorum.bus.Bus;
import io.kvorum.bus.BusMessage;
import io.kvorum.bus.NodeBus;
import io.kvorum.config.KvorumConfig;
import io.kvorum.node.coordinator.CoordinatorService;
import io.kvorum.node.front.FrontService;
import io.kvorum.node.state.NodeView;
import io.kvorum.request.RequestRules;
import io.kvorum.sim.runtime.SimBus;
import io.kvorum.sim.runtime.SimHop;
import io.kvorum.sim.runtime.SimLoop;
import io.kvorum.testing.Coverage;
import io.vertx.core.Future;
import java.util.Random;
import java.util.function.Function;

/**
 * A front loop of a simulated process, in place of {@code FrontVerticle}. It is also that loop's view of the event bus, on which requests
 * to the home loop and their responses are delayed by a {@link SimHop}.
 */
final class SimFront implements Bus {
    private final SimBus processBus;
    private final SimHop toHome;
    private final SimHop fromHome;
    private final Coverage coverage;
    private final NodeBus bus;
    /** The bus address that this loop serves. Messages to it need no hop. */
    private String ownAddress;
    /** This loop's coordinator, or null until the home loop's has started. */
    private FrontService service;

    /** Creates the front loop with the given number, counted from 1. */
    SimFront(String node, int number, SimCluster cluster, SimLoop loop, SimBus processBus, Random random) {
        this.processBus = processBus;
        this.toHome = new SimHop(cluster.time(), loop, random);
        this.fromHome = new SimHop(cluster.time(), loop, random);
        this.coverage = cluster.coverage();
        this.bus = new NodeBus(this, node, number);
    }

    NodeBus bus() {
        return bus;
    }

    /** Starts accepting requests. They are passed to the home loop until {@link #startCoordinating} is called. */
    void start(KvorumConfig config) {
        long timeoutMillis = RequestRules.busTimeoutMillis(config.quorum().maxTimeoutMs());
        bus.serve(
                NodeBus.Part.REQUESTS,
                message -> service == null ? bus.toHomeLoop().ask(message, timeoutMillis) : service.request(message));
    }

    /** Starts coordinating requests on this loop. */
    void startCoordinating(
            KvorumConfig config,
            CoordinatorService home,
            NodeView view,
            CoordinatorService.Ports homePorts,
            SimListener listener) {
        CoordinatorService.Ports ports = new CoordinatorService.Ports(
                bus,
                homePorts.wire(),
                homePorts.scheduler(),
                homePorts.clock(),
                homePorts.entropy(),
                homePorts.readBytes(),
                homePorts.busy());
        service = new FrontService(config, home, view, ports, listener);
    }

    /** Counts the items queued for peers. Call it only after {@link #startCoordinating}. */
    int waitingForPeers() {
        return service.waitingForPeers();
    }

    @Override
    public <A> Future<A> ask(String address, BusMessage<A> message, long timeoutMillis) {
        if (address.equals(ownAddress)) {
            coverage.count("front loop took a request");
            return processBus.ask(address, message, timeoutMillis);
        }
        if (message.getClass().getName().contains("FrontMessages")) {
            coverage.count("front loop sent " + message.getClass().getSimpleName());
        }
        return processBus.ask(address, message, timeoutMillis, toHome, fromHome);
    }

    @Override
    public Registration serve(String address, Function<BusMessage<?>, Future<?>> handler) {
        ownAddress = address;
        return processBus.serve(address, handler);
    }
}
