package io.kvorum.node.startup;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.node.coordinator.CoordinatorService;
import io.kvorum.node.settings.NodeTimers;
import io.kvorum.node.state.NodeView;
import io.kvorum.peer.Peers;
import io.kvorum.quorum.Quorum;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Layout;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.request.WriteRequest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * Briefly delays a request that would otherwise be refused because of stale information. The peers that it needs may
 * have started since this node last called them or last looked for its cluster. The request proceeds as soon as enough
 * peers respond, or a new attempt to reach them has failed too. Nothing has been applied by then, and the request keeps
 * at least half of its timeout. Used on the coordinator's loop.
 *
 * <p>A peer counts as down until it answers a ping, which can be over a second after its start. Requests share the
 * pings that they cause, at most one per peer every 20 ms.
 *
 * <p>A request waits for a peer that is unresponsive or not ready only within 30 seconds of that peer's start, or this
 * node's. No request waits longer than two seconds, or half of its time.
 */
public final class PeerStartupWait {
    private final Discovery discovery;
    private final Supplier<CoordinatorService> service;
    private final NodeView view;
    private final CoordinatorService.Ports ports;
    private final long maxWaitNanos;

    /** The quorum that a request needs, and its deadline. */
    private record Requirement(Function<Layout, Quorum> quorum, long deadlineNanos) {
        /** Returns null unless the message is a read, a write or a list request. */
        static Requirement of(BusMessage<?> message) {
            if (message instanceof CoordinatorMessages.Write write) {
                WriteRequest request = write.request();
                return ofKey(
                        request.key(),
                        request.needsPaxos() ? QuorumSpec::majority : Layout.required(request.w(), QuorumSpec::w),
                        request.deadlineNanos());
            }
            if (message instanceof CoordinatorMessages.WriteTogether write) {
                return ofKey(
                        write.key(), QuorumSpec::majority, write.adds().get(0).deadlineNanos());
            }
            if (message instanceof CoordinatorMessages.Read read) {
                ReadRequest request = read.request();
                return ofKey(
                        request.key(),
                        request.isLinearizable() ? QuorumSpec::majority : Layout.required(request.r(), QuorumSpec::r),
                        request.deadlineNanos());
            }
            if (message instanceof CoordinatorMessages.ListKeys list) {
                ToIntFunction<QuorumSpec> r =
                        Layout.required(list.request().options().get(RequestFields.R), QuorumSpec::r);
                return new Requirement(
                        layout -> ofAllKeys(layout, r), list.request().deadlineNanos());
            }
            return null;
        }

        private static Requirement ofKey(String key, ToIntFunction<QuorumSpec> required, long deadlineNanos) {
            return new Requirement(layout -> layout.quorum(key, required), deadlineNanos);
        }

        private static Quorum ofAllKeys(Layout layout, ToIntFunction<QuorumSpec> required) {
            int perKey = required.applyAsInt(layout.spec());
            return new Quorum(
                    layout.nodes(),
                    perKey + Math.max(0, layout.nodes().size() - layout.spec().n()));
        }
    }

    /**
     * Creates the wait.
     *
     * @param service returns null until the node has found its cluster
     */
    public PeerStartupWait(
            Discovery discovery,
            Supplier<CoordinatorService> service,
            NodeView view,
            CoordinatorService.Ports ports,
            NodeTimers timers) {
        this.discovery = discovery;
        this.service = service;
        this.view = view;
        this.ports = ports;
        this.maxWaitNanos = TimeUnit.MILLISECONDS.toNanos(timers.peerStartupWaitMillis());
    }

    /** Whether the message can proceed without checking for newly started peers. Callable from any thread. */
    public static boolean canSkip(BusMessage<?> message, CoordinatorService service, NodeView view) {
        if (isStarting(service)) {
            return false;
        }
        Peers peers = service.peers();
        Requirement requirement = peers.allAnswer() ? null : Requirement.of(message);
        return requirement == null || requirement.quorum().apply(view.layout()).isReachedBy(peers::answers);
    }

    private static boolean isStarting(CoordinatorService serviceOrNull) {
        return serviceOrNull == null || serviceOrNull.members().startup().isStarting();
    }

    /**
     * Wraps a handler with the wait. While the node has no cluster, {@link Discovery} responds instead of the handler.
     */
    public Function<BusMessage<?>, Future<?>> wrap(BiFunction<CoordinatorService, BusMessage<?>, Future<?>> handler) {
        Function<BusMessage<?>, Future<?>> dispatch =
                message -> service.get() == null ? discovery.handle(message) : handler.apply(service.get(), message);
        return message -> {
            Requirement requirement = canSkip(message, service.get(), view) ? null : Requirement.of(message);
            if (requirement == null) {
                return dispatch.apply(message);
            }
            Promise<Void> done = Promise.promise();
            await(requirement, ports.clock().nanoTime(), done);
            return done.future().compose(waited -> dispatch.apply(message));
        };
    }

    private void await(Requirement requirement, long sinceNanos, Promise<Void> done) {
        long limitNanos = Math.min(maxWaitNanos, (requirement.deadlineNanos() - sinceNanos) / 2);
        long nextNanos = ports.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(Peers.RECHECK_MILLIS);
        if (nextNanos - sinceNanos <= limitNanos && recheckPeers(requirement, sinceNanos)) {
            ports.scheduler().after(Peers.RECHECK_MILLIS, () -> await(requirement, sinceNanos, done));
        } else {
            done.complete();
        }
    }

    private boolean recheckPeers(Requirement requirement, long sinceNanos) {
        CoordinatorService current = service.get();
        return isStarting(current)
                ? discovery.mayFindCluster(sinceNanos)
                : current.peers().recheck(requirement.quorum().apply(view.layout()), sinceNanos);
    }
}
