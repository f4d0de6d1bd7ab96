package io.kvorum.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.testing.VirtualTime;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScopeTest {
    private final VirtualTime time = new VirtualTime();
    private final Scope scope = new Scope(time.scheduler());
    private final Promise<Long> step = Promise.promise();
    private final List<String> events = new ArrayList<>();

    @Test
    void closing_cancels_timers_and_runs_each_action_once_in_all_descendants() {
        Scope grandchild = scope.child().child();
        grandchild.after(10, () -> events.add("timer"));
        grandchild.onClose(() -> events.add("first"));
        scope.onClose(() -> events.add("second"));

        scope.close();
        scope.close();

        assertThat(time.pendingTimers()).isZero();
        assertThat(events).containsExactly("first", "second");
    }

    @Test
    void close_action_finds_the_siblings_closed() {
        Scope first = scope.child();
        Future<Long> ofSibling = scope.child().guard(step.future());
        first.onClose(step::complete);

        scope.close();

        assertThat(ofSibling.isComplete()).isFalse();
    }

    @Test
    void late_result_is_dropped_after_its_bookkeeping() {
        scope.guard(step.future().onSuccess(saved -> events.add("noted"))).onComplete(any -> events.add("next step"));

        scope.close();
        step.complete();

        assertThat(events).containsExactly("noted");
    }

    @Test
    void closed_scope_starts_nothing_and_releases_at_once() {
        scope.close();

        scope.child().after(10, () -> events.add("timer"));
        scope.inChild(child -> Future.succeededFuture(events.add("work")));
        scope.onClose(() -> events.add("released"));
        time.advance(10);

        assertThat(events).containsExactly("released");
    }

    @Test
    void failed_work_releases_what_it_holds_before_its_caller_learns_of_it() {
        scope.inChild(child -> {
                    child.onClose(() -> events.add("released"));
                    return step.future();
                })
                .onFailure(failure -> events.add(failure.getMessage()));

        step.fail("failed");

        assertThat(events).containsExactly("released", "failed");
    }

    @Test
    void scope_forgets_timers_and_children_that_have_ended() {
        scope.delay(10);
        scope.after(20, () -> {}).cancel();
        scope.child().renew().close();
        scope.inChild(child -> child.delay(10));
        assertThat(scope.size()).isEqualTo(2);

        time.advance(10);

        assertThat(scope.size()).isZero();
    }

    @Test
    void pause_begins_when_the_round_has_ended() {
        scope.repeat(10, () -> {
            events.add("round");
            return step.future();
        });
        time.advance(1_000);

        step.complete(50L);
        time.advance(49);
        assertThat(events).hasSize(1);
        time.advance(1);
        assertThat(events).hasSize(2);
    }

    @Test
    void failed_round_is_not_swallowed() {
        scope.every(10, () -> Future.failedFuture("bug"));

        assertThatThrownBy(() -> time.advance(10)).hasRootCauseMessage("bug");
    }
}
