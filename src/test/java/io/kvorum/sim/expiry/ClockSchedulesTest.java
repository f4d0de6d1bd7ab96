package io.kvorum.sim.expiry;

import static io.kvorum.testing.Futures.assertSucceeded;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.StorageMessages;
import io.kvorum.check.RegisterOperation;
import io.kvorum.check.RegisterResult;
import io.kvorum.check.Registers;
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
    private static final long TWO_HOURS_MILLIS = 7_200_000;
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
        await(() -> cluster.nodes().stream().allMatch(SimNode::canVote));
        advanceSeconds(2);
    }

    private void startWithSession() {
        start(SimSettings.ofThreeNodes());
        assertThat(put(a, "session", Expiry.after(TTL_MILLIS)).succeeded()).isTrue();
        assertThat(put(a, "lasting", null).succeeded()).isTrue();
        assertThat(callRegister(a, RegisterOperation.create("lock").lasting(TTL_MILLIS))
                        .isWritten())
                .isTrue();
        advanceSeconds(1);
    }

    private void advanceSeconds(int seconds) {
        cluster.time().advance(seconds * SECOND);
    }

    private void await(BooleanSupplier condition) {
        assertThat(cluster.time().runUntil(condition, 60 * SECOND)).isTrue();
    }

    private void kill(SimNode node) {
        node.disableAutoRestart();
        node.kill();
    }

    private void restart(SimNode node) {
        kill(node);
        node.start();
        await(node::isUp);
    }

    private void isolate(SimNode node) {
        for (SimNode other : cluster.nodes()) {
            cluster.network().link(node.id(), other.id()).partitioned = other != node;
            cluster.network().link(other.id(), node.id()).partitioned = other != node;
        }
    }

    private long trueTimeMillis() {
        return new SimClock(cluster.time()).wallMillis();
    }

    private static ClockState clockState(SimNode node) {
        return node.process().clock().state();
    }

    private <A> Future<A> request(SimNode node, BusMessage<A> message) {
        List<Future<A>> response = new ArrayList<>();
        client.call(node, message, response::add);
        await(() -> !response.isEmpty());
        return response.get(0);
    }

    private Future<WriteAnswer> put(SimNode node, String key, Expiry expiry) {
        return write(node, key, Value.text("of " + node.id()), RequestOptions.NONE.with(RequestFields.TTL, expiry));
    }

    private Future<WriteAnswer> write(SimNode node, String key, Value value, RequestOptions options) {
        return request(
                node, new CoordinatorMessages.Write(Requests.write(key, value, options, client.deadline(), false)));
    }

    private Future<ReadAnswer> get(SimNode node, String key, QuorumLevel r) {
        return request(node, new CoordinatorMessages.Read(Requests.read(key, r, client.deadline())));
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
        await(() -> !page.isEmpty());
        return page.get(0) == null
                ? null
                : page.get(0).entries().stream().map(ListEntry::key).toList();
    }

    private RegisterResult callRegister(SimNode node, RegisterOperation operation) {
        List<RegisterResult> result = new ArrayList<>();
        new RegisterClient(cluster, new Random(1))
                .call(node, KEY, operation, !operation.equals(RegisterOperation.GET), result::add);
        await(() -> !result.isEmpty());
        return result.get(0);
    }

    private static void assertRefused(Future<?> response) {
        assertThat(response.cause())
                .isInstanceOfSatisfying(KvorumException.class, refusal -> assertThat(refusal.code())
                        .isEqualTo(FailureCode.UNAVAILABLE))
                .hasMessageFindingMatch("its clock may be wrong|has not yet compared its clock");
    }

    private void assertUsesCorrectTime(SimNode node) {
        WriteAnswer written = put(node, "new", Expiry.after(TTL_MILLIS)).result();
        assertThat(written.timestamp().millis()).isBetween(trueTimeMillis() - 1_000, trueTimeMillis() + 1_000);
        assertThat(written.versioned().last().expiresMillis() - TTL_MILLIS)
                .isBetween(trueTimeMillis() - 1_000, trueTimeMillis() + 1_000);
        advanceSeconds(2);
        assertThat(values(node, "session")).hasSize(1);
        assertThat(keys(node)).containsExactlyInAnyOrder("session", "lasting", "new", KEY);
        assertThat(callRegister(node, RegisterOperation.create("thief")).outcome())
                .isEqualTo(RegisterResult.Outcome.CONDITION_FAILED);
        assertThat(node.storedState(KEY).promised().millis()).isLessThan(trueTimeMillis() + 1_000);
    }

    @ParameterizedTest
    @ValueSource(longs = {TWO_HOURS_MILLIS, -TWO_HOURS_MILLIS})
    void node_whose_clock_jumps_uses_the_time_of_its_peers_from_the_next_request(long skew) {
        startWithSession();

        c.clock().setOffset(skew);

        assertUsesCorrectTime(c);
        assertThat(List.of(clockState(a), clockState(b), clockState(c)))
                .containsExactly(ClockState.OK, ClockState.OK, ClockState.WRONG);
        c.clock().setOffset(0);
        assertUsesCorrectTime(c);
        assertThat(clockState(c)).isEqualTo(ClockState.OK);
    }

    @ParameterizedTest
    @ValueSource(longs = {TWO_HOURS_MILLIS, -TWO_HOURS_MILLIS})
    void node_that_starts_with_a_wrong_clock_compares_it_before_its_first_request(long skew) {
        startWithSession();
        c.clock().setOffset(skew);
        kill(c);
        c.start();
        await(c::isUp);

        // With w=1 the node could acknowledge this before it has contacted any peer.
        Future<WriteAnswer> first =
                write(c, "new", Value.text("v"), RequestOptions.NONE.with(RequestFields.W, QuorumLevel.ONE));

        assertThat(first.result().timestamp().millis()).isBetween(trueTimeMillis() - 1_000, trueTimeMillis() + 1_000);
        assertUsesCorrectTime(c);
    }

    @Test
    void of_two_nodes_the_one_whose_clock_jumped_is_identified_as_wrong() {
        startWithSession();
        kill(b);
        restart(a);
        restart(c);
        advanceSeconds(3);

        c.clock().setOffset(TWO_HOURS_MILLIS);
        advanceSeconds(2);

        assertThat(List.of(clockState(a), clockState(c))).containsExactly(ClockState.OK, ClockState.WRONG);
        assertUsesCorrectTime(a);
        assertUsesCorrectTime(c);
    }

    @Test
    void node_whose_clock_jumps_while_it_is_isolated_refuses_requests_that_need_the_time() {
        startWithSession();
        isolate(c);
        advanceSeconds(2);

        c.clock().setOffset(TWO_HOURS_MILLIS);

        assertRefused(get(c, "session", QuorumLevel.ONE));
        assertRefused(put(c, "new", Expiry.after(TTL_MILLIS)));
        assertThat(get(c, "lasting", QuorumLevel.ONE).succeeded()).isTrue();
        cluster.network().healAll();
        advanceSeconds(3);
        assertUsesCorrectTime(c);
    }

    @Test
    void two_nodes_that_cannot_tell_whose_clock_is_wrong_expire_no_value() {
        startWithSession();
        kill(b);
        kill(a);
        c.clock().setOffset(TWO_HOURS_MILLIS);
        restart(c);
        a.start();
        advanceSeconds(5);

        assertThat(List.of(clockState(a), clockState(c))).containsOnly(ClockState.DISPUTED);
        assertRefused(get(c, "session", null));
        assertRefused(get(c, KEY, QuorumLevel.LINEARIZABLE));
        assertRefused(put(c, "lasting", null));
        assertRefused(put(a, "new", Expiry.after(TTL_MILLIS)));
        assertRefused(
                request(c, new CoordinatorMessages.ListHeld(new KeysRequest("", null, 9, 999), client.deadline())));
        assertThat(keys(c)).isNull();
        assertThat(callRegister(c, RegisterOperation.GET)).isEqualTo(RegisterResult.NOTHING);
        assertThat(c.storedState(KEY).promised().millis()).isLessThan(trueTimeMillis());
        assertThat(put(a, "lasting", null).succeeded()).isTrue();
        assertThat(values(c, "lasting")).hasSize(1);

        b.start();
        advanceSeconds(5);
        assertUsesCorrectTime(c);
    }

    @Test
    void simultaneous_jump_of_all_clocks_is_accepted() {
        startWithSession();

        cluster.nodes().forEach(node -> node.clock().setOffset(TWO_HOURS_MILLIS));

        assertThat(values(a, "session")).isEmpty();
        assertThat(callRegister(b, RegisterOperation.create("next")).isWritten())
                .isTrue();
        advanceSeconds(30);
        assertThat(cluster.nodes()).allSatisfy(node -> {
            assertThat(clockState(node)).isEqualTo(ClockState.OK);
            assertThat(node.storedRecord("session")).isNull();
        });
    }

    @Test
    void node_with_a_wrong_clock_removes_nothing_until_it_is_right() {
        start(SimSettings.ofThreeNodes().purging());
        c.clock().setOffset(TWO_HOURS_MILLIS);
        put(a, "ended", Expiry.after(1_000));
        write(a, "deleted", null, RequestOptions.NONE);

        advanceSeconds(2 * SimSettings.SHORT_KEEP_SECONDS);

        assertThat(a.storedRecord("ended")).isNull();
        assertThat(c.storedRecord("ended")).isNotNull();
        assertThat(c.storedRecord("deleted")).isNotNull();
        c.clock().setOffset(0);
        await(() -> c.storedRecord("ended") == null && c.storedRecord("deleted") == null);
    }

    @Test
    void node_with_a_wrong_clock_keeps_its_hints() {
        start(SimSettings.ofThreeNodes().purging());
        kill(b);
        c.clock().setOffset(TWO_HOURS_MILLIS);
        put(c, "ended", Expiry.after(1_000));

        advanceSeconds(20);

        assertThat(c.process().coordinator().repair().hintedHandoff().waiting(b.id()))
                .isOne();
        c.clock().setOffset(0);
        await(() -> c.process().coordinator().repair().hintedHandoff().waiting(b.id()) == 0);
    }

    /** Stores a record directly on one node, as an older release with a wrong clock might have left it. */
    private void injectRecord(SimNode node, String key, Versioned state) {
        assertThat(request(node, new StorageMessages.Receive(List.of(Record.of(key, state))))
                        .succeeded())
                .isTrue();
    }

    @Test
    void promise_from_the_future_stops_no_round_that_needs_its_replica() {
        start(SimSettings.ofThreeNodes());
        injectRecord(
                c, KEY, Versioned.empty().promising(HybridTimestamp.ofMillis(trueTimeMillis() + TWO_HOURS_MILLIS)));
        kill(a);

        RegisterResult created =
                callRegister(b, RegisterOperation.create("first").lasting(5_000));

        assertThat(created.isWritten()).isTrue();
        assertThat(callRegister(c, RegisterOperation.create("second")).outcome())
                .isEqualTo(RegisterResult.Outcome.CONDITION_FAILED);
        advanceSeconds(6);
        assertThat(callRegister(c, RegisterOperation.create("third")).isWritten())
                .isTrue();
        assertThat(put(b, "other", null).result().timestamp().millis()).isLessThan(trueTimeMillis() + 1_000);
    }

    @Test
    void value_from_the_future_can_be_replaced_through_every_node() {
        start(SimSettings.ofThreeNodes());
        HybridTimestamp future = HybridTimestamp.ofMillis(trueTimeMillis() + TWO_HOURS_MILLIS);
        injectRecord(
                c,
                "k",
                Versioned.empty().write(new Dot("old", 1), future, null, Value.text("old"), ConflictPolicy.LWW));

        for (SimNode node : List.of(c, a, b)) {
            assertThat(put(node, "k", null).succeeded()).isTrue();
            assertThat(values(c, "k")).containsExactly("of " + node.id());
            assertThat(put(node, "other", null).result().timestamp().millis()).isLessThan(trueTimeMillis() + 1_000);
        }
    }
}
