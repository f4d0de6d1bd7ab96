package io.kvorum.sim.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.check.Asked;
import io.kvorum.check.Told;
import io.kvorum.check.Told.Outcome;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.paxos.Script.Calls;
import io.kvorum.sim.paxos.Script.Hold;
import io.kvorum.sim.paxos.Script.Pending;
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
    private static final long HURRIED_MILLIS = 200;

    private final Script script = new Script();
    private final SimNode a = script.replica(0);
    private final SimNode b = script.replica(1);
    private final SimNode c = script.replica(2);
    private final SimNode x = script.coordinator(0);
    private final SimNode y = script.coordinator(1);

    @BeforeEach
    void putTen() {
        script.call(y, Asked.create("10"));
    }

    private String number() {
        return script.readWithout(a).value();
    }

    private static String said(Pending request) {
        return request.answer().outcome() + " " + request.answer().value();
    }

    /** Stalls an add of 1 at x, so that later requests queue behind it. Its round finishes when the hold delivers. */
    private Hold occupy() {
        Hold writes = script.hold(Calls.WRITES, x, a, b, c);
        script.begin(x, Asked.add(1));
        return writes;
    }

    @Test
    void adds_that_wait_share_one_round_and_each_has_its_own_verdict() {
        Hold writes = occupy();
        List<Pending> adds = Stream.of(Asked.add(2), Asked.add(5, 17), Asked.add(4, 17), Asked.add(1, 17))
                .map(add -> script.begin(x, add))
                .toList();

        writes.deliver();
        writes.deliver();

        assertThat(writes.isEmpty()).as("whether two rounds were all").isTrue();
        assertThat(adds)
                .extracting(AddSchedulesTest::said)
                .containsExactly("WRITTEN 13", "CONDITION_FAILED 13", "WRITTEN 17", "CONDITION_FAILED 17");
        assertThat(script.readWithout(a))
                .isEqualTo(Told.read("17", adds.get(2).answer().etag()));
        assertThat(adds.get(0).answer().etag())
                .isNotEqualTo(adds.get(2).answer().etag());
    }

    @Test
    void add_whose_deadline_passes_before_the_sum_is_proposed_is_left_out() {
        Hold writes = occupy();
        Pending hurried = script.begin(x, Asked.add(100), HURRIED_MILLIS);
        Pending patient = script.begin(x, Asked.add(2));
        Hold promises = script.hold(Calls.ALL, x, a, b, c);
        writes.release();

        assertThat(hurried.answer()).isEqualTo(Told.NOTHING);
        promises.release();

        assertThat(said(patient)).isEqualTo("WRITTEN 13");
    }

    @Test
    void add_whose_deadline_passes_after_the_sum_is_proposed_has_an_unknown_outcome() {
        Hold writes = occupy();
        Pending hurried = script.begin(x, Asked.add(100), HURRIED_MILLIS);
        Pending patient = script.begin(x, Asked.add(2));
        writes.deliver();

        assertThat(hurried.answer()).isEqualTo(Told.UNKNOWN);
        writes.release();

        assertThat(said(patient)).isEqualTo("WRITTEN 113");
    }

    @Test
    void half_written_add_that_a_read_completed_is_acknowledged_and_counts_once() {
        Hold writes = script.hold(Calls.WRITES, x, b, c);
        Pending add = script.begin(x, Asked.add(1));
        assertThat(script.readWithout(c).value()).isEqualTo("11");

        writes.release();

        assertThat(said(add)).isEqualTo("WRITTEN 11");
        assertThat(number()).isEqualTo("11");
    }

    @Test
    void half_written_add_that_another_one_built_on_is_not_done_again() {
        Hold writes = script.hold(Calls.WRITES, x, b, c);
        Pending add = script.begin(x, Asked.add(1));
        Hold late = script.hold(Calls.ALL, y, c);
        assertThat(script.call(y, Asked.add(5)).value()).isEqualTo("16");
        late.release();

        writes.release();

        assertThat(add.answer()).isEqualTo(Told.UNKNOWN);
        assertThat(number()).isEqualTo("16");
    }

    /** Holds back the accepts of x until y has completed its write, and returns the request of x. */
    private Pending overtaken(Asked ofX, Asked ofY) {
        Hold writes = script.hold(Calls.WRITES, x, a, b, c);
        Pending request = script.begin(x, ofX);
        assertThat(script.call(y, ofY).outcome()).isEqualTo(Outcome.WRITTEN);
        writes.release();
        return request;
    }

    @Test
    void overtaken_add_begins_anew_from_the_other_sum() {
        assertThat(said(overtaken(Asked.add(1), Asked.add(5)))).isEqualTo("WRITTEN 16");
        assertThat(number()).isEqualTo("16");
    }

    @Test
    void overtaken_take_gets_nothing_of_a_value_that_another_took() {
        assertThat(overtaken(Asked.TAKE, Asked.TAKE).answer()).isEqualTo(Told.ABSENT);
    }

    @Test
    void overtaken_take_shows_the_value_that_it_deleted_in_the_end() {
        assertThat(said(overtaken(Asked.TAKE, Asked.add(5)))).isEqualTo("WRITTEN 15");
        assertThat(number()).isNull();
    }

    @Test
    void half_written_take_that_a_loser_completed_gets_the_value() {
        Hold writes = script.hold(Calls.WRITES, x, b, c);
        Pending take = script.begin(x, Asked.TAKE);
        Hold late = script.hold(Calls.ALL, y, c);
        assertThat(script.call(y, Asked.TAKE)).isEqualTo(Told.ABSENT);
        late.release();

        writes.release();

        assertThat(said(take)).isEqualTo("WRITTEN 10");
    }

    @Test
    void overtaken_write_keeps_the_expiry_that_stands_in_the_end() {
        String etag = script.readWithout(a).etag();
        overtaken(Asked.keepingExpiry("20"), Asked.changeExpiry(etag, 5_000)).answer();

        assertThat(number()).isEqualTo("20");
        script.pass(5_000);
        assertThat(number()).isNull();
    }

    @Test
    void take_of_a_key_without_a_value_leaves_no_trace() {
        script.call(x, Asked.TAKE);
        script.until("the key is purged", () -> script.states().stream().allMatch(state -> state.isEmpty()));

        assertThat(script.call(x, Asked.TAKE)).isEqualTo(Told.ABSENT);

        assertThat(script.states()).allMatch(state -> state.isEmpty());
    }
}
