package io.kvorum.node;

import io.kvorum.cluster.Member;
import io.kvorum.config.BuildVersion;
import io.kvorum.config.KvorumConfig;
import io.kvorum.gateway.BusRelay;
import io.kvorum.gateway.FollowerLimit;
import io.kvorum.gateway.KvBusRoutes;
import io.kvorum.node.healing.HealingWait;
import io.kvorum.node.state.NodeView;
import io.kvorum.peer.HttpWire;
import io.kvorum.peer.MemberApi;
import io.kvorum.port.Disk;
import io.kvorum.port.Tables;
import io.kvorum.request.RequestRules;
import io.kvorum.runtime.DiskThread;
import io.kvorum.runtime.FileWatch;
import io.kvorum.runtime.VertxScheduler;
import io.kvorum.version.Build;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The resources of one healing, which outlast the node's damaged parts: the wait for the other members, and the relay
 * for the event bus. Used on one context, which belongs to no verticle.
 */
final class Healing implements AutoCloseable {
    /** The time for messages that were sent to the relay just before the node took over again. */
    private static final long LINGER_MILLIS = 5_000;

    private final Context context;
    private final Executor loop;
    private final LoopPorts.Shared shared;
    private final KvorumConfig config;
    private final FileWatch files;
    private final VertxScheduler scheduler;
    private final HttpWire wire;
    private final DiskThread background;
    private final HealingWait wait;
    private final Promise<Void> closed = Promise.promise();

    /** @param loop runs tasks on the context */
    Healing(
            Context context,
            Executor loop,
            LoopPorts.Shared shared,
            String address,
            NodeView view,
            Disk disk,
            Tables tables,
            FileWatch files) {
        this.context = context;
        this.loop = loop;
        this.shared = shared;
        this.config = shared.config();
        this.files = files;
        scheduler = new VertxScheduler(context.owner(), context, shared.clock());
        wire = LoopPorts.openWire(context.owner(), shared, scheduler);
        background = new DiskThread("kvorum-healing-" + config.node().id(), loop::execute);
        wait = new HealingWait(
                config,
                Build.running(BuildVersion.read()),
                address,
                view,
                new HealingWait.Ports(
                        disk,
                        tables,
                        background,
                        LoopPorts.guarded(wire, shared),
                        scheduler,
                        shared.clock(),
                        this::restartObstacle));
        wait.result().onComplete(ended -> background.close());
    }

    HealingWait waiting() {
        return wait;
    }

    private Optional<String> restartObstacle() {
        if (files.stale() > 0) {
            return Optional.of("a file failed to reload, and would fail a restart too");
        }
        return Optional.empty();
    }

    /** Runs a restart or a check while these members answer the node's event bus requests, and closes afterwards. */
    Future<Void> relayDuring(List<Member> members, Supplier<Future<Void>> work) {
        if (!config.access().bus()) {
            close();
            return work.get();
        }
        MemberApi api = new MemberApi(
                MemberApi.asMember(config.node().id(), LoopPorts.guarded(wire, shared)),
                members,
                RequestRules.busTimeoutMillis(config.quorum().maxTimeoutMs()));
        BusRelay relay = new BusRelay(api, loop, scheduler, shared.clock());
        // These routes cover the time in which the node has none. They relay to the end, so they have their own slot.
        BusRelay.Slot always = new BusRelay.Slot();
        always.set(relay);
        KvBusRoutes routes = new KvBusRoutes(context.owner(), config, shared.clock(), new FollowerLimit(0), always);
        routes.startWithoutWatches();
        shared.relays().set(relay);
        return work.get().andThen(ended -> {
            shared.relays().remove(relay);
            routes.stop();
            scheduler.after(LINGER_MILLIS, () -> relay.drain().onComplete(drained -> close()));
        });
    }

    @Override
    public void close() {
        wait.fail(new IllegalStateException("A shutdown is in progress"));
        wire.close();
        closed.tryComplete();
    }

    Future<Void> closed() {
        return closed.future();
    }
}
