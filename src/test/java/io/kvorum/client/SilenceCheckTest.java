package io.kvorum.client;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.VirtualTime;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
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

    /** Without the check, the reads would wait for half a day. */
    @Test
    void reads_leave_a_frozen_endpoint_and_later_writes_avoid_it() {
        Vertx vertx = Vertx.vertx();
        try {
            FakeHttpNode healthy = FakeHttpNode.start(vertx);
            FakeHttpNode frozen = FakeHttpNode.start(vertx);
            KvClientOptions options = KvClientOptions.of(healthy.endpoint(), frozen.endpoint())
                    .timeout(Duration.ofDays(1))
                    .backoff(Duration.ofDays(1))
                    .routeByKey(true)
                    .batching(true);
            KvClient client = KvClient.http(vertx, options);
            List<String> keys = IntStream.range(0, 100).mapToObj(i -> "k" + i).toList();
            keys.forEach(key -> await(client.get(key)));
            frozen.fallSilent();

            keys.forEach(key -> await(client.get(key)));
            await(Future.all(keys.stream().map(key -> client.put(key, "v")).toList()));

            assertThat(frozen.healthAsked()).isPositive();
        } finally {
            await(vertx.close());
        }
    }
}
