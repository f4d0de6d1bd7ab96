package io.kvorum.node.startup;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.CoordinatorMessages.ClusterView;
import io.kvorum.bus.CoordinatorMessages.MemberView;
import io.kvorum.bus.HandlerTable;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Clock;
import io.kvorum.replication.Layout;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;

/**
 * The handler of {@link CoordinatorMessages} while a node does not know its cluster. It refuses requests, because the
 * node holds no data yet, and shows operators the members that the configuration names.
 */
final class Newcomer {
    private static final String WAITS =
            "The node is new and has not found its cluster yet. Check its log to see what it is waiting for";

    private final KvorumConfig config;
    private final Topology configured;
    private final Clock clock;
    private final HandlerTable handlers = new HandlerTable("A new node")
            .on(CoordinatorMessages.GetCluster.class, get -> Future.succeededFuture(view()))
            .on(CoordinatorMessages.Read.class, read -> refused(FailureCode.READ_QUORUM_UNAVAILABLE));

    Newcomer(KvorumConfig config, Topology configured, Clock clock) {
        this.config = config;
        this.configured = configured;
        this.clock = clock;
    }

    Future<?> handle(BusMessage<?> message) {
        return handlers.handles(message) ? handlers.dispatch(message) : refused(FailureCode.NOT_READY);
    }

    private static <A> Future<A> refused(FailureCode code) {
        return Future.failedFuture(new KvorumException(code, WAITS));
    }

    private ClusterView view() {
        Instant now = Instant.ofEpochMilli(clock.wallMillis());
        List<MemberView> members =
                configured.members().stream().map(member -> view(member, now)).toList();
        Layout layout =
                Layout.of(configured, config.quorum().spec(), config.cluster().vnodes());
        return new ClusterView(config.cluster().name(), configured, members, List.of(), layout, null);
    }

    private MemberView view(Member member, Instant now) {
        boolean self = member.id().equals(config.node().id());
        return new MemberView(member, self, self, self ? now : null);
    }
}
