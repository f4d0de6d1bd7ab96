package io.kvorum.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.replication.members.IncarnationMonitor;
import io.kvorum.replication.members.LevelMonitor;
import io.kvorum.replication.members.Membership;
import io.kvorum.replication.transfer.ReadGate;
import io.kvorum.ring.Placement;
import io.kvorum.testing.NoOpIncarnationStore;
import io.kvorum.testing.NoOpLevelPorts;
import io.kvorum.testing.Rings;
import io.kvorum.testing.SeededEntropy;
import io.kvorum.testing.Versions;
import io.kvorum.testing.VirtualTime;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The test runs the home loop and the front loop by hand, so it sees what waits for the home loop. */
class FrontLinksTest {
    private static final Member SELF = new Member("node1", "localhost:1");
    private static final Member OTHER = new Member("node2", "localhost:2");

    private final VirtualTime home = new VirtualTime();
    private final VirtualTime front = new VirtualTime();
    private final SeededEntropy entropy = new SeededEntropy(1);
    private final Topology own = Topology.initial(List.of(SELF, OTHER));
    private Future<Void> saving = Future.succeededFuture();
    private final Membership membership = new Membership(own, Rings.DEFAULT_QUORUM, 8, saved -> saving);
    private final IncarnationMonitor incarnationMonitor = new IncarnationMonitor(
            SELF.id(),
            own,
            Incarnations.of(Incarnation.first(entropy)),
            Rings.DEFAULT_QUORUM,
            new NoOpIncarnationStore(),
            entropy,
            new ReadGate(SELF.id()),
            known -> {});
    private final LevelMonitor levels = NoOpLevelPorts.monitor(SELF.id(), own);
    private final Peers peers = new Peers(
            this::answered,
            new PeerSettings(
                    SELF.id(), SELF.address(), "kvorum", new Placement(3, 150), 1_000, 100, 1_000_000, () -> 1 << 20),
            membership,
            incarnationMonitor,
            levels,
            home.clock(),
            Runnable::run,
            entropy);
    private final PeerReplicas replicas = new PeerReplicas(
            peers,
            new FrontLinks(
                    peers,
                    new QueuedHome(),
                    new FrontLinks.Known(membership::topology, incarnationMonitor::incarnations, levels::levels),
                    this::answered,
                    home.clock(),
                    Runnable::run,
                    entropy),
            home.clock());

    private Topology theirs = own;
    private Incarnations theirIncarnations = Incarnations.of(Incarnation.first(entropy));
    private boolean isUp = true;

    private final class QueuedHome implements FrontLinks.Home {
        @Override
        public void observe(String address, Wire.Reply reply) {
            home.scheduler().after(0, () -> peers.observe(address, reply));
        }

        @Override
        public Future<Void> awaitTopology(String address, Wire.Reply reply) {
            Promise<Void> answer = Promise.promise();
            home.scheduler().after(0, () -> peers.awaitTopology(address, reply)
                    .onComplete(done -> front.scheduler().after(0, () -> answer.handle(done))));
            return answer.future();
        }
    }

    private record Reply(int status, Map<String, String> headers, Buffer body) implements Wire.Reply {
        @Override
        public String header(String name) {
            return headers.get(name);
        }
    }

    private Future<Wire.Reply> answered(Wire.Call call) {
        if (!isUp) {
            return Future.failedFuture(new IOException("connection reset"));
        }
        Map<String, String> headers = new HashMap<>();
        headers.put(InternalHeaders.NODE, OTHER.id());
        headers.put(InternalHeaders.EPOCH, Long.toString(theirs.epoch()));
        headers.put(InternalHeaders.TOPOLOGY, theirs.digest());
        headers.put(InternalHeaders.INCARNATION, theirIncarnations.ownText());
        headers.put(InternalHeaders.KNOWS, incarnationMonitor.incarnations().ownText());
        headers.put(InternalHeaders.LEVEL, levels.levels().ownText());
        Buffer body = call.path().equals("/internal/replicate")
                ? Buffer.buffer("{\"ok\":true}\n")
                : Buffer.buffer(theirs.toJson());
        return Future.succeededFuture(new Reply(200, headers, body));
    }

    private Future<Void> store() {
        return replicas.store(OTHER.id(), Versions.first("k", "node1@1", 1, "v"), home.deadlineAfter(1_000));
    }

    private void runBothLoops() {
        home.runDue();
        front.runDue();
    }

    @BeforeEach
    void meet() {
        for (int i = 0; i < 3; i++) {
            store();
            runBothLoops();
        }
    }

    @Test
    void an_answer_without_news_does_not_wait_for_the_home_loop() {
        assertThat(store().succeeded()).isTrue();
        assertThat(home.pendingTimers()).isZero();
    }

    @Test
    void an_ack_under_a_newer_member_list_counts_only_when_that_list_is_in_force() {
        Promise<Void> saved = Promise.promise();
        saving = saved.future();
        theirs = own.join(new Member("node3", "localhost:3"));

        Future<Void> stored = store();
        runBothLoops();
        assertThat(stored.isComplete()).isFalse();

        saved.complete();
        runBothLoops();
        assertThat(stored.succeeded()).isTrue();
        assertThat(membership.topology()).isEqualTo(theirs);
    }

    @Test
    void an_ack_of_a_node_that_has_started_again_counts_only_when_the_home_loop_knows_that() {
        theirIncarnations = theirIncarnations.startedAgain(entropy);

        Future<Void> stored = store();
        assertThat(stored.isComplete()).isFalse();
        runBothLoops();

        assertThat(stored.succeeded()).isTrue();
        assertThat(incarnationMonitor.incarnations().knownText(OTHER.id())).isEqualTo(theirIncarnations.ownText());
    }

    @Test
    void a_peer_that_fails_a_front_loop_is_down_for_the_whole_node() {
        isUp = false;

        assertThat(store().failed()).isTrue();

        assertThat(peers.reachable(OTHER.id())).isFalse();
    }
}
