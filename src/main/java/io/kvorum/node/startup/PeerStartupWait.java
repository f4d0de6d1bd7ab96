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
 * Holds back a request that would be refused on old news: the peers that it needs may have started since this node last called them, or
 * last looked for its cluster. The request goes on as soon as enough of them answer, or a later try has failed too. Nothing of it has been
 * applied by then, and it keeps at least half of its time. Used on the coordinator's loop.
 */
public final class PeerStartupWait {
    private final Discovery discovery;
    private final Supplier<CoordinatorService> service;
    private final NodeView view;
    private final CoordinatorService.Ports ports;
    private final long longestNanos;

    /** What a request needs, and by when. */
    private record Demand(Function<Layout, Quorum> quorum, long deadlineNanos) {
        /** Null unless the question is a read, a write or a list. */
        static Demand of(BusMessage<?> message) {
            if (message instanceof CoordinatorMessages.Write write) {
                WriteRequest request = write.request();
                return ofKey(
                        request.key(),
                        request.needsPaxos() ? QuorumSpec::majority : Layout.required(request.w(), QuorumSpec::w),
                        request.deadlineNanos());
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
                return new Demand(layout -> ofAllKeys(layout, r), list.request().deadlineNanos());
            }
            return null;
        }

        private static Demand ofKey(String key, ToIntFunction<QuorumSpec> required, long deadlineNanos) {
            return new Demand(layout -> layout.quorum(key, required), deadlineNanos);
        }

        private static Quorum ofAllKeys(Layout layout, ToIntFunction<QuorumSpec> required) {
            int ofEachKey = required.applyAsInt(layout.spec());
            return new Quorum(
                    layout.nodes(),
                    ofEachKey
                            + Math.max(0, layout.nodes().size() - layout.spec().n()));
        }
    }

    /** @param service yields null until the node has found its cluster */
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
        this.longestNanos = TimeUnit.MILLISECONDS.toNanos(timers.peerStartupWaitMillis());
    }

    /** Whether the question can go on without a look at who may have started. Callable from any thread. */
    public static boolean isNeedless(BusMessage<?> message, CoordinatorService service, NodeView view) {
        if (isStarting(service)) {
            return false;
        }
        Peers peers = service.peers();
        Demand demand = peers.allAnswer() ? null : Demand.of(message);
        return demand == null || demand.quorum().apply(view.layout()).isMetBy(peers::answers);
    }

    private static boolean isStarting(CoordinatorService serviceOrNull) {
        return serviceOrNull == null || serviceOrNull.members().startup().isStarting();
    }

    /** Puts the wait in front of a handler. {@link Discovery} answers in its place while the node has no cluster. */
    public Function<BusMessage<?>, Future<?>> before(BiFunction<CoordinatorService, BusMessage<?>, Future<?>> handler) {
        Function<BusMessage<?>, Future<?>> answer =
                message -> service.get() == null ? discovery.handle(message) : handler.apply(service.get(), message);
        return message -> {
            Demand demand = isNeedless(message, service.get(), view) ? null : Demand.of(message);
            if (demand == null) {
                return answer.apply(message);
            }
            Promise<Void> over = Promise.promise();
            await(demand, ports.clock().nanoTime(), over);
            return over.future().compose(waited -> answer.apply(message));
        };
    }

    private void await(Demand demand, long sinceNanos, Promise<Void> over) {
        long limitNanos = Math.min(longestNanos, (demand.deadlineNanos() - sinceNanos) / 2);
        long nextNanos = ports.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(Peers.RECHECK_MILLIS);
        if (nextNanos - sinceNanos <= limitNanos && mayHelp(demand, sinceNanos)) {
            ports.scheduler().after(Peers.RECHECK_MILLIS, () -> await(demand, sinceNanos, over));
        } else {
            over.complete();
        }
    }

    private boolean mayHelp(Demand demand, long sinceNanos) {
        CoordinatorService begun = service.get();
        return isStarting(begun)
                ? discovery.mayFindCluster(sinceNanos)
                : begun.peers().recheck(demand.quorum().apply(view.layout()), sinceNanos);
    }
}
