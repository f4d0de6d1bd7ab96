package io.kvorum.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.Bus;
import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages.Leave;
import io.kvorum.bus.NodeBus;
import io.kvorum.bus.StorageMessages.RenewActor;
import io.kvorum.cluster.CleanupReports;
import io.kvorum.cluster.ClusterClock;
import io.kvorum.cluster.CopyPositions;
import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.Levels;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.SpokenLevels;
import io.kvorum.cluster.StartingState;
import io.kvorum.cluster.Topology;
import io.kvorum.config.KvorumConfig;
import io.kvorum.node.meters.TransferMeters;
import io.kvorum.node.settings.NodeTimers;
import io.kvorum.node.state.NodeView;
import io.kvorum.peer.Wire;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.BusyThresholds;
import io.kvorum.replication.transfer.TransferPage;
import io.kvorum.testing.Configs;
import io.kvorum.testing.RecordedEvents;
import io.kvorum.testing.SeededEntropy;
import io.kvorum.testing.VirtualTime;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Node1 of two, where each key has one replica; nobody else answers, and its storage does at once. */
class CoordinatorServiceTest {
    private static final Member NODE1 = new Member("node1", "a:1");
    private static final Member NODE2 = new Member("node2", "b:1");

    private final KvorumConfig config = Configs.of("node.id=node1", "quorum.n=1", "quorum.w=1", "quorum.r=1");
    private final VirtualTime time = new VirtualTime();
    private final SeededEntropy entropy = new SeededEntropy(1);
    private final NodeView view = new NodeView("node1");
    /** What others saw of the member list when the read gate had just moved. */
    private final List<Topology> seenAtTheGate = new ArrayList<>();

    private final Bus storage = new Bus() {
        @Override
        public <A> Future<A> ask(String address, BusMessage<A> question, long timeoutMillis) {
            if (question instanceof RenewActor) {
                assertThat(view.readGate().stateSince(2)).isEqualTo(TransferPage.State.GAINING);
                seenAtTheGate.add(view.topology());
            }
            return Future.succeededFuture();
        }

        @Override
        public Registration serve(String address, Function<BusMessage<?>, Future<?>> handler) {
            throw new UnsupportedOperationException("The test asks the service itself");
        }
    };

    private CoordinatorService started(Topology topology) {
        Incarnations incarnations = Incarnations.of(Incarnation.first(entropy));
        Levels levels = Levels.of("node1", new SpokenLevels(1, 1, 1, 1));
        CoordinatorService service = new CoordinatorService(
                config,
                new StartingState(
                        topology,
                        topology,
                        QuorumSpec.majoritiesOf(1),
                        incarnations,
                        levels,
                        1,
                        null,
                        CleanupReports.NONE,
                        CopyPositions.NONE,
                        false,
                        false,
                        false,
                        List.of()),
                NODE1.address(),
                view,
                new CoordinatorService.Ports(
                        new NodeBus(storage, "node1"),
                        call -> Promise.<Wire.Reply>promise().future(),
                        time.scheduler(),
                        new ClusterClock(time.clock(), config.clock().maxSkewMs()),
                        entropy,
                        () -> Long.MAX_VALUE,
                        BusyThresholds.DEFAULT),
                new CoordinatorService.Listeners(
                        new RecordedEvents(), new TransferMeters(new SimpleMeterRegistry(), view)));
        assertThat(service.start(NodeTimers.DEFAULT).succeeded()).isTrue();
        return service;
    }

    @Test
    void members_and_ring_are_shown_together_and_after_the_read_gate_has_moved() {
        Topology both = Topology.initial(List.of(NODE1, NODE2));
        CoordinatorService service = started(both);
        assertThat(view.topology()).isEqualTo(both);

        service.clusterHandlers().dispatch(new Leave("node2", true));

        assertThat(seenAtTheGate).containsExactly(both);
        assertThat(view.topology().memberIds()).containsExactly("node1");
        assertThat(view.layout().ring().nodes()).containsExactly("node1");
    }
}
