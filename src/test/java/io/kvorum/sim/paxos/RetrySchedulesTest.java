package io.kvorum.sim.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.check.RegisterOperation;
import io.kvorum.check.RegisterResult;
import io.kvorum.check.RegisterResult.Outcome;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.paxos.PaxosScript.Calls;
import io.kvorum.sim.paxos.PaxosScript.Hold;
import io.kvorum.sim.paxos.PaxosScript.Pending;
import io.kvorum.version.Attributes;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Receipts;
import io.kvorum.version.Record;
import io.kvorum.version.Versioned;
import io.kvorum.version.Window;
import io.kvorum.version.WriteId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Retries, duplicates and delayed attempts of writes with an id. The replicas are a (the key's home), b and c; x and y
 * are not replicas.
 */
@Tag("long")
class RetrySchedulesTest {
    private static final long WINDOW_MILLIS = 100;
    /** By this time, the anti-entropy that follows a start has ended, and repairs nothing in a hint's place. */
    private static final long FIRST_ANTI_ENTROPY_MILLIS = 60_000;

    private static final Tuning WITH_RETRIES = Tuning.NONE.asIfLarge();

    private final PaxosScript script = new PaxosScript(WITH_RETRIES);
    private final SimNode a = script.replica(0);
    private final SimNode b = script.replica(1);
    private final SimNode c = script.replica(2);
    private final SimNode x = script.coordinator(0);
    private final SimNode y = script.coordinator(1);

    private RequestOptions id(String client) {
        return id(client, 0);
    }

    private RequestOptions id(String client, long aheadMillis) {
        return RequestOptions.NONE.with(
                RequestFields.ID, new WriteId(HybridTimestamp.ofMillis(script.nowMillis() + aheadMillis), client));
    }

    private static RequestOptions firstAttempt(RequestOptions id) {
        return id.with(RequestFields.FIRST, true);
    }

    private RequestOptions windowFromNow(RequestOptions id) {
        long now = script.nowMillis();
        return id.with(
                RequestFields.WINDOW,
                new Window(HybridTimestamp.ofMillis(now), HybridTimestamp.ofMillis(now + WINDOW_MILLIS)));
    }

    private RegisterResult send(SimNode node, RegisterOperation operation, RequestOptions options) {
        return script.attempt(node, operation, options).awaitResult();
    }

    private void assertEveryMajorityReads(String value) {
        for (SimNode excluded : List.of(a, b, c)) {
            assertThat(script.readWithout(excluded).value()).isEqualTo(value);
        }
    }

    @Test
    void retries_get_the_original_responses_although_the_key_has_changed_since() {
        Map<RequestOptions, RegisterOperation> calls = new LinkedHashMap<>();
        List<RegisterResult> original = new ArrayList<>();
        for (RegisterOperation operation : List.of(
                RegisterOperation.TAKE,
                RegisterOperation.create("5"),
                RegisterOperation.create("6"),
                RegisterOperation.add(1),
                RegisterOperation.add(9, 7),
                RegisterOperation.TAKE,
                RegisterOperation.put("8"))) {
            RequestOptions id = id("shop");
            calls.put(id, operation);
            original.add(send(x, operation, id));
        }
        script.call(x, RegisterOperation.add(100));

        List<RegisterResult> retried = new ArrayList<>();
        calls.forEach((id, operation) -> retried.add(send(y, operation, id)));

        assertThat(original).extracting(RegisterResult::value).containsExactly(null, null, null, "6", "6", "6", null);
        assertThat(retried).allMatch(RegisterResult::isDefinite).isEqualTo(original);
        assertEveryMajorityReads("108");
    }

    @Test
    void copy_of_a_first_attempt_gets_the_result_of_its_original() {
        List<RegisterOperation> operations =
                List.of(RegisterOperation.create("5"), RegisterOperation.add(2, 7), RegisterOperation.TAKE);
        for (RegisterOperation operation : operations) {
            RequestOptions attempt = firstAttempt(id("shop"));
            RegisterResult original = send(x, operation, attempt);

            assertThat(original.isWritten()).isTrue();
            assertThat(send(b, operation, attempt)).isEqualTo(original);
        }
    }

    @Test
    void copy_of_a_first_attempt_is_not_refused_by_a_node_whose_clock_is_behind() {
        x.clock().setOffset(1_500);
        RequestOptions attempt = firstAttempt(id("shop", 1_500));
        RegisterResult original =
                script.attempt(x, RegisterOperation.add(1), attempt).awaitResult();
        x.clock().setOffset(0);
        assertThat(send(y, RegisterOperation.add(1), firstAttempt(id("other", 1_400))))
                .isEqualTo(RegisterResult.NOTHING);

        assertThat(send(y, RegisterOperation.add(1), attempt)).isEqualTo(original);
        assertThat(original.value()).isEqualTo("1");
    }

    @Test
    void duplicates_that_share_a_round_are_applied_once() {
        Hold accepts = script.hold(Calls.ACCEPTS, x, a, b, c);
        script.submit(x, RegisterOperation.create("10"));
        RequestOptions id = id("shop");
        List<Pending> adds = List.of(
                script.attempt(x, RegisterOperation.add(1), id),
                script.attempt(x, RegisterOperation.add(5), id("other")),
                script.attempt(x, RegisterOperation.add(1), id));

        accepts.release();

        assertThat(adds).extracting(add -> add.awaitResult().value()).containsExactly("11", "16", "11");
    }

    @Test
    void receipt_on_one_replica_is_not_returned_before_a_majority_has_it() {
        RequestOptions id = id("shop");
        script.hold(Calls.ACCEPTS, x, b, c);
        script.attempt(x, RegisterOperation.add(1), id);
        Hold accepts = script.hold(Calls.ACCEPTS, y, a, b, c);
        script.hold(Calls.ALL, y, c);

        Pending retry = script.attempt(y, RegisterOperation.add(1), id);
        assertThat(retry.isDone()).isFalse();
        accepts.release();

        assertThat(retry.awaitResult().value()).isEqualTo("1");
        assertEveryMajorityReads("1");
    }

    @Test
    void retry_applies_an_add_whose_round_lost_but_not_one_that_was_chosen() {
        Hold lost = script.hold(Calls.ACCEPTS, x, a, b, c);
        Pending preempted = script.attempt(x, RegisterOperation.add(1), firstAttempt(id("shop")));
        script.call(y, RegisterOperation.add(10));
        lost.release();
        assertThat(preempted.awaitResult().value()).isEqualTo("11");

        Hold remainingAccepts = script.hold(Calls.ACCEPTS, x, b, c);
        Pending partlyAccepted = script.attempt(x, RegisterOperation.add(1), firstAttempt(id("shop")));
        script.readWithout(c);
        script.call(y, RegisterOperation.add(10));
        remainingAccepts.release();

        assertThat(partlyAccepted.awaitResult().value()).isEqualTo("12");
        assertEveryMajorityReads("22");
    }

    @Test
    void late_duplicate_of_a_refused_take_does_not_take_the_next_token() {
        RequestOptions id = id("shop");
        assertThat(send(x, RegisterOperation.TAKE, id)).isEqualTo(RegisterResult.ABSENT);
        script.call(y, RegisterOperation.create("token"));

        assertThat(send(y, RegisterOperation.TAKE, firstAttempt(id))).isEqualTo(RegisterResult.ABSENT);
        assertEveryMajorityReads("token");
    }

    @Test
    void first_attempt_is_refused_without_a_write() {
        assertThat(send(x, RegisterOperation.TAKE, firstAttempt(id("shop")))).isEqualTo(RegisterResult.ABSENT);

        assertThat(script.distinctStates()).containsExactly(Versioned.empty());
    }

    @Test
    void late_attempt_changes_nothing_once_its_client_has_moved_on() {
        RequestOptions abandoned = id("shop");
        script.advance(1);
        send(
                x,
                RegisterOperation.put("paid"),
                id("shop")
                        .with(
                                RequestFields.DONE,
                                abandoned.get(RequestFields.ID).birth()));

        assertThat(send(y, RegisterOperation.put("pending"), abandoned)).isEqualTo(RegisterResult.UNKNOWN);
        assertThat(send(y, RegisterOperation.put("pending"), firstAttempt(abandoned)))
                .isEqualTo(RegisterResult.NOTHING);
        assertEveryMajorityReads("paid");
    }

    @Test
    void retry_is_not_applied_again_after_the_receipts_were_stripped() {
        RequestOptions id = id("shop", 8);
        send(x, RegisterOperation.add(1), id);
        for (SimNode replica : List.of(a, b, c)) {
            script.deliverLateCopy(replica, Record.of(PaxosScript.KEY, Receipts.stripped(script.stateAt(replica))));
        }

        assertThat(send(y, RegisterOperation.add(1), id)).isEqualTo(RegisterResult.UNKNOWN);
        assertEveryMajorityReads("1");
    }

    @Test
    void late_duplicate_does_not_reacquire_a_lock_that_was_released_and_purged() {
        RequestOptions id = id("shop");
        script.call(
                x,
                RegisterOperation.remove(
                        send(x, RegisterOperation.create("holder"), id).etag()));
        script.await("the purge", () -> script.distinctStates().equals(List.of(Versioned.empty())));

        assertThat(send(y, RegisterOperation.create("holder"), id)).isEqualTo(RegisterResult.UNKNOWN);
        assertEveryMajorityReads(null);
    }

    @Test
    void bare_id_from_a_slow_clock_can_take_what_was_just_put() {
        script.call(a, RegisterOperation.put("token"));

        assertThat(send(x, RegisterOperation.TAKE, id("curl", -500)).value()).isEqualTo("token");
    }

    @Test
    void id_from_a_fast_clock_waits_for_its_time_or_is_refused() {
        RegisterResult waited = send(x, RegisterOperation.add(1), id("curl", 500));

        assertThat(waited.timestamp().millis()).isLessThanOrEqualTo(script.nowMillis());
        assertThat(send(x, RegisterOperation.add(1), id("curl", 1_500))).isEqualTo(RegisterResult.NOTHING);
    }

    @Test
    void resumed_node_does_not_undo_the_delete_that_followed_a_retried_put() {
        RequestOptions id = id("shop");
        a.pause();
        Pending stuck = script.attempt(a, RegisterOperation.put("pending"), firstAttempt(windowFromNow(id)));
        script.advance(WINDOW_MILLIS);
        assertThat(send(b, RegisterOperation.put("pending"), windowFromNow(id)).isWritten())
                .isTrue();
        assertThat(script.stateAt(b).attributes()).isEqualTo(Attributes.NONE);
        script.call(b, RegisterOperation.DELETE);

        a.resume();

        assertThat(stuck.awaitResult()).isEqualTo(RegisterResult.NOTHING);
        assertEveryMajorityReads(null);
    }

    @Test
    void retry_at_a_replica_that_missed_the_take_does_not_resurrect_the_value() {
        RequestOptions id = id("shop");
        send(a, RegisterOperation.put("token"), firstAttempt(windowFromNow(id)));
        script.hold(Calls.ALL, x, c);
        assertThat(script.call(x, RegisterOperation.TAKE).value()).isEqualTo("token");
        script.advance(WINDOW_MILLIS);

        assertThat(send(c, RegisterOperation.put("token"), windowFromNow(id))).isEqualTo(RegisterResult.UNKNOWN);
        assertEveryMajorityReads(null);
    }

    @Test
    void retry_that_races_a_take_with_an_earlier_timestamp_does_not_resurrect_the_value() {
        RequestOptions id = id("shop");
        send(a, RegisterOperation.put("token"), firstAttempt(windowFromNow(id)));
        script.advance(WINDOW_MILLIS);
        script.hold(Calls.ALL, x, c);
        Hold votes = script.hold(Calls.VOTES, x, a, b);
        Pending take = script.attempt(x, RegisterOperation.TAKE, id("consumer"));
        Hold copies = script.hold(Calls.REPLICATION, c, a, b);
        Pending retry = script.attempt(c, RegisterOperation.put("token"), windowFromNow(id));
        copies.deliver();

        votes.release();
        assertThat(take.awaitResult().value()).isEqualTo("token");
        copies.release();

        assertThat(retry.awaitResult()).isEqualTo(RegisterResult.UNKNOWN);
        assertEveryMajorityReads(null);
    }

    @Test
    void retry_that_a_later_write_overtakes_succeeds_and_is_replaced() {
        Hold copies = script.hold(Calls.REPLICATION, c, a, b);
        Pending retry = script.attempt(c, RegisterOperation.put("earlier"), windowFromNow(id("shop")));
        RegisterResult later = script.call(a, RegisterOperation.put("later"));

        copies.release();

        assertThat(retry.awaitResult().timestamp()).isLessThan(later.timestamp());
        assertThat(retry.awaitResult().etag()).isNotEqualTo(later.etag());
        assertEveryMajorityReads("later");
    }

    @Test
    void retry_reaches_a_majority_even_if_it_asks_for_one_replica() {
        Hold copies = script.hold(Calls.REPLICATION, c, a, b);
        Pending retry = script.attempt(
                c, RegisterOperation.put("v"), windowFromNow(id("shop")).with(RequestFields.W, QuorumLevel.ONE));

        copies.deliver();
        assertThat(retry.isDone()).isFalse();
        copies.release();

        assertThat(retry.awaitResult().isWritten()).isTrue();
    }

    /** Leaves a retry's barrier on replica a alone, because the other disks are full. Returns the state of a. */
    private Versioned refuseRetryForLackOfSpace() {
        script.advance(FIRST_ANTI_ENTROPY_MILLIS);
        List.of(b, c).forEach(full -> full.disk().setCapacity(full.disk().usedBytes()));
        // This write still fits into the preallocated log, and shows the nodes that no space is left.
        script.call(a, RegisterOperation.put("before"));

        assertThat(send(a, RegisterOperation.put("refused"), windowFromNow(id("shop")))
                        .isWritten())
                .isFalse();
        assertThat(script.distinctStates()).hasSize(2);
        return script.stateAt(a);
    }

    private static Record barrierIn(Versioned state) {
        return Record.of(PaxosScript.KEY, Versioned.barringRoundsUpTo(state.latest()));
    }

    private void freeDiskSpace() {
        List.of(b, c).forEach(full -> full.disk().setCapacity(Long.MAX_VALUE));
    }

    @Test
    void barrier_of_a_refused_retry_reaches_the_replicas_that_were_full() {
        Versioned withBarrier = refuseRetryForLackOfSpace();

        freeDiskSpace();

        script.await("the hints", () -> script.distinctStates().equals(List.of(withBarrier)));
        assertEveryMajorityReads("before");
    }

    @Test
    void barrier_whose_hint_a_crash_lost_is_repaired_after_the_restart() {
        Versioned withBarrier = refuseRetryForLackOfSpace();
        a.kill();

        freeDiskSpace();
        script.start(a);

        script.await("anti-entropy", () -> script.distinctStates().equals(List.of(withBarrier)));
        assertEveryMajorityReads("before");
    }

    @Test
    void barrier_that_arrives_after_a_purge_is_purged_too() {
        Record barrier = barrierIn(refuseRetryForLackOfSpace());
        freeDiskSpace();
        script.call(a, RegisterOperation.DELETE);
        script.await("the purge", () -> script.distinctStates().equals(List.of(Versioned.empty())));

        assertThat(script.deliverLateCopy(b, barrier)).isEmpty();

        assertThat(script.stateAt(b)).isEqualTo(barrier.versioned());
        script.await("the second purge", () -> script.distinctStates().equals(List.of(Versioned.empty())));
    }

    @Test
    void barrier_that_arrives_after_a_round_changes_nothing() {
        Record barrier = barrierIn(refuseRetryForLackOfSpace());
        freeDiskSpace();
        script.await("the hints", () -> script.distinctStates().size() == 1);
        assertThat(script.call(x, RegisterOperation.TAKE).value()).isEqualTo("before");
        Versioned taken = script.stateAt(b);

        script.deliverLateCopy(b, barrier);

        assertThat(script.stateAt(b)).isEqualTo(taken);
        assertEveryMajorityReads(null);
    }

    @Test
    void forwarding_node_retries_writes_without_an_id_elsewhere_when_the_home_is_frozen() {
        a.pause();
        Pending put = script.submitAsClient(x, RegisterOperation.put("10"), SimSettings.TIMEOUT_MILLIS);
        script.advance(250);
        assertThat(put.isDone()).isTrue();
        Pending add = script.submitAsClient(y, RegisterOperation.add(1), SimSettings.TIMEOUT_MILLIS);
        script.advance(250);
        assertThat(add.isDone()).isTrue();

        a.resume();
        script.advance(SimSettings.TIMEOUT_MILLIS);

        assertThat(List.of(put.awaitResult(), add.awaitResult()))
                .extracting(RegisterResult::outcome)
                .containsOnly(Outcome.WRITTEN);
        assertEveryMajorityReads("11");
    }
}
