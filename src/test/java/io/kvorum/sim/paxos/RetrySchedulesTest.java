package io.kvorum.sim.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.check.Asked;
import io.kvorum.check.Told;
import io.kvorum.check.Told.Outcome;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.paxos.Script.Calls;
import io.kvorum.sim.paxos.Script.Hold;
import io.kvorum.sim.paxos.Script.Pending;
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
    private static final Tuning REPEATING = Tuning.NONE.asIfLarge();

    private final Script script = new Script(REPEATING);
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

    private static RequestOptions first(RequestOptions id) {
        return id.with(RequestFields.FIRST, true);
    }

    private RequestOptions windowFromNow(RequestOptions id) {
        long now = script.nowMillis();
        return id.with(
                RequestFields.WINDOW,
                new Window(HybridTimestamp.ofMillis(now), HybridTimestamp.ofMillis(now + WINDOW_MILLIS)));
    }

    private Told send(SimNode node, Asked asked, RequestOptions fields) {
        return script.attempt(node, asked, fields).answer();
    }

    private void assertEveryMajorityShows(String value) {
        for (SimNode silent : List.of(a, b, c)) {
            assertThat(script.readWithout(silent).value()).isEqualTo(value);
        }
    }

    @Test
    void repeats_get_the_original_answers_although_the_key_has_changed_since() {
        Map<RequestOptions, Asked> calls = new LinkedHashMap<>();
        List<Told> original = new ArrayList<>();
        for (Asked asked : List.of(
                Asked.TAKE,
                Asked.create("5"),
                Asked.create("6"),
                Asked.add(1),
                Asked.add(9, 7),
                Asked.TAKE,
                Asked.put("8"))) {
            RequestOptions id = id("shop");
            calls.put(id, asked);
            original.add(send(x, asked, id));
        }
        script.call(x, Asked.add(100));

        List<Told> repeated = new ArrayList<>();
        calls.forEach((id, asked) -> repeated.add(send(y, asked, id)));

        assertThat(original).extracting(Told::value).containsExactly(null, null, null, "6", "6", "6", null);
        assertThat(repeated).allMatch(Told::isDefinite).isEqualTo(original);
        assertEveryMajorityShows("108");
    }

    @Test
    void twins_that_share_a_round_count_once() {
        Hold writes = script.hold(Calls.WRITES, x, a, b, c);
        script.begin(x, Asked.create("10"));
        RequestOptions id = id("shop");
        List<Pending> adds = List.of(
                script.attempt(x, Asked.add(1), id),
                script.attempt(x, Asked.add(5), id("other")),
                script.attempt(x, Asked.add(1), id));

        writes.release();

        assertThat(adds).extracting(add -> add.answer().value()).containsExactly("11", "16", "11");
    }

    @Test
    void receipt_on_one_replica_is_not_told_before_a_majority_has_it() {
        RequestOptions id = id("shop");
        script.hold(Calls.WRITES, x, b, c);
        script.attempt(x, Asked.add(1), id);
        Hold writes = script.hold(Calls.WRITES, y, a, b, c);
        script.hold(Calls.ALL, y, c);

        Pending repeat = script.attempt(y, Asked.add(1), id);
        assertThat(repeat.isAnswered()).isFalse();
        writes.release();

        assertThat(repeat.answer().value()).isEqualTo("1");
        assertEveryMajorityShows("1");
    }

    @Test
    void add_whose_round_lost_is_applied_by_its_retry_and_one_that_stood_is_not() {
        Hold lost = script.hold(Calls.WRITES, x, a, b, c);
        Pending overtaken = script.attempt(x, Asked.add(1), first(id("shop")));
        script.call(y, Asked.add(10));
        lost.release();
        assertThat(overtaken.answer().value()).isEqualTo("11");

        Hold half = script.hold(Calls.WRITES, x, b, c);
        Pending crossed = script.attempt(x, Asked.add(1), first(id("shop")));
        script.readWithout(c);
        script.call(y, Asked.add(10));
        half.release();

        assertThat(crossed.answer().value()).isEqualTo("12");
        assertEveryMajorityShows("22");
    }

    @Test
    void late_twin_of_a_refused_take_leaves_the_next_token() {
        RequestOptions id = id("shop");
        assertThat(send(x, Asked.TAKE, id)).isEqualTo(Told.ABSENT);
        script.call(y, Asked.create("token"));

        assertThat(send(y, Asked.TAKE, first(id))).isEqualTo(Told.ABSENT);
        assertEveryMajorityShows("token");
    }

    @Test
    void first_attempt_is_refused_without_a_write() {
        assertThat(send(x, Asked.TAKE, first(id("shop")))).isEqualTo(Told.ABSENT);

        assertThat(script.states()).containsExactly(Versioned.empty());
    }

    @Test
    void late_attempt_changes_nothing_once_its_client_has_moved_on() {
        RequestOptions abandoned = id("shop");
        script.pass(1);
        send(
                x,
                Asked.put("paid"),
                id("shop")
                        .with(
                                RequestFields.DONE,
                                abandoned.get(RequestFields.ID).birth()));

        assertThat(send(y, Asked.put("pending"), abandoned)).isEqualTo(Told.UNKNOWN);
        assertThat(send(y, Asked.put("pending"), first(abandoned))).isEqualTo(Told.NOTHING);
        assertEveryMajorityShows("paid");
    }

    @Test
    void repeat_is_not_applied_again_after_the_receipts_were_stripped() {
        RequestOptions id = id("shop", 8);
        send(x, Asked.add(1), id);
        for (SimNode replica : List.of(a, b, c)) {
            script.copyLate(replica, Record.of(Script.KEY, Receipts.stripped(script.held(replica))));
        }

        assertThat(send(y, Asked.add(1), id)).isEqualTo(Told.UNKNOWN);
        assertEveryMajorityShows("1");
    }

    @Test
    void late_twin_does_not_take_a_lock_again_that_was_released_and_purged() {
        RequestOptions id = id("shop");
        script.call(x, Asked.remove(send(x, Asked.create("holder"), id).etag()));
        script.until("the purge", () -> script.states().equals(List.of(Versioned.empty())));

        assertThat(send(y, Asked.create("holder"), id)).isEqualTo(Told.UNKNOWN);
        assertEveryMajorityShows(null);
    }

    @Test
    void bare_id_from_a_slow_clock_can_take_what_was_just_put() {
        script.call(a, Asked.put("token"));

        assertThat(send(x, Asked.TAKE, id("curl", -500)).value()).isEqualTo("token");
    }

    @Test
    void id_from_a_fast_clock_waits_for_its_time_or_is_refused() {
        Told waited = send(x, Asked.add(1), id("curl", 500));

        assertThat(waited.timestamp().millis()).isLessThanOrEqualTo(script.nowMillis());
        assertThat(send(x, Asked.add(1), id("curl", 1_500))).isEqualTo(Told.NOTHING);
    }

    @Test
    void woken_node_does_not_undo_the_delete_that_followed_a_repeated_put() {
        RequestOptions id = id("shop");
        a.pause();
        Pending stuck = script.attempt(a, Asked.put("pending"), first(windowFromNow(id)));
        script.pass(WINDOW_MILLIS);
        assertThat(send(b, Asked.put("pending"), windowFromNow(id)).isWritten()).isTrue();
        assertThat(script.held(b).attributes()).isEqualTo(Attributes.NONE);
        script.call(b, Asked.DELETE);

        a.resume();

        assertThat(stuck.answer()).isEqualTo(Told.NOTHING);
        assertEveryMajorityShows(null);
    }

    @Test
    void repeat_at_a_replica_that_missed_the_take_does_not_bring_the_value_back() {
        RequestOptions id = id("shop");
        send(a, Asked.put("token"), first(windowFromNow(id)));
        script.hold(Calls.ALL, x, c);
        assertThat(script.call(x, Asked.TAKE).value()).isEqualTo("token");
        script.pass(WINDOW_MILLIS);

        assertThat(send(c, Asked.put("token"), windowFromNow(id))).isEqualTo(Told.UNKNOWN);
        assertEveryMajorityShows(null);
    }

    @Test
    void repeat_that_races_a_take_with_an_earlier_timestamp_does_not_bring_the_value_back() {
        RequestOptions id = id("shop");
        send(a, Asked.put("token"), first(windowFromNow(id)));
        script.pass(WINDOW_MILLIS);
        script.hold(Calls.ALL, x, c);
        Hold steps = script.hold(Calls.VOTES, x, a, b);
        Pending take = script.attempt(x, Asked.TAKE, id("consumer"));
        Hold copies = script.hold(Calls.COPIES, c, a, b);
        Pending repeat = script.attempt(c, Asked.put("token"), windowFromNow(id));
        copies.deliver();

        steps.release();
        assertThat(take.answer().value()).isEqualTo("token");
        copies.release();

        assertThat(repeat.answer()).isEqualTo(Told.UNKNOWN);
        assertEveryMajorityShows(null);
    }

    @Test
    void repeat_that_a_later_write_overtakes_succeeds_and_is_replaced() {
        Hold copies = script.hold(Calls.COPIES, c, a, b);
        Pending repeat = script.attempt(c, Asked.put("earlier"), windowFromNow(id("shop")));
        Told later = script.call(a, Asked.put("later"));

        copies.release();

        assertThat(repeat.answer().timestamp()).isLessThan(later.timestamp());
        assertThat(repeat.answer().etag()).isNotEqualTo(later.etag());
        assertEveryMajorityShows("later");
    }

    @Test
    void repeat_reaches_a_majority_even_if_it_asks_for_one_replica() {
        Hold copies = script.hold(Calls.COPIES, c, a, b);
        Pending repeat =
                script.attempt(c, Asked.put("v"), windowFromNow(id("shop")).with(RequestFields.W, QuorumLevel.ONE));

        copies.deliver();
        assertThat(repeat.isAnswered()).isFalse();
        copies.release();

        assertThat(repeat.answer().isWritten()).isTrue();
    }

    @Test
    void forwarding_node_repeats_writes_without_an_id_past_a_frozen_home() {
        a.pause();
        Pending put = script.beginAsClient(x, Asked.put("10"), SimSettings.TIMEOUT_MILLIS);
        script.pass(250);
        assertThat(put.isAnswered()).isTrue();
        Pending add = script.beginAsClient(y, Asked.add(1), SimSettings.TIMEOUT_MILLIS);
        script.pass(250);
        assertThat(add.isAnswered()).isTrue();

        a.resume();
        script.pass(SimSettings.TIMEOUT_MILLIS);

        assertThat(List.of(put.answer(), add.answer()))
                .extracting(Told::outcome)
                .containsOnly(Outcome.WRITTEN);
        assertEveryMajorityShows("11");
    }
}
