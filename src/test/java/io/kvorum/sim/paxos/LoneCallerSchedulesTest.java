package io.kvorum.sim.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.check.RegisterOperation;
import io.kvorum.check.RegisterResult;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.faults.FaultInjector;
import io.kvorum.sim.paxos.PaxosScript.Calls;
import io.kvorum.sim.paxos.PaxosScript.Hold;
import io.kvorum.sim.paxos.PaxosScript.Pending;
import io.kvorum.version.Attributes;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.kvorum.version.WriteId;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Requests of a single client in an idle cluster. The replicas are the key's home, b and c; x is not a replica. All
 * times are simulated.
 */
@Tag("long")
class LoneCallerSchedulesTest {
    private static final long MILLI = 1_000_000;
    /** Enough for any request that does not wait for a timer. */
    private static final long PROMPT_MILLIS = 40;
    /** Longer than the home suspends combined rounds after one took too long. */
    private static final long BACKOFF_MILLIS = 1_050;

    private final PaxosScript script = new PaxosScript(Tuning.NONE.asIfLarge());
    private final SimNode home = script.replica(0);
    private final SimNode b = script.replica(1);
    private final SimNode c = script.replica(2);
    private final SimNode x = script.coordinator(0);
    /** The result of the latest write, whose ETag the next one expects. */
    private RegisterResult last;

    /** The first write shows the home that all replicas are healthy. */
    @BeforeEach
    void warmUp() {
        last = submit(RegisterOperation.create("0")).awaitResult();
        last = submit(RegisterOperation.after(last, "1")).awaitResult();
    }

    /** Returns the options that the Java client sends with every attempt of a write that starts now. */
    private RequestOptions newId() {
        script.advance(1);
        HybridTimestamp createdAt = HybridTimestamp.ofMillis(script.nowMillis());
        return RequestOptions.NONE
                .with(RequestFields.ID, new WriteId(createdAt, "shop"))
                .with(RequestFields.DONE, new HybridTimestamp(createdAt.packed() - 1));
    }

    private static RequestOptions firstAttempt(RequestOptions id) {
        return id.with(RequestFields.FIRST, true);
    }

    private Pending submit(RegisterOperation operation) {
        return script.attemptAsClient(home, operation, firstAttempt(newId()));
    }

    /** Counts the round trips from the home to its peers until the write succeeds. */
    private int roundTrips(Supplier<Pending> request) {
        Hold votes = script.hold(Calls.VOTES, home, b, c);
        Pending pending = request.get();
        script.advance(PaxosScript.STEP_MILLIS);
        int trips = 0;
        for (; !pending.isDone() && trips < 5; trips++) {
            votes.deliver();
        }
        votes.release();
        last = pending.awaitResult();
        assertThat(last.isWritten()).isTrue();
        return trips;
    }

    private void assertEveryMajorityReads(String value) {
        for (SimNode excluded : List.of(home, b, c)) {
            assertThat(script.readWithout(excluded).value()).isEqualTo(value);
        }
    }

    private void purgeKey() {
        submit(RegisterOperation.TAKE).awaitResult();
        script.await("the purge", () -> script.distinctStates().equals(List.of(Versioned.empty())));
    }

    @Test
    void write_with_an_id_takes_one_round_trip_and_one_without_takes_two() {
        purgeKey();

        assertThat(roundTrips(() -> submit(RegisterOperation.create("2")))).isEqualTo(1);
        assertThat(roundTrips(() -> submit(RegisterOperation.after(last, "3")))).isEqualTo(1);
        assertThat(roundTrips(() -> submit(RegisterOperation.add(1)))).isEqualTo(1);
        assertThat(roundTrips(
                        () -> script.attemptAsClient(home, RegisterOperation.after(last, "5"), RequestOptions.NONE)))
                .isEqualTo(2);
        assertThat(roundTrips(() -> submit(RegisterOperation.TAKE))).isEqualTo(1);
        assertThat(last.value()).isEqualTo("5");
    }

    @Test
    void back_to_back_writes_need_no_separate_prepare_although_the_home_stores_last() {
        home.slowDisk(8 * MILLI);
        Hold prepares = script.hold(Calls.QUERIES_AND_PREPARES, home, b, c);

        for (int i = 0; i < 10; i++) {
            last = submit(RegisterOperation.after(last, "v" + i)).awaitResultWithin(PROMPT_MILLIS);
            assertThat(last.isWritten()).isTrue();
        }

        assertThat(prepares.isEmpty()).isTrue();
    }

    @Test
    void read_right_after_a_write_needs_no_round_although_the_home_stores_last() {
        home.slowDisk(8 * MILLI);

        for (int i = 0; i < 10; i++) {
            last = submit(RegisterOperation.after(last, "v" + i)).awaitResultWithin(PROMPT_MILLIS);

            assertThat(script.call(home, RegisterOperation.READ).value()).isEqualTo("v" + i);
            assertThat(script.stateAt(b).promised()).isEqualTo(last.timestamp());
        }
    }

    @Test
    void get_of_a_reserved_key_at_a_replica_takes_one_round_trip_and_repairs_the_slowest() {
        script.hold(Calls.ALL, x, c);
        script.call(x, RegisterOperation.after(last, "missed"));
        script.advance(200);
        Hold fetches = script.hold(Calls.FETCHES, b, home, c);
        Hold toHome = script.hold(Calls.VOTES, b, home);
        Hold toC = script.hold(Calls.VOTES, b, c);

        Pending get = script.submit(b, RegisterOperation.GET);
        toHome.deliver();
        assertThat(get.isDone()).isTrue();
        toC.deliver();

        assertThat(get.awaitResult().value()).isEqualTo("missed");
        assertThat(fetches.isEmpty()).isTrue();
        assertThat(script.distinctStates()).hasSize(1);
    }

    @Test
    void get_at_a_replica_that_missed_a_round_does_not_show_its_own_record() {
        script.hold(Calls.ALL, x, c);
        script.call(x, RegisterOperation.after(last, "missed"));

        assertThat(script.call(c, RegisterOperation.GET).value()).isEqualTo("missed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void write_that_may_not_be_retryable_fails_definitely(boolean forwardedWithId) {
        script.hold(Calls.VOTES, home, b, c);
        RegisterOperation replace = RegisterOperation.after(last, "new");

        Pending write = forwardedWithId
                ? script.attempt(home, replace, firstAttempt(newId()))
                : script.attemptAsClient(home, replace, RequestOptions.NONE);

        assertThat(write.awaitResult()).isEqualTo(RegisterResult.NOTHING);
    }

    @Test
    void frozen_peer_delays_no_write() {
        c.pause();

        for (int i = 2; i < 12; i++) {
            assertThat(submit(RegisterOperation.add(1))
                            .awaitResultWithin(PROMPT_MILLIS)
                            .value())
                    .isEqualTo(String.valueOf(i));
            script.advance(PaxosScript.STEP_MILLIS);
        }
    }

    @Test
    void retry_is_applied_once_when_the_home_froze_after_reaching_one_replica() {
        RequestOptions id = newId();
        Hold toB = script.hold(Calls.COMBINED, home, b);
        Hold toC = script.hold(Calls.COMBINED, home, c);
        Pending stuck = script.attemptAsClient(home, RegisterOperation.add(1), firstAttempt(id));
        script.advance(PaxosScript.STEP_MILLIS);
        home.pause();
        toB.release();
        assertThat(script.stateAt(b).last().value().asText()).isEqualTo("2");

        RegisterResult retried =
                script.attemptAsClient(c, RegisterOperation.add(1), id).awaitResultWithin(300);
        toC.release();
        home.resume();

        assertThat(retried.value()).isEqualTo("2");
        assertThat(stuck.awaitResult()).isEqualTo(retried);
        assertEveryMajorityReads("2");
    }

    @Test
    void retry_succeeds_when_the_home_is_partitioned_and_its_messages_arrive_late() {
        RequestOptions id = newId();
        RegisterOperation replace = RegisterOperation.after(last, "new");
        Hold partition = script.hold(Calls.ALL, home, b, c);
        assertThat(script.attemptAsClient(home, replace, firstAttempt(id)).awaitResult())
                .isEqualTo(RegisterResult.UNKNOWN);

        RegisterResult retried = script.attemptAsClient(b, replace, id).awaitResult();
        script.call(x, RegisterOperation.after(retried, "later"));
        partition.release();

        assertThat(retried.isWritten()).isTrue();
        assertEveryMajorityReads("later");
    }

    @Test
    void home_with_a_slow_disk_leaves_most_rounds_to_the_others() {
        home.slowDisk(80 * MILLI);
        int late = 0;

        for (int i = 0; i < 20; i++) {
            Pending add = submit(RegisterOperation.add(1));
            script.advance(PaxosScript.STEP_MILLIS);
            late += add.isDone() ? 0 : 1;
            assertThat(add.awaitResult().isWritten()).isTrue();
        }

        assertThat(late).isLessThanOrEqualTo(6);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void home_whose_disk_hangs_delays_one_write(boolean afterItsPromise) {
        // A node waits for its disk when its incarnation advances. Let that happen now; the next time is three seconds
        // later.
        script.advance(2_000);
        if (afterItsPromise) {
            Hold combined = script.hold(Calls.COMBINED, home, b, c);
            Pending add = submit(RegisterOperation.add(0));
            script.advance(PaxosScript.STEP_MILLIS);
            home.slowDisk(FaultInjector.RECOVERY_TIMEOUT_NANOS);
            combined.release();
            assertThat(add.isDone()).isTrue();
        }
        home.slowDisk(FaultInjector.RECOVERY_TIMEOUT_NANOS);

        assertThat(submit(RegisterOperation.add(1)).awaitResultWithin(250).value())
                .isEqualTo("2");
        script.advance(BACKOFF_MILLIS);

        assertThat(submit(RegisterOperation.add(1))
                        .awaitResultWithin(PROMPT_MILLIS)
                        .value())
                .isEqualTo("3");
    }

    @Test
    void create_that_lost_to_a_plain_write_which_the_home_missed_is_refused_definitely() {
        purgeKey();
        RequestOptions id = newId();
        script.hold(Calls.REPLICATION, b, home);
        script.call(b, RegisterOperation.put("plain"));
        Hold combined = script.hold(Calls.COMBINED, home, b, c);

        Pending create = script.attemptAsClient(home, RegisterOperation.create("mine"), firstAttempt(id));
        script.advance(PaxosScript.STEP_MILLIS);
        assertThat(combined.isEmpty()).isFalse();
        combined.release();

        assertThat(create.awaitResult()).isEqualTo(RegisterResult.NOTHING);
        assertEveryMajorityReads("plain");
    }

    @Test
    void chosen_write_that_a_plain_write_replaced_has_an_unknown_outcome() {
        Hold accepts = script.hold(Calls.ACCEPTS, x, b, c);
        Pending replace = script.attempt(x, RegisterOperation.after(last, "mine"), firstAttempt(newId()));
        assertThat(script.readWithout(c).value()).isEqualTo("mine");
        Versioned plain = Versioned.empty()
                .write(
                        new Dot("unaware@0000000000000000", 1),
                        HybridTimestamp.ofMillis(script.nowMillis()),
                        null,
                        Value.text("plain"),
                        Attributes.NONE,
                        ConflictPolicy.LWW);
        List.of(home, b, c).forEach(replica -> script.deliverLateCopy(replica, Record.of(PaxosScript.KEY, plain)));

        accepts.release();

        assertThat(replace.awaitResult()).isEqualTo(RegisterResult.UNKNOWN);
    }
}
