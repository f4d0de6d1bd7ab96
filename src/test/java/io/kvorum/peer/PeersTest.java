package io.kvorum.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.StorageMessages.Slice;
import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.LayoutChange;
import io.kvorum.cluster.Levels;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.SpokenLevels;
import io.kvorum.cluster.Topology;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.protocol.PeerCalls;
import io.kvorum.protocol.PingCodec;
import io.kvorum.protocol.TransferCodec;
import io.kvorum.replication.members.IncarnationMonitor;
import io.kvorum.replication.members.LevelMonitor;
import io.kvorum.replication.members.Membership;
import io.kvorum.replication.transfer.ReadGate;
import io.kvorum.replication.transfer.TransferPage;
import io.kvorum.replication.transfer.TransferRequest;
import io.kvorum.ring.Placement;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.NoOpIncarnationStore;
import io.kvorum.testing.NoOpLevelPorts;
import io.kvorum.testing.Rings;
import io.kvorum.testing.SeededEntropy;
import io.kvorum.testing.Topologies;
import io.kvorum.testing.Versions;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PeersTest {
    private static final Member SELF = new Member("node1", "localhost:1");
    private static final Member SOURCE = new Member("node2", "localhost:2");
    private static final Record RECORD = Versions.first("k", "node2@1", 1, "v");

    private final ManualClock clock = new ManualClock();
    private final SeededEntropy entropy = new SeededEntropy(1);
    private final List<String> paths = new ArrayList<>();
    private final List<String> exchangedAt = new ArrayList<>();
    private final Topology own = Topology.initial(List.of(SELF, SOURCE));
    private final Topology newer = own.join(new Member("node3", "localhost:3"));
    /** What saving a member list comes to. */
    private Future<Void> saving = Future.succeededFuture();

    private final Membership membership = new Membership(own, Rings.DEFAULT_QUORUM, 8, saved -> saving);
    /** What the source goes by. */
    private Topology theirs = own;
    /** Who answers at its address. */
    private String answering = SOURCE.id();
    /** The pings that the test answers itself; null if all are answered at once. */
    private List<Promise<Wire.Reply>> heldPings;

    /** The same for exchanges of member lists. */
    private List<Promise<Wire.Reply>> heldExchanges;

    private Levels ownLevels = NoOpLevelPorts.levelOne(SELF.id());
    /** What the source's responses say besides its id and member list. */
    private Map<String, String> otherHeaders = Map.of();

    private record Answer(String node, Topology topology, Buffer body, int status, Map<String, String> otherHeaders)
            implements Wire.Reply {
        Answer(String node, Topology topology, Buffer body) {
            this(node, topology, body, 200, Map.of());
        }

        @Override
        public String header(String name) {
            return Map.of(
                            InternalHeaders.NODE, node,
                            InternalHeaders.EPOCH, Long.toString(topology.epoch()),
                            InternalHeaders.TOPOLOGY, topology.digest())
                    .getOrDefault(name, otherHeaders.get(name));
        }
    }

    private Future<Wire.Reply> answered(Wire.Call call) {
        paths.add(call.path());
        if (heldPings != null && call.path().equals("/internal/ping")) {
            Promise<Wire.Reply> reply = Promise.promise();
            heldPings.add(reply);
            return reply.future();
        }
        if (call.path().equals("/internal/topology")) {
            exchangedAt.add(call.address() + " for " + call.headers().get(InternalHeaders.RECEIVER));
            if (heldExchanges != null) {
                return Future.future(heldExchanges::add);
            }
        }
        Buffer body = Buffer.buffer();
        if (call.path().equals("/internal/transfer")) {
            TransferCodec.encodePage(new Slice(List.of(RECORD.line()), List.of(), null, 1), TransferPage.State.WHOLE, 0)
                    .forEach(body::appendBytes);
        } else if (call.path().equals("/internal/ping")) {
            body.appendBytes(PingCodec.encode(0));
        } else if (call.path().equals("/internal/replicate")) {
            body.appendString("{\"ok\":true}\n");
        } else {
            body.appendBytes(theirs.toJson());
        }
        return Future.succeededFuture(new Answer(answering, theirs, body, 200, otherHeaders));
    }

    private Future<TransferPage> transfer() {
        return peers().transfer(
                        SOURCE,
                        new TransferRequest(SELF.id(), Rings.members("node1", "node2"), Rings.members(), 0),
                        null);
    }

    private Peers peers() {
        Incarnations incarnations = Incarnations.of(Incarnation.first(entropy));
        IncarnationMonitor watch = new IncarnationMonitor(
                SELF.id(),
                own,
                incarnations,
                Rings.DEFAULT_QUORUM,
                new NoOpIncarnationStore(),
                entropy,
                new ReadGate(SELF.id()),
                known -> {});
        PeerSettings settings = new PeerSettings(
                SELF.id(), SELF.address(), "kvorum", new Placement(3, 150), 1_000, 100, 1_000_000, () -> 1 << 20);
        Peers peers = new Peers(
                this::answered,
                settings,
                membership,
                watch,
                new LevelMonitor(own, ownLevels, new NoOpLevelPorts()),
                clock,
                Runnable::run,
                entropy);
        membership.addListener(peers);
        return peers;
    }

    @Test
    void heartbeats_do_not_pile_up_at_a_slow_peer() {
        heldPings = new ArrayList<>();
        Peers peers = peers();
        for (int beat = 0; beat < 20; beat++) {
            peers.heartbeat();
        }
        assertThat(heldPings).hasSize(4);

        heldPings.get(0).complete(new Answer(SOURCE.id(), own, Buffer.buffer("{\"clockMillis\":1}")));
        peers.heartbeat();
        assertThat(heldPings).hasSize(5);
    }

    @Test
    void a_source_that_goes_by_the_same_member_list_gives_its_page() {
        assertThat(transfer().result().records()).containsExactly(RECORD);
        assertThat(paths).containsExactly("/internal/transfer");
    }

    @Test
    void the_page_of_a_source_that_goes_by_another_member_list_is_thrown_away_and_the_list_learned() {
        theirs = newer;
        Future<TransferPage> page = transfer();
        assertThat(page.failed()).isTrue();
        assertThat(page.cause()).hasMessage("Node node2 has a different member list");
        assertThat(membership.topology()).isEqualTo(newer);
    }

    @Test
    void a_page_of_somebody_else_at_the_address_is_not_that_of_the_source() {
        answering = "node3";
        assertThat(transfer().cause()).hasMessageContaining("is unavailable: a different node (node3) answered");
    }

    @Test
    void a_member_that_cannot_read_the_level_in_use_counts_only_after_its_upgrade() {
        ownLevels = Levels.of(SELF.id(), new SpokenLevels(9, 9, 9, 9));
        String incarnation = Incarnations.of(Incarnation.first(entropy)).ownText();

        otherHeaders = Map.of(
                InternalHeaders.INCARNATION, incarnation, InternalHeaders.LEVEL, "build=8,speaks=8,requires=8,uses=8");
        assertThat(transfer().cause()).hasMessageContaining("node2 supports only level 8");

        otherHeaders = Map.of(
                InternalHeaders.INCARNATION, incarnation, InternalHeaders.LEVEL, "build=9,speaks=9,requires=8,uses=8");
        assertThat(transfer().result().records()).containsExactly(RECORD);
    }

    /** They changed places, and only the one that answered knows it. */
    @Test
    void a_node_that_answers_in_anothers_place_is_asked_there_who_is_where() {
        membership.learn(newer);
        Member node3 = new Member("node3", SOURCE.address());
        theirs = newer.move(List.of(node3, new Member(SOURCE.id(), "localhost:3")));
        answering = node3.id();

        PeerLink link = peers().link(SOURCE.id()).orElseThrow();
        assertThat(link.request(PeerCalls.PING, null, 1_000).failed()).isTrue();

        assertThat(exchangedAt).containsExactly(SOURCE.address() + " for node3");
        assertThat(membership.topology()).isEqualTo(theirs);
    }

    @Test
    void an_acknowledgement_under_a_newer_member_list_counts_once_this_node_goes_by_that_list_too() {
        PeerLink link = peers().link(SOURCE.id()).orElseThrow();
        theirs = newer;
        saving = Future.failedFuture("no room");
        assertThat(link.store(RECORD, clock.nanoTime() + 1_000_000_000L).cause())
                .hasMessageContaining("this node (epoch 1) could not catch up");

        saving = Future.succeededFuture();
        assertThat(link.store(RECORD, clock.nanoTime() + 1_000_000_000L).succeeded())
                .isTrue();
        assertThat(membership.topology()).isEqualTo(newer);
    }

    @Test
    void a_list_is_learned_from_a_source_that_has_left_too() {
        theirs = own.leave(SOURCE.id()).join(new Member("node3", "localhost:3"));
        membership.leave(SOURCE.id());
        assertThat(transfer().failed()).isTrue();
        assertThat(membership.topology()).isEqualTo(theirs);
    }

    @Test
    void a_later_layout_is_learned_from_a_caller_whose_epoch_is_lower() {
        theirs = Topologies.withRequestedChange(own, LayoutChange.NONE);
        membership.learn(newer.leave("node3"));

        peers().catchUp(theirs.epoch(), theirs.digest(), SOURCE.address());

        assertThat(membership.topology().layout()).isEqualTo(theirs.layout());
    }

    @Test
    void an_answer_waits_for_its_own_exchange_of_member_lists_when_others_come_first() {
        Peers peers = peers();
        heldExchanges = new ArrayList<>();
        List<Answer> answers = Stream.of(
                        newer, newer.leave("node3"), newer.leave("node3").join(new Member("node4", "localhost:4")))
                .map(list -> new Answer(SOURCE.id(), list, Buffer.buffer(list.toJson())))
                .toList();

        List<Future<Void>> learnt = answers.stream()
                .map(answer -> peers.awaitTopology(SOURCE.address(), answer))
                .toList();
        for (int i = 0; i < heldExchanges.size(); i++) {
            heldExchanges.get(i).complete(answers.get(i));
        }

        assertThat(learnt).allMatch(Future::succeeded);
    }
}
