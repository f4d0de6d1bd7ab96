package io.kvorum.replication.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.replication.ReplicationPorts;
import io.kvorum.request.ReadAnswer;
import io.kvorum.testing.VirtualTime;
import io.kvorum.version.Attributes;
import io.kvorum.version.Dot;
import io.kvorum.version.Expiry;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which waiting requests of one key get a round of their own. Each request has a name, which its round gives the key as its value. */
class SharedRoundsTest {
    private static final String KEY = "key";

    private final VirtualTime time = new VirtualTime();
    private final KeyQueues queues = new KeyQueues(new ReplicationPorts(null, time.clock(), time.scheduler(), null));
    private final Map<String, Promise<ReadAnswer>> rounds = new LinkedHashMap<>();

    @BeforeEach
    void beginFirstRound() {
        condition("first");
    }

    private Future<ReadAnswer> round(String name) {
        return rounds.computeIfAbsent(name, begun -> Promise.promise()).future();
    }

    private KeyQueues.Work<String> work(String name) {
        return decided -> round(name).onSuccess(decided::accept).map("written");
    }

    private void condition(String name) {
        queues.inTurn(KEY, time.deadlineAfter(1_000), work(name));
    }

    private Future<String> put(String name, int w) {
        return queues.writePlainly(
                KEY,
                time.deadlineAfter(1_000),
                w,
                work(name),
                later -> Future.succeededFuture("replaced by " + text(later)));
    }

    private Future<String> read(String name) {
        return queues.read(KEY, time.deadlineAfter(1_000), () -> round(name)).map(SharedRoundsTest::text);
    }

    private static String text(ReadAnswer answer) {
        return answer.versioned().last().value().asText();
    }

    private void end(String name) {
        end(name, Expiry.NEVER);
    }

    private void end(String name, Expiry expiry) {
        HybridTimestamp round = HybridTimestamp.ofMillis(1);
        Sibling value = new Sibling(new Dot("a", 1), round, Value.text(name), expiry.beside(Attributes.NONE, 0));
        rounds.get(name).complete(new ReadAnswer(KEY, Versioned.empty().afterRound(round, value), null));
        time.runDue();
    }

    @Test
    void reads_and_plain_writes_that_wait_share_the_round_of_the_last_write() {
        List<Future<String>> answers = List.of(put("one", 2), read("r1"), put("two", 2), read("r2"));

        end("first");
        end("two");

        assertThat(rounds.keySet()).containsExactly("first", "two");
        assertThat(answers).extracting(Future::result).containsExactly("replaced by two", "two", "written", "two");
        assertThat(time.pendingTimers()).isZero();
    }

    @Test
    void read_takes_nothing_from_a_round_that_began_before_it() {
        read("early");
        end("first");
        Future<String> late = read("late");

        end("early");
        end("late");

        assertThat(late.result()).isEqualTo("late");
    }

    private Future<String> readAfterSeeing(long roundMillis) {
        HybridTimestamp round = HybridTimestamp.ofMillis(roundMillis);
        Versioned seen = Versioned.empty().afterRound(round, new Sibling(new Dot("a", 1), round, Value.text("seen")));
        return queues.read(KEY, time.deadlineAfter(1_000), Optional.ofNullable(seen), () -> round("own round"))
                .map(SharedRoundsTest::text);
    }

    @Test
    void read_that_saw_nothing_later_takes_the_round_under_way_or_the_last_one() {
        put("slow", 2);
        Future<String> during = readAfterSeeing(1);

        end("first");

        assertThat(during.result()).isEqualTo("first");
        assertThat(readAfterSeeing(1).result()).isEqualTo("first");
    }

    @Test
    void read_that_saw_a_later_write_takes_no_earlier_round() {
        Future<String> during = readAfterSeeing(2);
        end("first");
        Future<String> afterwards = readAfterSeeing(2);

        assertThat(List.of(during, afterwards)).noneMatch(Future::isComplete);
    }

    @Test
    void plain_write_is_not_replaced_across_a_condition_or_by_a_write_to_fewer_replicas() {
        put("before", 2);
        condition("condition");
        put("to all", 3);
        put("to two", 2);

        List<String> order = List.of("first", "before", "condition", "to all", "to two");
        order.forEach(this::end);

        assertThat(rounds.keySet()).containsExactlyElementsOf(order);
    }

    @Test
    void requests_keep_their_place_when_the_round_that_they_share_fails() {
        List<Future<String>> answers = List.of(put("one", 2), read("read"));
        put("two", 2);
        end("first");

        rounds.get("two").fail("outcome unknown");
        time.runDue();
        end("one");

        assertThat(answers).extracting(Future::result).containsExactly("written", "one");
    }

    @Test
    void read_is_not_shown_a_value_that_had_expired_when_it_was_written() {
        put("expired", 2);
        Future<String> read = read("own round");
        end("first");

        end("expired", Expiry.at(time.clock().wallMillis()));
        end("own round");

        assertThat(read.result()).isEqualTo("own round");
    }
}
