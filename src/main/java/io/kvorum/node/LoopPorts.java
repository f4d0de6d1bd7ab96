package io.kvorum.node;

import io.kvorum.bus.Bus;
import io.kvorum.bus.BusMessage;
import io.kvorum.bus.NodeBus;
import io.kvorum.bus.VertxBus;
import io.kvorum.cluster.ClusterClock;
import io.kvorum.config.KvorumConfig;
import io.kvorum.gateway.BusRelay;
import io.kvorum.gateway.auth.AccessControl;
import io.kvorum.node.coordinator.CoordinatorService;
import io.kvorum.node.meters.LoopDelay;
import io.kvorum.node.settings.NodeOptions;
import io.kvorum.node.settings.NodeTimers;
import io.kvorum.peer.HttpWire;
import io.kvorum.peer.SigningWire;
import io.kvorum.peer.Wire;
import io.kvorum.port.Clock;
import io.kvorum.port.Entropy;
import io.kvorum.port.Names;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.replication.BusyThresholds;
import io.kvorum.runtime.VertxScheduler;
import io.kvorum.runtime.dns.SystemNames;
import io.kvorum.runtime.dns.VertxNames;
import io.kvorum.tls.NodeCertificates;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The resources that a coordinator needs on its event loop: the bus, timers, and connections to other nodes. Used on
 * that loop.
 */
final class LoopPorts implements AutoCloseable {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final HttpWire wire;
    private final LoopDelay delay;
    private final CoordinatorService.Ports ports;

    /**
     * The objects that all loops of a node share.
     *
     * @param clock the machine's own clock
     * @param readBytes gives the heap that reads of large records may currently use on one loop
     * @param certificates null without TLS
     * @param relays holds the relay for event bus requests while the node heals
     */
    record Shared(
            KvorumConfig config,
            NodeTimers timers,
            Clock clock,
            ClusterClock clusterClock,
            Entropy entropy,
            MeterRegistry registry,
            LongSupplier readBytes,
            AccessControl access,
            NodeCertificates certificates,
            BusRelay.Slot relays) {}

    /**
     * Opens the resources of one loop.
     *
     * @param loop {@link NodeBus#HOME_LOOP}, or the number of a front loop
     */
    LoopPorts(Context context, int loop, Shared shared) {
        Vertx vertx = context.owner();
        KvorumConfig config = shared.config();
        String node = config.node().id();
        VertxScheduler scheduler = new VertxScheduler(vertx, context, shared.clock());
        wire = openWire(vertx, shared, scheduler);
        ports = new CoordinatorService.Ports(
                new NodeBus(new VertxBus(vertx), node, loop),
                guarded(wire, shared),
                scheduler,
                shared.clusterClock(),
                shared.entropy(),
                shared.readBytes(),
                BusyThresholds.DEFAULT);
        String name = loop == NodeBus.HOME_LOOP ? "home" : "front" + loop;
        delay = new LoopDelay(
                shared.registry(), name, scheduler, shared.clock(), () -> cpuNanos(Thread.currentThread()));
        delay.start();
        showProcessorTime(shared.registry(), name);
    }

    static HttpWire openWire(Vertx vertx, Shared shared, VertxScheduler scheduler) {
        KvorumConfig config = shared.config();
        Names names =
                new VertxNames(new SystemNames("kvorum-names-" + config.node().id(), scheduler::soon), vertx);
        return NodeOptions.wire(vertx, config, shared.certificates(), names, shared.clock(), scheduler);
    }

    private static void showProcessorTime(MeterRegistry registry, String loop) {
        FunctionCounter.builder("kvorum.loop.cpu", Thread.currentThread(), thread -> cpuNanos(thread) / 1e9)
                .description("CPU time of an event loop; a rate near 1 means that the loop is saturated")
                .baseUnit("seconds")
                .tag("loop", loop)
                .register(registry);
    }

    private static long cpuNanos(Thread thread) {
        return Math.max(0, THREADS.getThreadCpuTime(thread.getId()));
    }

    /** Registers the handler for this loop's reads and writes. */
    Bus.Registration serveRequests(Function<BusMessage<?>, Future<?>> handler) {
        return ports.bus().serve(NodeBus.Part.REQUESTS, message -> {
            delay.noteRequest();
            return handler.apply(message);
        });
    }

    CoordinatorService.Ports ports() {
        return ports;
    }

    /**
     * Whether a peer's response must be signed. Peers may lack the secret while access.required is false, or if
     * certificates prove their identity.
     */
    private static boolean needsSignature(Wire.Reply reply, Shared shared) {
        return shared.access().goesByCertificates()
                ? !reply.isCertified()
                : shared.config().access().required();
    }

    /** Wraps the wire to sign calls if there is a cluster secret, and to track which peers this node still calls. */
    static Wire guarded(Wire bare, Shared shared) {
        if (!shared.config().isGuarded()) {
            return bare;
        }
        AccessControl access = shared.access();
        Wire signing = access.signatures() == null
                ? bare
                : new SigningWire(
                        bare,
                        access.signatures()::own,
                        reply -> needsSignature(reply, shared),
                        shared.clock(),
                        shared.entropy());
        return call -> {
            String receiver = call.headers().get(InternalHeaders.RECEIVER);
            if (receiver != null) {
                access.handovers().calls(receiver);
            }
            return signing.call(call);
        };
    }

    @Override
    public void close() {
        delay.stop();
        wire.close();
    }
}
