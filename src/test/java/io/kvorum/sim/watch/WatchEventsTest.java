package io.kvorum.sim.watch;

import static io.kvorum.sim.watch.WatchScript.PREFIX;
import static io.kvorum.sim.watch.WatchedWrites.WriteSpec.DELETE;
import static io.kvorum.sim.watch.WatchedWrites.WriteSpec.PUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.request.WatchRequest;
import io.kvorum.sim.watch.WatchedWrites.WriteSpec;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the events that followers receive from a simulated cluster without faults. */
@Tag("medium")
class WatchEventsTest {
    private final WatchScript script = new WatchScript();

    @Test
    void follower_receives_the_state_and_then_puts_deletes_and_expiries() {
        script.writeAll(1, "a/1", PUT);
        script.writeAll(1, "b/1", PUT);
        SimFollower follower = script.newFollower(new WatchRequest(PREFIX, false, true, true, null));

        assertThat(script.connect(follower, 2)).containsExactly("resync", "put a/1=1", "synced");
        script.writeAll(3, "a/2", PUT.ttl(300));
        script.writeAll(3, "b/1", PUT);
        script.writeAll(1, "a/1", DELETE);
        assertThat(script.changes(follower, 0)).containsExactly("put a/2=1", "delete a/1");
        assertThat(script.changes(follower, 300)).containsExactly("expire a/2");
    }

    @Test
    void event_costs_one_poll_of_each_peer_and_no_read() {
        SimFollower follower = script.newFollower(new WatchRequest(PREFIX, false, true, true, null));
        script.connect(follower, 2);

        assertThat(callsOfEvent(follower, PUT, "put a/1=1")).isEqualTo(Map.of("replicate", 2L, "poll", 2L));
        assertThat(callsOfEvent(follower, PUT.ttl(60_000), "put a/1=2")).isEqualTo(Map.of("replicate", 2L, "poll", 2L));
        assertThat(callsOfEvent(follower, DELETE, "delete a/1")).isEqualTo(Map.of("replicate", 2L, "poll", 2L));
    }

    private Map<String, Long> callsOfEvent(SimFollower follower, WriteSpec spec, String event) {
        Map<String, Long> calls = new HashMap<>();
        Stream.of("replicate", "poll", "fetch", "vote")
                .forEach(path -> calls.put(path, script.cluster().calls(path)));
        script.write(1, "a/1", spec);
        assertThat(script.changes(follower, 50)).containsExactly(event);
        calls.replaceAll((path, before) -> script.cluster().calls(path) - before);
        calls.values().removeIf(count -> count == 0);
        return calls;
    }

    @Test
    void follower_without_state_begins_at_synced() {
        script.writeAll(1, "a/1", PUT);
        SimFollower follower = script.newFollower(new WatchRequest(PREFIX, false, false, false, null));

        assertThat(script.connect(follower, 2)).containsExactly("synced");
        script.writeAll(1, "a/1", PUT);
        assertThat(script.changes(follower, 0)).containsExactly("put a/1=2");
    }

    @Test
    void follower_without_state_has_an_id_before_its_first_change() {
        SimFollower follower = script.newFollower(new WatchRequest(PREFIX, false, false, false, null));
        follower.pause();
        follower.connect(script.node(2));
        script.advance(WatchScript.STEP_MILLIS);
        script.writeAll(1, "a/1", PUT);
        follower.resume();

        assertThat(script.awaitSynced(follower)).startsWith("synced", "put a/1=1");
    }

    @Test
    void values_are_read_for_a_follower_that_joins_a_view_without_them() {
        script.writeAll(1, "a/1", PUT);
        script.follow(1);
        SimFollower follower = script.newFollower(new WatchRequest(PREFIX, false, true, true, null));

        assertThat(script.connect(follower, 1)).containsExactly("resync", "put a/1=1", "synced");
    }

    @Test
    void followers_of_nested_prefixes_each_receive_their_keys() {
        SimFollower outer = script.follow(1);
        SimFollower inner = script.newFollower(new WatchRequest("a/b/", false, true, false, null));
        script.connect(inner, 1);
        script.writeAll(2, "a/b/1", PUT);
        script.writeAll(2, "a/c", PUT);

        assertThat(script.changes(outer, 0)).containsExactly("put a/b/1=1", "put a/c=1");
        assertThat(script.changes(inner, 0)).containsExactly("put a/b/1=1");
    }

    @Test
    void follower_of_one_key_receives_no_other_key() {
        script.writeAll(1, "a/1", PUT);
        SimFollower follower = script.newFollower(new WatchRequest("a/1", true, true, true, null));

        assertThat(script.connect(follower, 2)).containsExactly("resync", "put a/1=1", "synced");
        script.writeAll(1, "a/10", PUT);
        script.writeAll(1, "a/1", DELETE);
        assertThat(script.changes(follower, 0)).containsExactly("delete a/1");
        follower.disconnect();
        script.writeAll(1, "a/1", PUT);
        assertThat(script.connect(follower, 3)).containsExactly("put a/1=3", "synced");
    }

    @Test
    void follower_sees_a_lock_being_acquired_released_and_expiring() {
        SimFollower follower = script.newFollower(new WatchRequest("lock", true, true, true, null));
        script.connect(follower, 2);

        script.write(1, "lock", PUT.conditionally());
        assertThat(script.changes(follower, 20)).containsExactly("put lock=1");
        script.write(3, "lock", DELETE.conditionally());
        assertThat(script.changes(follower, 20)).containsExactly("delete lock");
        script.write(1, "lock", PUT.conditionally().ttl(300));
        assertThat(script.changes(follower, 400)).containsExactly("put lock=3", "expire lock");
    }

    @Test
    void resumed_follower_receives_only_what_it_missed() {
        script.writeAll(1, "a/deleted", PUT);
        script.writeAll(1, "a/ended", PUT.ttl(1_000));
        script.writeAll(1, "a/same", PUT);
        SimFollower follower = script.follow(1);
        follower.disconnect();
        script.writeAll(2, "a/deleted", DELETE);
        script.writeAll(2, "a/new", PUT);
        script.advance(1_000);

        assertThat(script.connect(follower, 3))
                .containsExactly("delete a/deleted", "expire a/ended", "put a/new=1", "synced");
    }

    @Test
    void quiet_keys_are_not_read_and_a_node_without_followers_stops_polling() {
        script.writeAll(1, "a/1", PUT);
        script.writeAll(1, "a/ends", PUT.ttl(200));
        SimFollower follower = script.follow(1);
        assertThat(script.changes(follower, 300)).containsExactly("expire a/ends");
        long reads = script.cluster().calls("fetch", "sweep");
        script.advance(12_000);

        assertThat(follower.drainEvents()).containsExactly("synced");
        assertThat(script.cluster().calls("fetch", "sweep")).isEqualTo(reads);
        follower.disconnect();
        script.advance(62_000);
        long polls = script.cluster().calls("poll", "subscribe");
        script.advance(5_000);
        assertThat(script.cluster().calls("poll", "subscribe")).isEqualTo(polls);
        assertThat(script.node(1).process().coordinator().watches().bytes()).isZero();
    }

    @Test
    void view_without_followers_costs_no_calls_and_catches_up_for_the_next_follower_without_a_sweep() {
        script.writeAll(1, "a/deleted", PUT);
        SimFollower follower = script.follow(1);
        follower.disconnect();
        script.advance(2_000);
        long polls = script.cluster().calls("poll");
        long fetches = script.cluster().calls("fetch");
        long sweeps = script.cluster().calls("sweep");

        script.writeAll(2, "a/key", PUT);
        script.writeAll(2, "a/key", PUT);
        assertThat(script.cluster().calls("poll")).isEqualTo(polls);
        assertThat(script.cluster().calls("fetch")).isEqualTo(fetches);

        script.writeAll(2, "a/deleted", DELETE);
        assertThat(script.connect(follower, 1)).containsExactly("delete a/deleted", "put a/key=2", "synced");
        assertThat(script.cluster().calls("sweep")).isEqualTo(sweeps);
    }

    @Test
    void next_follower_of_a_view_that_missed_nothing_receives_a_write_immediately() {
        script.follow(1).disconnect();
        script.advance(2_000);
        SimFollower follower = script.follow(1);
        script.writeAll(2, "a/key", PUT);

        assertThat(script.changes(follower, 0)).containsExactly("put a/key=1");
    }
}
