package io.kvorum.sim.locks;

import static io.kvorum.testing.Futures.assertSucceeded;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.request.ETags;
import io.kvorum.request.QueuePlace;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.sim.clients.SimProxy;
import io.kvorum.sim.cluster.SimBuild;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.locks.LockClient.Style;
import io.kvorum.sim.locks.LockClient.Terms;
import io.kvorum.sim.locks.LockHistory.Grant;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The queue of a lock on four nodes, in virtual time. Node 0 is the key's home, 1 and 2 are its other replicas, and 3 is none. */
class QueueSchedulesTest {
    private static final long MILLI = 1_000_000;
    private static final long LEASE_MILLIS = 20_000;
    private static final long PATIENT = 60_000;
    private static final long STEP_MILLIS = 30;
    private static final long RESERVATION_MILLIS = 3_000;

    /** After this time a waiter no longer asks for the whole lease. */
    private static final long UNTIL_RESERVING_MILLIS = 1_100;

    private static final int NODES = 4;

    private final SimCluster cluster = new SimCluster(
            SimSettings.of(NODES),
            Collections.nCopies(NODES, SimBuild.TODAY),
            1,
            Boolean.getBoolean("script.log") ? System.out::println : null);
    private final LockHistory history = new LockHistory(cluster, false);
    private final Random random = new Random(1);
    private final List<SimNode> nodes = new ArrayList<>();
    private int clients;

    @BeforeEach
    void start() {
        cluster.nodes().forEach(SimNode::start);
        await(() -> cluster.nodes().stream().allMatch(SimNode::canVote), PATIENT);
        nodes.addAll(cluster.replicas(cluster.nodes().get(0).process().topology(), LockClient.KEY));
        cluster.nodes().stream().filter(node -> !nodes.contains(node)).forEach(nodes::add);
        advance(2_000);
    }

    private void advance(long millis) {
        cluster.time().advance(millis * MILLI);
        cluster.history().verify();
    }

    private void await(BooleanSupplier condition, long millis) {
        boolean isMet = cluster.time().runUntil(condition, millis * MILLI);
        cluster.history().verify();
        assertThat(isMet).as("whether it happened within %d ms", millis).isTrue();
    }

    private Grant granted(Future<Grant> acquisition, long withinMillis) {
        await(acquisition::isComplete, withinMillis);
        assertThat(acquisition.result()).as("the grant").isNotNull();
        return acquisition.result();
    }

    private LockClient client(int node) {
        return client(() -> nodes.get(node), Style.QUEUES, LEASE_MILLIS);
    }

    private LockClient client(Supplier<SimNode> node, Style style, long leaseMillis) {
        return new LockClient(cluster, history, "client" + clients++, new Terms(style, leaseMillis, 0), node, random);
    }

    private Future<Grant> waits(LockClient client) {
        Future<Grant> acquisition = client.acquire(PATIENT);
        advance(STEP_MILLIS);
        assertThat(acquisition.isComplete()).isFalse();
        return acquisition;
    }

    private int waitingAt(int node) {
        return nodes.get(node).process().coordinator().paxos().waitingInserts();
    }

    /** Lets a client take the lock again and again, and returns the lengths of its waits in milliseconds. */
    private List<Long> loop(LockClient client, long holdMillis) {
        List<Long> waits = new ArrayList<>();
        relock(client, holdMillis, waits);
        return waits;
    }

    private void relock(LockClient client, long holdMillis, List<Long> waits) {
        long sinceNanos = cluster.time().nowNanos();
        client.acquire(PATIENT).onSuccess(grant -> {
            waits.add((cluster.time().nowNanos() - sinceNanos) / MILLI);
            cluster.time().schedule(holdMillis * MILLI, () -> client.release(grant)
                    .onComplete(released -> relock(client, holdMillis, waits)));
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"QUEUES", "QUEUES_WITHOUT_IDS"})
    void waiters_at_all_nodes_get_the_lock_in_their_order_and_each_in_the_round_of_the_release(Style style) {
        LockClient holder = client(2);
        Grant held = granted(holder.acquire(0), STEP_MILLIS);
        advance(500);
        List<LockClient> waiters = List.of(1, 3, 0, 2).stream()
                .map(node -> client(() -> nodes.get(node), style, LEASE_MILLIS))
                .toList();
        List<Future<Grant>> acquisitions = waiters.stream().map(this::waits).toList();
        // The waits outlast several requests.
        advance(5_000);
        assertThat(waitingAt(0)).isEqualTo(waiters.size());

        for (int i = 0; i < waiters.size(); i++) {
            Future<WriteAnswer> release = holder.release(held);
            held = granted(acquisitions.get(i), STEP_MILLIS);
            holder = waiters.get(i);
            advance(150);

            assertThat(held.wasQueued()).isTrue();
            assertThat(held.token())
                    .isEqualTo(assertSucceeded(release).timestamp().packed());
        }
        assertThat(waitingAt(0)).isZero();
    }

    @Test
    void a_holder_that_relocks_at_an_idle_replica_goes_to_the_back_of_the_queue() {
        LockClient holder = client(1);
        Grant held = granted(holder.acquire(0), STEP_MILLIS);
        Future<Grant> waiter = waits(client(0));
        advance(500);

        Future<WriteAnswer> release = holder.release(held);
        Future<Grant> again = release.compose(released -> holder.acquire(PATIENT));

        assertThat(granted(waiter, STEP_MILLIS).token())
                .isEqualTo(assertSucceeded(awaited(release)).timestamp().packed());
        advance(STEP_MILLIS);
        assertThat(again.isComplete()).isFalse();
    }

    private <T> Future<T> awaited(Future<T> future) {
        await(future::isComplete, PATIENT);
        return future;
    }

    @Test
    void a_free_lock_is_taken_at_the_replica_that_is_asked() {
        LockClient lone = client(1);
        String[] paths = {"queue", "has-queue", "coordinate"};
        for (int i = 0; i < 3; i++) {
            Grant grant = granted(lone.acquire(PATIENT), STEP_MILLIS);
            assertThat(grant.wasQueued()).isFalse();
            assertSucceeded(awaited(lone.release(grant)));
        }
        assertThat(cluster.calls(paths)).isZero();
    }

    /** Delays the votes that node 1 asks for, so that a busy home preempts each of its rounds. */
    private void delayRoundsOfNode1() {
        cluster.network().setInterceptor((from, call, send) -> {
            boolean isDelayed = from.equals(nodes.get(1).id()) && call.path().equals("/internal/vote");
            if (isDelayed) {
                cluster.time().schedule(4 * MILLI, send);
            }
            return isDelayed;
        });
    }

    private void assertIsNotPassedByLaterWaiters(Future<Grant> acquisition) {
        advance(1);
        loop(client(0), 0);
        loop(client(0), 0);

        granted(acquisition, LockHistory.ROUND_NANOS / MILLI);
    }

    /** A replica that has run rounds before combines their steps, and then cannot tell whether a preempted insert was written. */
    @ParameterizedTest
    @CsvSource({"QUEUES, 0", "QUEUES, 2", "QUEUES_WITHOUT_IDS, 0", "QUEUES_WITHOUT_IDS, 2"})
    void a_waiter_whose_first_try_is_preempted_goes_to_the_home_at_once(Style style, int earlierLocks) {
        LockClient early = client(() -> nodes.get(1), style, LEASE_MILLIS);
        for (int i = 0; i < earlierLocks; i++) {
            awaited(early.release(granted(early.acquire(0), STEP_MILLIS)));
            advance(STEP_MILLIS);
        }
        delayRoundsOfNode1();

        assertIsNotPassedByLaterWaiters(early.acquire(PATIENT));

        // Only the id of a client makes it ask again, because the home has settled the first try under that id.
        assertThat(cluster.coverage().times("wait ended at a held lock"))
                .isEqualTo(style == Style.QUEUES && earlierLocks > 0 ? 1 : 0);
    }

    @Test
    void a_waiter_does_not_stay_at_a_replica_behind_a_write_that_is_preempted() {
        delayRoundsOfNode1();
        put(1, LockClient.KEY, RequestOptions.NONE.with(RequestFields.IF_NONE_MATCH, ETags.ANY));
        advance(1);

        assertIsNotPassedByLaterWaiters(client(1).acquire(PATIENT));
    }

    private void put(int node, String key, RequestOptions options) {
        WriteRequest put =
                WriteRequest.put(key, Value.text(key), options, cluster.time().nowNanos() + 1_000 * MILLI);
        nodes.get(node).receive(new CoordinatorMessages.Write(put), 1_000, response -> {}, () -> {});
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void a_waiter_that_hangs_up_delays_nobody(int node) {
        LockClient holder = client(0);
        Grant held = granted(holder.acquire(0), STEP_MILLIS);
        LockClient leaver = client(node);
        waits(leaver);
        Future<Grant> next = waits(client(2));

        leaver.hangUp();
        advance(2);
        assertThat(waitingAt(0)).isOne();
        holder.release(held);

        granted(next, STEP_MILLIS);
    }

    @Test
    void the_first_waiter_gets_the_lock_when_a_dead_holder_s_key_expires() {
        granted(client(() -> nodes.get(0), Style.QUEUES, 900).acquire(0), STEP_MILLIS);
        Future<Grant> first = waits(client(1));
        Future<Grant> second = waits(client(0));

        granted(first, 900);

        assertThat(second.isComplete()).isFalse();
    }

    @Test
    void a_read_just_before_the_expiry_does_not_delay_the_waiter() {
        granted(client(() -> nodes.get(0), Style.QUEUES, 900).acquire(0), STEP_MILLIS);
        Future<Grant> waiter = waits(client(0));
        advance(900 - STEP_MILLIS - 10);

        client(0).read();

        granted(waiter, STEP_MILLIS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"killed", "frozen", "stopped", "drained"})
    void the_loss_of_the_home_fails_no_wait_and_keeps_the_order(String loss) {
        LockClient holder = client(1);
        Grant held = granted(holder.acquire(0), STEP_MILLIS);
        List<LockClient> waiters = List.of(client(2), client(3), client(1));
        List<Future<Grant>> acquisitions = waiters.stream().map(this::waits).toList();

        SimNode home = nodes.get(0);
        home.disableAutoRestart();
        switch (loss) {
            case "killed" -> home.kill();
            case "frozen" -> home.pause();
            case "drained" -> home.process().drain();
            default -> home.stop();
        }
        // A node that is no replica stays with a home that still responds, until that request's wait ends.
        boolean responds = loss.equals("drained");
        await(() -> waitingAt(1) == waiters.size(), responds ? 2_500 : 1_000);

        for (int i = 0; i < waiters.size(); i++) {
            holder.release(held);
            held = granted(acquisitions.get(i), 2 * STEP_MILLIS);
            holder = waiters.get(i);
        }
    }

    /** The close of the first attempt's connection does not reach the home. */
    @Test
    void an_attempt_that_was_repeated_elsewhere_neither_gets_the_lock_nor_holds_up_the_queue() {
        LockClient holder = client(0);
        Grant held = granted(holder.acquire(0), STEP_MILLIS);
        LockClient cutOff = client(1);
        waits(cutOff);
        Future<Grant> next = waits(client(0));
        cluster.network().link(nodes.get(1).id(), nodes.get(0).id()).partitioned = true;
        await(() -> waitingAt(1) == 1, 1_000);
        cutOff.hangUp();
        cluster.network().healAll();
        advance(STEP_MILLIS);
        assertThat(waitingAt(0)).isEqualTo(2);

        holder.release(held);

        granted(next, STEP_MILLIS);
    }

    @Test
    void a_busy_queue_never_pauses_for_a_client_that_polls() {
        List<List<Long>> waits = List.of(loop(client(0), 20), loop(client(1), 20), loop(client(3), 20));
        loop(client(() -> nodes.get(2), Style.POLLS, LEASE_MILLIS), 0);
        advance(1_000);
        waits.forEach(List::clear);

        advance(4_000);

        assertThat(waits)
                .allSatisfy(own -> assertThat(own).hasSizeGreaterThan(40).allMatch(millis -> millis < 100));
    }

    private LockClient reserving(int node) {
        return client(() -> nodes.get(node), Style.RESERVES, LEASE_MILLIS);
    }

    @Test
    void waiters_that_vanish_together_cost_the_next_one_reservation() {
        LockClient holder = client(0);
        Grant held = granted(holder.acquire(0), STEP_MILLIS);
        List<LockClient> gone = List.of(reserving(0), reserving(1), reserving(3));
        gone.forEach(this::waits);
        Future<Grant> next = waits(reserving(2));
        advance(UNTIL_RESERVING_MILLIS);
        gone.forEach(LockClient::vanish);

        holder.release(held);

        granted(next, RESERVATION_MILLIS + 4 * STEP_MILLIS);
        assertThat(cluster.coverage().times("key granted to a vanished waiter")).isOne();
    }

    @ParameterizedTest
    @ValueSource(longs = {100, 400, 900})
    void a_waiter_that_vanishes_in_its_first_second_soon_leaves_the_queue(long afterMillis) {
        LockClient holder = client(0);
        Grant held = granted(holder.acquire(0), STEP_MILLIS);
        LockClient gone = reserving(1);
        gone.acquire(10_000);
        advance(afterMillis);
        gone.vanish();
        Future<Grant> next = reserving(2).acquire(10_000);
        advance(300);

        holder.release(held);

        granted(next, STEP_MILLIS);
    }

    /** The first waiter has just asked again, so the other's request is the older one. */
    @ParameterizedTest
    @ValueSource(longs = {320, 570, 820, 1080})
    void a_waiter_keeps_its_place_from_one_brief_wait_to_the_next(long afterMillis) {
        LockClient holder = client(0);
        Grant held = granted(holder.acquire(0), STEP_MILLIS);
        Future<Grant> first = reserving(1).acquire(10_000);
        advance(125);
        reserving(2).acquire(10_000);
        advance(afterMillis - 125);

        holder.release(held);

        granted(first, 2 * STEP_MILLIS);
    }

    @Test
    void a_waiter_that_stalls_beyond_its_reservation_gets_the_lock_after_the_next_holder() {
        LockClient holder = client(0);
        Grant held = granted(holder.acquire(0), STEP_MILLIS);
        LockClient slow = reserving(1);
        LockClient next = reserving(2);
        slow.stallBeforeConfirming(RESERVATION_MILLIS + 500);
        Future<Grant> stalled = waits(slow);
        Future<Grant> passing = waits(next);
        advance(UNTIL_RESERVING_MILLIS);

        holder.release(held);
        Grant passed = granted(passing, RESERVATION_MILLIS + 4 * STEP_MILLIS);
        advance(1_000);
        assertThat(stalled.isComplete()).isFalse();
        next.release(passed);

        assertThat(granted(stalled, STEP_MILLIS).token()).isGreaterThan(passed.token());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void no_wait_ends_before_its_time(int node) {
        granted(client(0).acquire(0), STEP_MILLIS);

        Future<Grant> shortWait = client(node).acquire(50);
        advance(50);

        assertThat(shortWait.isComplete()).isFalse();
        assertThat(cluster.coverage().times("wait ended at a held lock")).isZero();
    }

    /** Leaves these nodes just within the reserve, which only deletes may use. */
    private void fillDisks(List<SimNode> full) {
        full.forEach(node -> node.disk().setCapacity(node.disk().usedBytes() + 2_998));
        // A node samples its free space only after a write.
        for (String key : List.of("a", "b", "c")) {
            put(0, key, RequestOptions.NONE);
        }
        advance(STEP_MILLIS);
    }

    /** A client with ids would repeat a release that has failed, and so hide the failure. */
    private LockClient clientWithoutIds(int node) {
        return client(() -> nodes.get(node), Style.QUEUES_WITHOUT_IDS, LEASE_MILLIS);
    }

    @Test
    void a_release_passes_on_full_disks_although_no_waiter_can_get_the_lock() {
        LockClient holder = clientWithoutIds(0);
        Grant held = granted(holder.acquire(0), STEP_MILLIS);
        List<Future<Grant>> acquisitions =
                Stream.generate(() -> waits(client(0))).limit(12).toList();
        fillDisks(nodes);

        Future<WriteAnswer> release = awaited(holder.release(held));

        advance(STEP_MILLIS);
        assertSucceeded(release);
        assertThat(acquisitions).noneMatch(Future::isComplete);
    }

    /** The home would store a round with the waiter, and every later round would then have to propose the waiter's value. */
    @Test
    void a_release_passes_if_only_the_home_has_room() {
        LockClient holder = clientWithoutIds(0);
        Grant held = granted(holder.acquire(0), STEP_MILLIS);
        waits(client(0));
        fillDisks(nodes.subList(1, NODES));
        advance(QueuePlace.LONGEST_WAIT_MILLIS);

        assertSucceeded(awaited(holder.release(held)));
    }

    @Test
    void copy_of_a_granted_insert_gets_the_grant_instead_of_waiting_for_its_own_lease() {
        cluster.putBehind(new SimProxy(cluster, 1));
        List<Long> waits = loop(client(0), STEP_MILLIS);
        loop(client(1), STEP_MILLIS);

        await(() -> waits.size() >= 12, 10 * PATIENT);

        cluster.coverage().requireAll(SimProxy.REPEATED);
        assertThat(waits).allMatch(millis -> millis < LEASE_MILLIS);
    }
}
