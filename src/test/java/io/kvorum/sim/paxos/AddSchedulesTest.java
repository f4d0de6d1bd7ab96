package io.kvorum.sim.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.check.RegisterOperation;
import io.kvorum.check.RegisterResult;
import io.kvorum.check.RegisterResult.Outcome;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.paxos.PaxosScript.Calls;
import io.kvorum.sim.paxos.PaxosScript.Hold;
import io.kvorum.sim.paxos.PaxosScript.Pending;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Scripted interleavings of adds, takes and writes that keep the expiry. The replicas are a, b and c; x and y
 * coordinate.
 */
@Tag("long")
class AddSchedulesTest {
    private static final long SHORT_TIMEOUT_MILLIS = 200;

    private final PaxosScript script = hasIds() ? new PaxosScript().withIds() : new PaxosScript();
    private final SimNode a = script.replica(0);
    private final SimNode b = script.replica(1);
    private final SimNode c = script.replica(2);
    private final SimNode x = script.coordinator(0);
    private final SimNode y = script.coordinator(1);

    boolean hasIds() {
        return false;
    }

    @BeforeEach
    void putTen() {
        script.call(y, RegisterOperation.create("10"));
    }

    private String currentValue() {
        return script.readWithout(a).value();
    }

    private static String outcomeAndValue(Pending request) {
        return request.awaitResult().outcome() + " " + request.awaitResult().value();
    }

    /** Stalls an add of 1 at x, so that later requests queue behind it. Its round finishes when the hold delivers. */
    private Hold stallRoundAtX() {
        Hold accepts = script.hold(Calls.ACCEPTS, x, a, b, c);
        script.submit(x, RegisterOperation.add(1));
        return accepts;
    }

    @Test
    void queued_adds_share_one_round_and_each_gets_its_own_result() {
        Hold accepts = stallRoundAtX();
        List<Pending> adds = Stream.of(
                        RegisterOperation.add(2),
                        RegisterOperation.add(5, 17),
                        RegisterOperation.add(4, 17),
                        RegisterOperation.add(1, 17))
                .map(add -> script.submit(x, add))
                .toList();

        accepts.deliver();
        accepts.deliver();

        assertThat(accepts.isEmpty()).as("whether two rounds were all").isTrue();
        assertThat(adds)
                .extracting(AddSchedulesTest::outcomeAndValue)
                .containsExactly("WRITTEN 13", "CONDITION_FAILED 13", "WRITTEN 17", "CONDITION_FAILED 17");
        assertThat(script.readWithout(a))
                .isEqualTo(RegisterResult.read("17", adds.get(2).awaitResult().etag()));
        assertThat(adds.get(0).awaitResult().etag())
                .isNotEqualTo(adds.get(2).awaitResult().etag());
    }

    @Test
    void add_whose_deadline_passes_before_the_sum_is_proposed_is_left_out() {
        Hold accepts = stallRoundAtX();
        Pending shortDeadline = script.submit(x, RegisterOperation.add(100), SHORT_TIMEOUT_MILLIS);
        Pending longDeadline = script.submit(x, RegisterOperation.add(2));
        Hold prepares = script.hold(Calls.ALL, x, a, b, c);
        accepts.release();

        assertThat(shortDeadline.awaitResult()).isEqualTo(RegisterResult.NOTHING);
        prepares.release();

        assertThat(outcomeAndValue(longDeadline)).isEqualTo("WRITTEN 13");
    }

    @Test
    void add_whose_deadline_passes_after_the_sum_is_proposed_has_an_unknown_outcome() {
        Hold accepts = stallRoundAtX();
        Pending shortDeadline = script.submit(x, RegisterOperation.add(100), SHORT_TIMEOUT_MILLIS);
        Pending longDeadline = script.submit(x, RegisterOperation.add(2));
        accepts.deliver();

        assertThat(shortDeadline.awaitResult()).isEqualTo(RegisterResult.UNKNOWN);
        accepts.release();

        assertThat(outcomeAndValue(longDeadline)).isEqualTo("WRITTEN 113");
    }

    @Test
    void partly_accepted_add_that_a_read_completed_is_acknowledged_and_applied_once() {
        Hold accepts = script.hold(Calls.ACCEPTS, x, b, c);
        Pending add = script.submit(x, RegisterOperation.add(1));
        assertThat(script.readWithout(c).value()).isEqualTo("11");

        accepts.release();

        assertThat(outcomeAndValue(add)).isEqualTo("WRITTEN 11");
        assertThat(currentValue()).isEqualTo("11");
    }

    @Test
    void partly_accepted_add_that_another_add_built_on_is_not_applied_again() {
        Hold accepts = script.hold(Calls.ACCEPTS, x, b, c);
        Pending add = script.submit(x, RegisterOperation.add(1));
        Hold late = script.hold(Calls.ALL, y, c);
        assertThat(script.call(y, RegisterOperation.add(5)).value()).isEqualTo("16");
        late.release();

        accepts.release();

        assertThat(outcomeAndValue(add)).isEqualTo(hasIds() ? "WRITTEN 11" : "UNKNOWN null");
        assertThat(currentValue()).isEqualTo("16");
    }

    /** Holds back the accepts of x until y has completed its write, and returns the request of x. */
    private Pending preempt(RegisterOperation ofX, RegisterOperation ofY) {
        Hold accepts = script.hold(Calls.ACCEPTS, x, a, b, c);
        Pending request = script.submit(x, ofX);
        assertThat(script.call(y, ofY).outcome()).isEqualTo(Outcome.WRITTEN);
        accepts.release();
        return request;
    }

    @Test
    void preempted_add_is_retried_on_the_new_sum() {
        assertThat(outcomeAndValue(preempt(RegisterOperation.add(1), RegisterOperation.add(5))))
                .isEqualTo("WRITTEN 16");
        assertThat(currentValue()).isEqualTo("16");
    }

    @Test
    void preempted_take_finds_nothing_if_another_take_got_the_value() {
        assertThat(preempt(RegisterOperation.TAKE, RegisterOperation.TAKE).awaitResult())
                .isEqualTo(RegisterResult.ABSENT);
    }

    @Test
    void preempted_take_returns_the_value_that_it_finally_deleted() {
        assertThat(outcomeAndValue(preempt(RegisterOperation.TAKE, RegisterOperation.add(5))))
                .isEqualTo("WRITTEN 15");
        assertThat(currentValue()).isNull();
    }

    @Test
    void partly_accepted_take_gets_the_value_when_a_competing_take_completes_it() {
        Hold accepts = script.hold(Calls.ACCEPTS, x, b, c);
        Pending take = script.submit(x, RegisterOperation.TAKE);
        Hold late = script.hold(Calls.ALL, y, c);
        assertThat(script.call(y, RegisterOperation.TAKE)).isEqualTo(RegisterResult.ABSENT);
        late.release();

        accepts.release();

        assertThat(outcomeAndValue(take)).isEqualTo("WRITTEN 10");
    }

    @Test
    void preempted_write_keeps_the_latest_expiry() {
        String etag = script.readWithout(a).etag();
        preempt(RegisterOperation.keepingExpiry("20"), RegisterOperation.changeExpiry(etag, 5_000))
                .awaitResult();

        assertThat(currentValue()).isEqualTo("20");
        script.advance(5_000);
        assertThat(currentValue()).isNull();
    }

    @Test
    void take_of_a_key_without_a_value_leaves_no_trace() {
        script.call(x, RegisterOperation.TAKE);
        script.await("the key is purged", () -> script.distinctStates().stream().allMatch(state -> state.isEmpty()));

        assertThat(script.call(x, RegisterOperation.TAKE)).isEqualTo(RegisterResult.ABSENT);

        assertThat(script.distinctStates()).allMatch(state -> state.isEmpty());
    }
}
