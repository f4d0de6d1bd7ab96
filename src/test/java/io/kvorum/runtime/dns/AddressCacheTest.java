package io.kvorum.runtime.dns;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.port.Names;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.ManualScheduler;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

class AddressCacheTest {
    private static final AddressCache.Target TARGET = new AddressCache.Target("kv1", 8080);
    private static final long PATIENCE = 1_000;

    private final ManualClock clock = new ManualClock();
    private final ManualScheduler scheduler = new ManualScheduler(clock);
    /** Lookups that nobody has answered yet. */
    private final Queue<Lookup> lookups = new ArrayDeque<>();

    private final Names names = (name, found, failed) -> lookups.add(new Lookup(found, failed));
    private AddressCache cache = AddressCache.forPeers(names, clock::nanoTime, scheduler);

    private record Lookup(Consumer<List<String>> found, Consumer<Throwable> failed) {}

    private Future<List<String>> ask() {
        return cache.of(TARGET, PATIENCE);
    }

    private void answer(String... addresses) {
        lookups.remove().found().accept(List.of(addresses));
    }

    private void pass(long millis) {
        clock.advanceMillis(millis);
        while (scheduler.runOne()) {
            // Whatever is due.
        }
    }

    @Test
    void the_first_calls_wait_for_one_lookup() {
        Future<List<String>> first = ask();
        Future<List<String>> second = ask();
        assertThat(first.isComplete()).isFalse();
        answer("10.0.0.1", "10.0.0.2");
        assertThat(first.result()).containsExactly("10.0.0.1", "10.0.0.2");
        assertThat(second.result()).isEqualTo(first.result());
        assertThat(lookups).isEmpty();
        assertThat(scheduler.pendingTasks()).isZero();
    }

    @Test
    void a_name_server_that_keeps_silent_costs_the_first_call_its_time_and_later_ones_nothing() {
        Future<List<String>> first = ask();
        pass(PATIENCE);
        assertThat(first.cause()).isInstanceOf(UnknownHostException.class).hasMessageContaining(TARGET.name());
        answer("10.0.0.1");
        pass(3_600_000);
        assertThat(ask().result()).containsExactly("10.0.0.1");
        assertThat(lookups).hasSize(1);
        pass(3_600_000);
        assertThat(ask().result()).containsExactly("10.0.0.1");
        assertThat(lookups).as("the same lookup still").hasSize(1);
    }

    @Test
    void a_name_that_cannot_be_looked_up_any_more_leads_where_it_led() {
        ask();
        answer("10.0.0.1");
        pass(2_000);
        ask();
        lookups.remove().failed().accept(new UnknownHostException(TARGET.name()));
        assertThat(ask().result()).containsExactly("10.0.0.1");
        assertThat(lookups).isEmpty();
    }

    @Test
    void a_name_that_led_nowhere_is_looked_up_again_at_once() {
        Future<List<String>> tooEarly = ask();
        lookups.remove().failed().accept(new UnknownHostException(TARGET.name()));
        assertThat(tooEarly.failed()).isTrue();
        Future<List<String>> next = ask();
        answer("10.0.0.1");
        assertThat(next.result()).containsExactly("10.0.0.1");
    }

    @Test
    void a_restarted_container_is_found_at_its_new_address_after_two_seconds() {
        ask();
        answer("10.0.0.1");
        pass(1_999);
        ask();
        assertThat(lookups).isEmpty();
        pass(1);
        ask();
        answer("10.0.0.7");
        assertThat(ask().result()).containsExactly("10.0.0.7");
    }

    @Test
    void an_address_where_nobody_was_is_tried_last_also_after_the_next_lookup() {
        ask();
        answer("10.0.0.1", "10.0.0.2");
        cache.tryLast(TARGET, "10.0.0.1");
        assertThat(ask().result()).containsExactly("10.0.0.2", "10.0.0.1");
        pass(2_000);
        ask();
        answer("10.0.0.1", "10.0.0.2", "10.0.0.3");
        assertThat(ask().result()).containsExactly("10.0.0.2", "10.0.0.1", "10.0.0.3");
    }

    @Test
    void a_host_that_was_never_looked_up_has_no_order_to_change() {
        cache.tryLast(TARGET, "10.0.0.1");
        Future<List<String>> first = ask();
        answer("10.0.0.1", "10.0.0.2");
        assertThat(first.result()).containsExactly("10.0.0.1", "10.0.0.2");
    }

    @Test
    @ExtendWith(VertxExtension.class)
    void a_client_looks_a_name_up_every_second_without_waiting_for_it(Vertx vertx) {
        cache = AddressCache.forClient(vertx, names, clock::nanoTime, scheduler);
        Future<List<String>> first = ask();
        answer("a", "b", "c");
        assertThat(await(first)).containsExactly("a", "b", "c");
        cache.tryLast(TARGET, "a");
        pass(1_000);
        assertThat(ask().result()).containsExactly("b", "c", "a");
        answer("d", "a", "c");
        assertThat(ask().result()).containsExactly("c", "a", "d");
        assertThat(lookups).isEmpty();
    }

    @Test
    @ExtendWith(VertxExtension.class)
    void an_idle_client_waits_briefly_for_a_lookup_and_then_uses_the_last_addresses(Vertx vertx) {
        cache = AddressCache.forClient(vertx, names, clock::nanoTime, scheduler);
        Future<List<String>> first = ask();
        answer("a");
        await(first);
        pass(60_000);
        Future<List<String>> afterPause = ask();
        assertThat(afterPause.isComplete()).isFalse();
        pass(200);
        assertThat(await(afterPause)).containsExactly("a");
        assertThat(ask().result()).containsExactly("a");
    }

    @Test
    @ExtendWith(VertxExtension.class)
    void an_idle_client_does_not_wait_for_a_name_server_that_was_slow_before(Vertx vertx) {
        cache = AddressCache.forClient(vertx, names, clock::nanoTime, scheduler);
        ask();
        pass(3000);
        answer("a");
        pass(60_000);
        assertThat(ask().result()).containsExactly("a");
        answer("b");
        assertThat(ask().result()).containsExactly("b");
    }
}
