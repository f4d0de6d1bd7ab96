package io.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.VirtualTime;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SilenceCheckTest {
    private final VirtualTime time = new VirtualTime();
    private final List<Promise<Void>> healthAsked = new ArrayList<>();
    private final List<Throwable> silences = new ArrayList<>();
    private final SilenceCheck check = new SilenceCheck(
            time.scheduler(),
            time.clock()::nanoTime,
            millis -> {
                healthAsked.add(Promise.promise());
                return healthAsked.get(healthAsked.size() - 1).future();
            },
            silences::add);

    private Promise<Void> request() {
        Promise<Void> answer = Promise.promise();
        check.watch(answer.future());
        return answer;
    }

    /** Makes this the usual time of a request, at an endpoint that answers every question for its health. */
    private void usuallyTakes(long millis) {
        for (int i = 0; i < 40; i++) {
            Promise<Void> answer = request();
            time.advance(millis);
            answer.complete();
            List.copyOf(healthAsked).forEach(Promise::tryComplete);
        }
        healthAsked.clear();
    }

    @Test
    void an_endpoint_is_silent_when_it_answers_neither_its_requests_nor_the_question_for_its_health() {
        usuallyTakes(1);
        request();
        time.advance(99);
        assertThat(healthAsked).isEmpty();

        time.advance(21);
        assertThat(silences).isEmpty();
        healthAsked.get(0).fail("no answer");

        assertThat(silences).hasSize(1);
    }

    @Test
    void a_slow_request_at_a_healthy_endpoint_is_no_silence() {
        usuallyTakes(1);
        Promise<Void> slow = request();
        time.advance(120);

        healthAsked.get(0).complete();
        time.advance(120);
        slow.complete();
        healthAsked.get(1).fail("no connection");
        time.advance(1_000);

        assertThat(silences).isEmpty();
        assertThat(time.timers()).isZero();
    }

    @Test
    void a_distant_endpoint_gets_several_of_its_round_trips() {
        usuallyTakes(150);
        request();

        time.advance(500);
        assertThat(healthAsked).isEmpty();
        time.advance(140);
        assertThat(healthAsked).hasSize(1);
    }
}
