package io.kvorum.replication;

import static io.kvorum.replication.CoordinatorFixture.DEADLINE;
import static io.kvorum.replication.CoordinatorFixture.exception;
import static io.kvorum.replication.CoordinatorFixture.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.testing.ManualReplicas;
import io.kvorum.testing.RecordedEvents;
import io.kvorum.testing.VirtualTime;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Value;
import io.kvorum.version.WriteId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The attempts of a forwarded write, at a node with {@code quorum.retryWrites=false}. {@link ForwardTest} has the routing. */
class ForwarderTest {
    private static final RequestOptions ADD = RequestOptions.NONE.with(RequestFields.ADD, 1L);

    private final VirtualTime time = new VirtualTime();
    private final ManualReplicas replicas = new ManualReplicas();
    private final Forwarder forwarder = new Forwarder(
            new ReplicationPorts(replicas, time.clock(), time.scheduler(), new RecordedEvents()), true, false, () -> 1);
    private final List<WriteRequest> ranHere = new ArrayList<>();
    private final Promise<WriteAnswer> resultHere = Promise.promise();

    private WriteRequest add(RequestOptions options) {
        return WriteRequest.patch("visits", options, time.deadlineAfter(DEADLINE));
    }

    private Future<WriteAnswer> forwardOrRun(WriteRequest request, String... nodes) {
        Function<WriteRequest, Future<WriteAnswer>> here = attempt -> {
            ranHere.add(attempt);
            return resultHere.future();
        };
        return forwarder.forwardOrRun(
                request, List.of(nodes), new Forwarder.LocalFallback(here, replicas::isSick, () -> 0));
    }

    private Future<WriteAnswer> forwardFirstAttemptOfClient() {
        WriteId id = new WriteId(HybridTimestamp.ofMillis(time.clock().wallMillis()), "shop");
        return forwardOrRun(add(ADD.with(RequestFields.ID, id).with(RequestFields.FIRST, true)), "node1");
    }

    @Test
    void repeat_of_a_clients_attempt_keeps_its_id_and_no_longer_claims_to_be_the_first() {
        forwardFirstAttemptOfClient();
        replicas.failForward(FailureCode.OUTCOME_UNKNOWN);

        assertThat(ranHere).hasSize(1);
        assertThat(ranHere.get(0).attempt().id().client()).isEqualTo("shop");
        assertThat(ranHere.get(0).attempt().first()).isFalse();
    }

    @Test
    void outcome_stays_unknown_if_the_repeat_of_a_clients_attempt_is_refused() {
        Future<WriteAnswer> write = forwardFirstAttemptOfClient();
        replicas.failForward(FailureCode.OUTCOME_UNKNOWN);
        resultHere.fail(new KvorumException(FailureCode.VOTERS_UNAVAILABLE, "no majority"));

        assertThat(failure(write)).isEqualTo(FailureCode.OUTCOME_UNKNOWN);
    }

    @Test
    void clients_attempt_that_reached_no_node_is_still_the_first() {
        Future<WriteAnswer> write = forwardFirstAttemptOfClient();
        replicas.failForward(FailureCode.UNAVAILABLE);
        resultHere.fail(new KvorumException(FailureCode.VOTERS_UNAVAILABLE, "no majority"));

        assertThat(ranHere.get(0).attempt().first()).isTrue();
        assertThat(failure(write)).isEqualTo(FailureCode.VOTERS_UNAVAILABLE);
    }

    @Test
    void write_runs_here_if_the_connections_to_its_home_are_all_in_use() {
        forwardOrRun(add(ADD), "node1");
        replicas.failForward(FailureCode.OVERLOADED);

        assertThat(ranHere).hasSize(1);
    }

    @Test
    void write_that_timed_out_in_the_queue_of_its_home_starts_no_competing_round() {
        Future<WriteAnswer> write = forwardOrRun(add(ADD), "node1");
        time.advance(DEADLINE * 2 / 3);
        replicas.failForward(FailureCode.OVERLOADED);

        assertThat(failure(write)).isEqualTo(FailureCode.OVERLOADED);
        assertThat(ranHere).isEmpty();
    }

    @Test
    void refusal_at_the_last_moment_stays_definite() {
        Future<WriteAnswer> write = forwardOrRun(add(ADD), "node1");
        time.advance(DEADLINE - 20);
        replicas.failForward(FailureCode.VOTERS_UNAVAILABLE);

        assertThat(failure(write)).isEqualTo(FailureCode.VOTERS_UNAVAILABLE);
        assertThat(ranHere).isEmpty();
    }

    @Test
    void client_never_hears_that_an_id_of_this_node_was_refused() {
        for (FailureCode refusal : List.of(FailureCode.CLOCK_SKEW, FailureCode.ID_TOO_OLD)) {
            Future<WriteAnswer> write = forwardOrRun(add(ADD), "node1");
            time.advance(DEADLINE);
            replicas.failForward(refusal);

            assertThat(failure(write)).isEqualTo(FailureCode.WRITE_QUORUM_UNAVAILABLE);
        }
    }

    @Test
    void plain_write_is_not_repeated() {
        WriteRequest put = WriteRequest.put("k", Value.text("v"), RequestOptions.NONE, time.deadlineAfter(DEADLINE));
        Future<WriteAnswer> write = forwarder.forward(put, List.of("node1", "node2"), null);
        replicas.failForward(FailureCode.OUTCOME_UNKNOWN);

        assertThat(failure(write)).isEqualTo(FailureCode.OUTCOME_UNKNOWN);
        assertThat(replicas.forwardedTo()).containsExactly("node1");
    }

    @Test
    void write_that_applies_at_most_once_is_repeated() {
        forwarder.forward(add(ADD), List.of("node1", "node2"), null);
        replicas.failForward(FailureCode.OUTCOME_UNKNOWN);

        assertThat(replicas.forwardedTo()).containsExactly("node1", "node2");
    }

    @Test
    void write_whose_deadline_passed_before_its_first_attempt_says_that_it_timed_out() {
        WriteRequest late = add(ADD);
        time.advance(DEADLINE);

        for (Future<WriteAnswer> write : List.of(forwardOrRun(late), forwardOrRun(late, "node1"))) {
            assertThat(failure(write)).isEqualTo(FailureCode.WRITE_QUORUM_UNAVAILABLE);
            assertThat(exception(write)).hasMessageEndingWith("the request timed out before it was sent");
        }
        assertThat(replicas.forwardedTo()).isEmpty();
        assertThat(ranHere).isEmpty();
    }
}
