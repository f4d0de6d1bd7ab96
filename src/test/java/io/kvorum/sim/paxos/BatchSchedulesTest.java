package io.kvorum.sim.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.check.RegisterOperation;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.paxos.PaxosScript.Calls;
import io.kvorum.sim.paxos.PaxosScript.Hold;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripted interleavings of a batch's adds to one key. The replicas are a, b and c, and a is the home; x is no replica. */
@Tag("medium")
class BatchSchedulesTest {
    /** After this time, no replica regards the key as busy. */
    private static final long IDLE_MILLIS = 200;

    /** In any other order, these adds have other results. */
    private static final List<JsonObject> BOUNDED = List.of(add(8), add(5).put("max", 10), add(-7), add(1));

    private static final List<String> BOUNDED_RESULTS = List.of("200 8", "412 8", "200 1", "200 2");

    private final PaxosScript script = new PaxosScript();
    private final SimNode a = script.replica(0);
    private final SimNode b = script.replica(1);
    private final SimNode c = script.replica(2);
    private final SimNode x = script.coordinator(0);

    private static JsonObject add(long amount) {
        return JsonObject.of("op", "patch", "key", PaxosScript.KEY, "add", amount);
    }

    private List<JsonObject> firstAttempts(List<JsonObject> items, String client, boolean withIds) {
        long now = script.nowMillis();
        return IntStream.range(0, items.size())
                .mapToObj(i -> withIds
                        ? items.get(i)
                                .copy()
                                .put("id", "%d.%05d-%s".formatted(now, i, client))
                                .put("first", true)
                        : items.get(i))
                .toList();
    }

    private Future<List<JsonObject>> submit(SimNode node, List<JsonObject> items) {
        Future<List<JsonObject>> batch = node.process().batch(items);
        script.advance(PaxosScript.STEP_MILLIS);
        return batch;
    }

    private List<String> results(Future<List<JsonObject>> batch) {
        script.await("the results", batch::isComplete);
        return batch.result().stream()
                .map(result -> result.getValue("status") + " " + result.getValue("value"))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void adds_of_a_key_share_a_round_in_their_order_although_other_items_lie_between(boolean withIds) {
        List<JsonObject> items = new ArrayList<>(firstAttempts(BOUNDED, "shop", withIds));
        items.add(2, JsonObject.of("op", "get", "key", "other"));

        assertThat(results(submit(b, items))).containsExactly("200 8", "412 8", "404 null", "200 1", "200 2");
        assertThat(script.coverageCount("round done")).isOne();
    }

    @Test
    void rate_limits_share_a_round_in_their_order() {
        JsonObject limit = JsonObject.of("op", "patch", "key", PaxosScript.KEY, "rate", 3, "per", "1h");

        assertThat(results(submit(b, List.of(limit, limit.copy().put("cost", 3), limit, limit, limit))))
                .containsExactly("200 null", "412 null", "200 null", "200 null", "412 null");
        assertThat(script.coverageCount("round done")).isOne();
    }

    @Test
    void any_other_item_of_the_key_comes_between_the_rounds() {
        JsonObject put = JsonObject.of("key", PaxosScript.KEY, "value", 10);
        JsonObject get = JsonObject.of("op", "get", "key", PaxosScript.KEY);

        assertThat(results(submit(a, List.of(put, add(1), add(1), get, add(1), add(1)))))
                .containsExactly("200 null", "200 11", "200 12", "200 12", "200 13", "200 14");
    }

    @Test
    void invalid_add_fails_alone() {
        assertThat(results(submit(a, List.of(add(1), add(1).put("first", true), add(1)))))
                .containsExactly("200 1", "400 null", "200 2");
    }

    @Test
    void node_that_is_no_replica_forwards_the_adds_in_their_order() {
        assertThat(results(submit(x, BOUNDED))).isEqualTo(BOUNDED_RESULTS);
        assertThat(script.coverageCount("forwarded")).isEqualTo(BOUNDED.size());
    }

    @Test
    void repeated_batch_gets_the_same_results_at_another_node() {
        List<JsonObject> items = firstAttempts(BOUNDED, "shop", true);
        results(submit(a, items));
        items.forEach(item -> item.remove("first"));
        script.advance(IDLE_MILLIS);

        assertThat(results(submit(c, items))).isEqualTo(BOUNDED_RESULTS);
        assertThat(script.readWithout(a).value()).isEqualTo("2");
    }

    @Test
    void refused_add_is_not_applied_after_later_ones_when_another_node_completes_their_round() {
        Hold accepts = script.hold(Calls.ACCEPTS, a, b, c);
        Future<List<JsonObject>> batch = submit(a, BOUNDED);
        assertThat(script.readWithout(c).value()).isEqualTo("2");

        accepts.release();

        assertThat(results(batch)).isEqualTo(BOUNDED_RESULTS);
        assertThat(script.readWithout(a).value()).isEqualTo("2");
    }

    @ParameterizedTest
    @CsvSource({"QUERIES_AND_PREPARES", "ACCEPTS"})
    void preempted_adds_go_to_the_home_in_their_order(Calls held) {
        Hold late = script.hold(held, b, a, c);
        Future<List<JsonObject>> batch = submit(b, BOUNDED);
        script.advance(2 * PaxosScript.STEP_MILLIS);
        Hold withoutB = script.hold(Calls.QUERIES_AND_PREPARES, a, b);
        script.call(a, RegisterOperation.add(0));
        withoutB.release();

        late.release();

        assertThat(results(batch)).isEqualTo(BOUNDED_RESULTS);
        assertThat(script.coverageCount("forwarded")).isEqualTo(BOUNDED.size());
        assertThat(script.readWithout(b).value()).isEqualTo("2");
    }
}
