package io.kvorum.sim.expiry;

import static io.kvorum.testing.Futures.assertSucceeded;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.StorageMessages;
import io.kvorum.check.Asked;
import io.kvorum.check.Registers;
import io.kvorum.check.Told;
import io.kvorum.cluster.ClockState;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.replication.KeysRequest;
import io.kvorum.request.ListAnswer;
import io.kvorum.request.ListEntry;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.sim.clients.SimClient;
import io.kvorum.sim.cluster.SimBuild;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.paxos.RegisterClient;
import io.kvorum.sim.runtime.SimClock;
import io.kvorum.testing.Requests;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Dot;
import io.kvorum.version.Expiry;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how three simulated nodes, a, b and c, behave when clocks are hours off. */
@Tag("medium")
class ClockSchedulesTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long HOURS = 7_200_000;
    private static final long TTL_MILLIS = 1_800_000;
    private static final String KEY = Registers.PREFIX;

    private SimCluster cluster;
    private SimClient client;
    private SimNode a;
    private SimNode b;
    private SimNode c;

    private void start(SimSettings settings, List<SimBuild> builds) {
        cluster = new SimCluster(settings, builds, 1, null);
        client = new SimClient(cluster, "client", new Random(1));
        a = cluster.nodes().get(0);
        b = cluster.nodes().get(1);
        c = cluster.nodes().get(2);
        cluster.nodes().forEach(SimNode::start);
    }

    private void start(SimSettings settings) {
        start(settings, Collections.nCopies(3, SimBuild.TODAY));
        until(() -> cluster.nodes().stream().allMatch(SimNode::votes));
        pass(2);
    }

    private void startWithSession() {
        start(SimSettings.ofThreeNodes());
        assertThat(put(a, "session", Expiry.after(TTL_MILLIS)).succeeded()).isTrue();
        assertThat(put(a, "lasting", null).succeeded()).isTrue();
        assertThat(register(a, Asked.create("lock").lasting(TTL_MILLIS)).isWritten())
                .isTrue();
        pass(1);
    }

    private void pass(int seconds) {
        cluster.time().run(seconds * SECOND);
    }

    private void until(BooleanSupplier condition) {
        assertThat(cluster.time().runUntil(condition, 60 * SECOND)).isTrue();
    }

    private void kill(SimNode node) {
        node.leaveDown();
        node.kill();
    }

    private void restart(SimNode node) {
        kill(node);
        node.start();
        until(node::isUp);
    }

    private void cutOff(SimNode node) {
        for (SimNode other : cluster.nodes()) {
            cluster.network().link(node.id(), other.id()).cut = other != node;
            cluster.network().link(other.id(), node.id()).cut = other != node;
        }
    }

    private long now() {
        return new SimClock(cluster.time()).wallMillis();
    }

    private static ClockState state(SimNode node) {
        return node.process().clock().state();
    }

    private <A> Future<A> ask(SimNode node, BusMessage<A> question) {
        List<Future<A>> answer = new ArrayList<>();
        client.call(node, question, answer::add);
        until(() -> !answer.isEmpty());
        return answer.get(0);
    }

    private Future<WriteAnswer> put(SimNode node, String key, Expiry expiry) {
        return write(node, key, Value.text("of " + node.id()), RequestOptions.NONE.with(RequestFields.TTL, expiry));
    }

    private Future<WriteAnswer> write(SimNode node, String key, Value value, RequestOptions options) {
        return ask(
                node, new CoordinatorMessages.Write(Requests.write(key, value, options, client.deadline(), false)));
    }

    private Future<ReadAnswer> get(SimNode node, String key, QuorumLevel r) {
        return ask(node, new CoordinatorMessages.Read(Requests.read(key, r, client.deadline())));
    }

    private List<String> values(SimNode node, String key) {
        Future<ReadAnswer> read = get(node, key, null);
        assertSucceeded(read);
        return read.result().versioned().values().stream()
                .map(value -> value.value().asText())
                .toList();
    }

    /** Lists the keys, or returns null if the request fails. */
    private List<String> keys(SimNode node) {
        List<ListAnswer> page = new ArrayList<>();
        client.list(node, null, 10, page::add);
        until(() -> !page.isEmpty());
        return page.get(0) == null
                ? null
                : page.get(0).entries().stream().map(ListEntry::key).toList();
    }

    private Told register(SimNode node, Asked asked) {
        List<Told> told = new ArrayList<>();
        new RegisterClient(cluster, new Random(1)).call(node, KEY, asked, !asked.equals(Asked.GET), told::add);
        until(() -> !told.isEmpty());
        return told.get(0);
    }

    private static void assertRefused(Future<?> answer) {
        assertThat(answer.cause())
                .isInstanceOfSatisfying(KvorumException.class, refusal -> assertThat(refusal.code())
                        .isEqualTo(FailureCode.UNAVAILABLE))
                .hasMessageFindingMatch("its clock may be wrong|has not yet compared its clock");
    }

    private void assertGoesByTheRightTime(SimNode node) {
        WriteAnswer written = put(node, "new", Expiry.after(TTL_MILLIS)).result();
        assertThat(written.timestamp().millis()).isBetween(now() - 1_000, now() + 1_000);
        assertThat(written.versioned().last().expiresMillis() - TTL_MILLIS).isBetween(now() - 1_000, now() + 1_000);
        pass(2);
        assertThat(values(node, "session")).hasSize(1);
        assertThat(keys(node)).containsExactlyInAnyOrder("session", "lasting", "new", KEY);
        assertThat(register(node, Asked.create("thief")).outcome()).isEqualTo(Told.Outcome.CONDITION_FAILED);
        assertThat(node.state(KEY).promised().millis()).isLessThan(now() + 1_000);
    }

    @ParameterizedTest
    @ValueSource(longs = {HOURS, -HOURS})
    void node_whose_clock_jumps_goes_by_the_others_from_its_next_request_on(long skew) {
        startWithSession();

        c.clock().skew(skew);

        assertGoesByTheRightTime(c);
        assertThat(List.of(state(a), state(b), state(c)))
                .containsExactly(ClockState.OK, ClockState.OK, ClockState.WRONG);
        c.clock().skew(0);
        assertGoesByTheRightTime(c);
        assertThat(state(c)).isEqualTo(ClockState.OK);
    }

    @ParameterizedTest
    @ValueSource(longs = {HOURS, -HOURS})
    void node_that_starts_with_a_wrong_clock_compares_it_before_its_first_request(long skew) {
        startWithSession();
        c.clock().skew(skew);
        kill(c);
        c.start();
        until(c::isUp);

        // With w=1 the node could acknowledge this before it has contacted any peer.
        Future<WriteAnswer> first =
                write(c, "new", Value.text("v"), RequestOptions.NONE.with(RequestFields.W, QuorumLevel.ONE));

        assertThat(first.result().timestamp().millis()).isBetween(now() - 1_000, now() + 1_000);
        assertGoesByTheRightTime(c);
    }

    @Test
    void node_that_jumps_is_known_to_be_the_wrong_one_of_two() {
        startWithSession();
        kill(b);
        restart(a);
        restart(c);
        pass(3);

        c.clock().skew(HOURS);
        pass(2);

        assertThat(List.of(state(a), state(c))).containsExactly(ClockState.OK, ClockState.WRONG);
        assertGoesByTheRightTime(a);
        assertGoesByTheRightTime(c);
    }

    @Test
    void node_that_jumps_while_it_is_cut_off_refuses_what_needs_the_time() {
        startWithSession();
        cutOff(c);
        pass(2);

        c.clock().skew(HOURS);

        assertRefused(get(c, "session", QuorumLevel.ONE));
        assertRefused(put(c, "new", Expiry.after(TTL_MILLIS)));
        assertThat(get(c, "lasting", QuorumLevel.ONE).succeeded()).isTrue();
        cluster.network().healAll();
        pass(3);
        assertGoesByTheRightTime(c);
    }

    @Test
    void two_nodes_that_cannot_tell_who_is_wrong_end_no_value() {
        startWithSession();
        kill(b);
        kill(a);
        c.clock().skew(HOURS);
        restart(c);
        a.start();
        pass(5);

        assertThat(List.of(state(a), state(c))).containsOnly(ClockState.DISPUTED);
        assertRefused(get(c, "session", null));
        assertRefused(get(c, KEY, QuorumLevel.LINEARIZABLE));
        assertRefused(put(c, "lasting", null));
        assertRefused(put(a, "new", Expiry.after(TTL_MILLIS)));
        assertRefused(ask(c, new CoordinatorMessages.ListHeld(new KeysRequest("", null, 9, 999), client.deadline())));
        assertThat(keys(c)).isNull();
        assertThat(register(c, Asked.GET)).isEqualTo(Told.NOTHING);
        assertThat(c.state(KEY).promised().millis()).isLessThan(now());
        assertThat(put(a, "lasting", null).succeeded()).isTrue();
        assertThat(values(c, "lasting")).hasSize(1);

        b.start();
        pass(5);
        assertGoesByTheRightTime(c);
    }

    @Test
    void clocks_that_are_all_set_together_are_followed() {
        startWithSession();

        cluster.nodes().forEach(node -> node.clock().skew(HOURS));

        assertThat(values(a, "session")).isEmpty();
        assertThat(register(b, Asked.create("next")).isWritten()).isTrue();
        pass(30);
        assertThat(cluster.nodes()).allSatisfy(node -> {
            assertThat(state(node)).isEqualTo(ClockState.OK);
            assertThat(node.held("session")).isNull();
        });
    }

    @Test
    void node_with_a_wrong_clock_removes_nothing_until_it_is_right() {
        start(SimSettings.ofThreeNodes().purging());
        c.clock().skew(HOURS);
        put(a, "ended", Expiry.after(1_000));
        write(a, "deleted", null, RequestOptions.NONE);

        pass(2 * SimSettings.SHORT_KEEP_SECONDS);

        assertThat(a.held("ended")).isNull();
        assertThat(c.held("ended")).isNotNull();
        assertThat(c.held("deleted")).isNotNull();
        c.clock().skew(0);
        until(() -> c.held("ended") == null && c.held("deleted") == null);
    }

    @Test
    void node_with_a_wrong_clock_keeps_its_hints() {
        start(SimSettings.ofThreeNodes().purging());
        kill(b);
        c.clock().skew(HOURS);
        put(c, "ended", Expiry.after(1_000));

        pass(20);

        assertThat(c.process().coordinator().repair().hintedHandoff().waiting(b.id()))
                .isOne();
        c.clock().skew(0);
        until(() -> c.process().coordinator().repair().hintedHandoff().waiting(b.id()) == 0);
    }

    /** Stores a record directly on one node, as an older release with a wrong clock might have left it. */
    private void leaveAt(SimNode node, String key, Versioned state) {
        assertThat(ask(node, new StorageMessages.Receive(List.of(Record.of(key, state))))
                        .succeeded())
                .isTrue();
    }

    @Test
    void promise_from_the_future_stops_no_round_that_needs_its_replica() {
        start(SimSettings.ofThreeNodes());
        leaveAt(c, KEY, Versioned.empty().promising(HybridTimestamp.ofMillis(now() + HOURS)));
        kill(a);

        Told created = register(b, Asked.create("first").lasting(5_000));

        assertThat(created.isWritten()).isTrue();
        assertThat(register(c, Asked.create("second")).outcome()).isEqualTo(Told.Outcome.CONDITION_FAILED);
        pass(6);
        assertThat(register(c, Asked.create("third")).isWritten()).isTrue();
        assertThat(put(b, "other", null).result().timestamp().millis()).isLessThan(now() + 1_000);
    }

    @Test
    void value_from_the_future_can_be_replaced_through_every_node() {
        start(SimSettings.ofThreeNodes());
        HybridTimestamp future = HybridTimestamp.ofMillis(now() + HOURS);
        leaveAt(
                c,
                "k",
                Versioned.empty().write(new Dot("old", 1), future, null, Value.text("old"), ConflictPolicy.LWW));

        for (SimNode node : List.of(c, a, b)) {
            assertThat(put(node, "k", null).succeeded()).isTrue();
            assertThat(values(c, "k")).containsExactly("of " + node.id());
            assertThat(put(node, "other", null).result().timestamp().millis()).isLessThan(now() + 1_000);
        }
    }

    @Test
    void released_node_tells_no_clock_and_its_timestamps_from_the_future_are_refused() {
        start(SimSettings.ofThreeNodes(), List.of(SimBuild.TODAY, SimBuild.HELD, SimBuild.RELEASED));
        pass(5);

        c.clock().skew(HOURS);
        pass(2);

        assertThat(List.of(state(a), state(b))).containsOnly(ClockState.OK);
        assertThat(put(c, "k", null).failed()).isTrue();
        assertThat(a.held("k")).isNull();
    }
}
