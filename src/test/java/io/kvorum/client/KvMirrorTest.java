package io.kvorum.client;

import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.client.MirrorStatus.State;
import io.kvorum.client.protocol.Documents;
import io.kvorum.client.watch.WatchAnswers;
import io.kvorum.failure.FailureCode;
import io.kvorum.testing.ManualClock;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class KvMirrorTest {
    private final ManualClock clock = new ManualClock();
    private final AtomicBoolean stopped = new AtomicBoolean();
    private final List<String> changes = new ArrayList<>();
    private final List<State> states = new ArrayList<>();
    private final KvMirror mirror = new KvMirror(() -> stopped.set(true), clock, 10_000)
            .onChange(change -> changes.add(change.key() + ":" + text(change.before()) + ">" + text(change.after())))
            .onStatus(status -> states.add(status.state()));

    private static String text(KeyEntry entry) {
        return entry == null ? "" : entry.text();
    }

    /** Each is the name of an event, then its key and value if it has them. */
    private void hear(String... events) {
        for (String event : events) {
            List<String> words = List.of(event.split(" ", -1));
            JsonObject data =
                    words.size() == 1 ? FakeStore.problem(FailureCode.NOT_READY) : JsonObject.of("key", words.get(1));
            if (words.size() == 3) {
                data.put("value", words.get(2)).put("bytes", words.get(2).length());
            }
            mirror.apply(WatchAnswers.event(words.get(0), data, "id", Documents.parsed()));
        }
    }

    @Test
    void it_is_ready_at_the_first_synced_and_tells_only_later_changes() {
        hear("stale", "resync", "put a 1", "put b 1");
        assertThat(mirror.ready().isComplete()).isFalse();
        assertThat(mirror.status().state()).isEqualTo(State.LOADING);

        hear("synced", "put a 1", "put a 2", "expire b", "delete b", "put c 3", "synced");
        assertThat(mirror.ready().result()).isSameAs(mirror);
        assertThat(changes).containsExactly("a:1>2", "b:1>", "c:>3");
        assertThat(states).containsExactly(State.CURRENT);
        assertThat(mirror.asMap()).containsOnlyKeys("a", "c");
        assertThat(mirror.text("b")).isNull();
        assertThatThrownBy(() -> mirror.asMap().remove("a")).isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    void a_resync_keeps_all_keys_until_its_end_and_then_drops_those_that_it_did_not_name() {
        hear("resync", "put same 1", "put changed 1", "put gone 1", "synced");
        hear("resync", "put same 1", "put changed 2");
        assertThat(mirror.text("gone")).isEqualTo("1");
        assertThat(mirror.isCurrent()).isFalse();

        hear("synced");
        assertThat(changes).containsExactly("changed:1>2", "gone:1>");
        assertThat(states).containsExactly(State.CURRENT, State.STALE, State.CURRENT);
    }

    @Test
    void the_same_write_is_no_change_although_the_next_node_gives_it_another_timestamp() {
        hear("resync", "synced");
        hearCount("node1@a:1", "2000.00000");
        hear("stale");
        hearCount("node1@a:1", "1000.00000");
        hear("resync");
        hearCount("node1@a:1", "3000.00000");
        hear("synced");
        assertThat(changes).containsExactly("count:>1");
        assertThat(mirror.get("count").timestamp()).isEqualTo("2000.00000");

        hearCount("node1@a:2", "4000.00000");
        assertThat(changes).containsExactly("count:>1", "count:1>1");
    }

    @ParameterizedTest
    @CsvSource({"value, 2", "expires, 2030-01-01T00:00:00Z", "contentType, text/csv"})
    void other_content_is_a_change_although_a_node_on_old_files_gives_it_the_same_etag(String member, String content) {
        hear("resync", "synced");
        hearCount("node1@a:1", "1000.00000");
        hearPut(count("node1@a:1", "2000.00000").put(member, content));
        assertThat(changes).hasSize(2);
    }

    @Test
    void without_values_a_reused_etag_shows_in_the_timestamp() {
        hear("resync", "synced");
        for (String timestamp : List.of("1000.00000", "2000.00000")) {
            JsonObject data = count("node1@a:1", timestamp);
            data.remove("value");
            hearPut(data);
        }
        assertThat(mirror.get("count").timestamp()).isEqualTo("2000.00000");
    }

    private static JsonObject count(String etag, String timestamp) {
        return JsonObject.of("key", "count", "value", "1", "bytes", 1, "etag", etag, "timestamp", timestamp);
    }

    private void hearCount(String etag, String timestamp) {
        hearPut(count(etag, timestamp));
    }

    private void hearPut(JsonObject data) {
        mirror.apply(WatchAnswers.event("put", data, "id", Documents.parsed()));
    }

    @Test
    void a_resync_that_begins_anew_forgets_what_the_broken_one_has_named() {
        hear("resync", "put a 1", "stale", "resync", "put b 1", "synced");
        assertThat(mirror.asMap()).containsOnlyKeys("b");
    }

    @Test
    void a_stale_mirror_says_since_when_and_why() {
        clock.setWallMillis(5_000);
        hear("resync", "synced");
        clock.advanceMillis(1_000);
        hear("stale");

        MirrorStatus status = mirror.status();
        assertThat(status.state()).isEqualTo(State.STALE);
        assertThat(status.syncedAt()).isEqualTo(Instant.ofEpochMilli(5_000));
        assertThat(status.problem().code()).contains(FailureCode.NOT_READY);
        assertThat(status.reason()).isEqualTo(status.problem().detail());
    }

    @Test
    void a_mirror_that_hears_nothing_is_not_current_although_no_event_says_so() {
        hear("resync", "synced");
        clock.advanceMillis(15_000);
        assertThat(mirror.isCurrent()).isTrue();
        clock.advanceMillis(1);
        assertThat(mirror.status().state()).isEqualTo(State.STALE);
    }

    @Test
    void a_mirror_whose_listener_falls_behind_is_not_current_by_a_synced_that_has_waited() {
        hear("resync", "synced");
        mirror.onChange(change -> clock.advanceMillis(10_000));
        // A node sends a pair every 3.5 seconds, so the last has waited for 19.5.
        for (int i = 0; i < 3; i++) {
            hear("put a " + i, "synced");
        }
        assertThat(mirror.status().reason()).contains("listener");

        hear("synced", "synced");
        assertThat(states).containsExactly(State.CURRENT, State.STALE, State.CURRENT);
    }

    @Test
    void the_lag_of_a_listener_that_is_only_a_little_too_slow_adds_up() {
        hear("resync", "synced");
        mirror.onChange(change -> clock.advanceMillis(4_500));
        for (int i = 0; i < 15; i++) {
            hear("put a " + i, "synced");
        }
        assertThat(mirror.isCurrent()).isTrue();

        hear("put a last", "synced");
        assertThat(mirror.isCurrent()).isFalse();
    }

    @Test
    void a_mirror_that_had_to_wait_for_events_has_caught_up() {
        hear("resync", "synced");
        mirror.onChange(change -> clock.advanceMillis(600_000));
        hear("put a 1", "synced");
        assertThat(mirror.isCurrent()).isFalse();

        clock.advanceMillis(4_000);
        hear("synced");
        assertThat(mirror.isCurrent()).isTrue();
    }

    @Test
    void a_listener_that_throws_harms_neither_the_mirror_nor_other_listeners() {
        List<String> later = new ArrayList<>();
        mirror.onChange(change -> {
                    throw new IllegalStateException("as the test wants");
                })
                .onChange(change -> later.add(change.key()));
        hear("resync", "synced", "put a 1", "put b 1");
        assertThat(later).containsExactly("a", "b");
    }

    @Test
    void a_mirror_that_outgrows_its_limit_ends() {
        String large = "x".repeat(3_000);
        hear("resync", "put a " + large, "delete a", "put b " + large, "put c " + large, "synced");

        assertThat(awaitFailure(mirror.ready(), RejectedException.class).code()).contains(FailureCode.TOO_LARGE);
        assertThat(stopped).isTrue();
        assertThatThrownBy(() -> mirror.get("b")).hasMessageContaining("exceeds the limit");
        assertThat(states).containsExactly(State.ENDED);
    }

    private void refuse(FailureCode code) {
        mirror.apply(WatchAnswers.event("stale", FakeStore.problem(code), null, Documents.parsed()));
    }

    @ParameterizedTest
    @EnumSource(names = {"UNAUTHENTICATED", "FORBIDDEN", "TOO_MANY_FAILED_LOGINS"})
    void a_refused_mirror_and_its_views_throw_until_a_node_serves_it_again(FailureCode code) {
        hear("resync", "put a 1", "synced");
        NavigableMap<String, KeyEntry> view = mirror.asMap();
        Set<String> keys = view.headMap("z").keySet();

        refuse(code);
        hear("stale");
        List<ThrowingCallable> reads = List.of(() -> mirror.text("a"), mirror::asMap, view::firstEntry, keys::iterator);
        for (ThrowingCallable read : reads) {
            assertThatThrownBy(read).isSameAs(mirror.status().problem());
        }
        assertThat(mirror.status().problem().code()).contains(code);

        mirror.onChange(change -> changes.add("read " + mirror.text("a")));
        hear("put a 2", "synced");
        assertThat(changes).containsExactly("a:1>2", "read 2");
        assertThat(keys).containsExactly("a");
        assertThat(states).containsExactly(State.CURRENT, State.STALE, State.CURRENT);
    }

    @Test
    void a_refusal_before_the_mirror_is_ready_ends_it_even_if_it_is_optional() {
        hear("resync");
        mirror.timedOut();
        refuse(FailureCode.FORBIDDEN);

        assertThat(awaitFailure(mirror.ready(), RejectedException.class).code()).contains(FailureCode.FORBIDDEN);
        assertThat(stopped).isTrue();
    }

    @Test
    void a_closed_mirror_is_ended_at_once_and_keeps_its_keys() {
        hear("resync", "put a 1", "synced");
        mirror.close();
        assertThat(stopped).isTrue();
        assertThat(mirror.status().state()).isEqualTo(State.ENDED);
        assertThat(mirror.text("a")).isEqualTo("1");
    }

    @Test
    void an_optional_mirror_is_ready_during_an_outage_and_reports_its_first_keys_as_changes() {
        hear("stale");
        mirror.timedOut();
        assertThat(mirror.ready().succeeded()).isTrue();
        assertThat(mirror.isCurrent()).isFalse();

        hear("resync", "put a 1", "synced");
        assertThat(changes).containsExactly("a:>1");
        assertThat(states).containsExactly(State.CURRENT);
    }

    @Test
    void an_optional_mirror_waits_while_the_node_reports_progress() {
        hear("loading", "stale");
        assertThat(mirror.timedOut()).isFalse();
        hear("stale");
        assertThat(mirror.ready().isComplete()).isFalse();

        assertThat(mirror.timedOut()).isTrue();
        assertThat(mirror.ready().succeeded()).isTrue();
    }

    @Test
    void an_optional_mirror_waits_for_a_long_load_until_that_breaks() {
        hear("resync", "put a 1");
        mirror.timedOut();
        assertThat(mirror.timedOut()).isFalse();
        hear("stale");
        assertThat(mirror.timedOut()).isTrue();
        assertThat(mirror.ready().succeeded()).isTrue();
    }

    @Test
    void an_optional_mirror_keeps_waiting_if_keys_arrive_between_stale_events() {
        hear("resync");
        for (int i = 0; i < 3; i++) {
            hear("put key" + i + " 1", "stale");
            assertThat(mirror.timedOut()).isFalse();
        }
        assertThat(mirror.ready().isComplete()).isFalse();
    }

    @Test
    void an_optional_mirror_stops_waiting_for_a_load_that_keeps_starting_over() {
        hear("resync", "put a 1", "stale");
        assertThat(mirror.timedOut()).isFalse();
        hear("resync", "put a 2", "stale");
        assertThat(mirror.timedOut()).isTrue();
    }

    @Test
    void closing_an_optional_mirror_ends_the_reports_of_its_first_keys() {
        mirror.onChange(change -> mirror.close()).timedOut();
        hear("resync", "put a 1", "put b 1", "synced");
        assertThat(changes).containsExactly("a:>1");
    }

    @Test
    void an_optional_mirror_whose_load_broke_shows_no_key_until_it_has_all() {
        hear("resync", "put a 1", "put gone 1", "stale");
        mirror.timedOut();
        mirror.timedOut();
        assertThat(mirror.ready().result().asMap()).isEmpty();

        hear("resync", "put a 1", "put b 1");
        assertThat(mirror.asMap()).isEmpty();
        hear("synced");
        assertThat(mirror.asMap()).containsOnlyKeys("a", "b");
        assertThat(changes).containsExactly("a:>1", "b:>1");
    }
}
