package io.kvorum.sim.watch;

import static io.kvorum.sim.cluster.CallPattern.calls;
import static io.kvorum.sim.watch.WatchScript.STEP_MILLIS;
import static io.kvorum.sim.watch.WatchedWrites.WriteSpec.DELETE;
import static io.kvorum.sim.watch.WatchedWrites.WriteSpec.PUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.StorageMessages;
import io.kvorum.request.WatchRequest;
import io.kvorum.sim.cluster.CallPattern;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.ReservedKeys;
import io.kvorum.version.Versioned;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When notices prove that a reserved key's state was chosen. While fetches are held, only they can cause an event. */
@Tag("medium")
class ReservedKeySchedulesTest {
    private static final String KEY = "a/key";
    private static final CallPattern READS = calls("fetch");

    private final WatchScript script = WatchScript.with("{}");

    @Test
    void chosen_write_is_delivered_at_every_replica_without_a_read() {
        List<SimFollower> followers =
                IntStream.rangeClosed(1, 3).mapToObj(script::follow).toList();
        script.hold(READS);

        script.write(2, KEY, PUT.conditionally());
        followers.forEach(follower -> assertThat(script.changes(follower, 5)).containsExactly("put a/key=1"));
        script.write(3, KEY, DELETE.conditionally());
        followers.forEach(follower -> assertThat(script.changes(follower, 5)).containsExactly("delete a/key"));
    }

    @Test
    void write_of_a_slow_round_is_delivered_once_it_is_chosen_without_a_read() {
        SimFollower follower = script.follow(1);
        script.hold(calls("accept"));
        script.startWrite(1, KEY, PUT.conditionally());
        long fetches = script.cluster().calls("/internal/fetch");
        assertThat(script.changes(follower, STEP_MILLIS)).isEmpty();
        assertThat(script.node(1).storedState(KEY).hasValue()).isTrue();

        script.release();
        assertThat(script.changes(follower, 0)).containsExactly("put a/key=1");
        assertThat(script.cluster().calls("/internal/fetch")).isEqualTo(fetches);
    }

    @Test
    void value_that_arrives_expired_is_not_reported_gone_without_a_round() {
        script.writeAll(1, KEY, PUT.conditionally());
        SimFollower follower = script.follow(1);
        script.hold(READS);
        script.cluster().running().forEach(node -> node.slowDisk(TimeUnit.MILLISECONDS.toNanos(3)));
        script.write(1, KEY, PUT.ttl(1).conditionally());
        assertThat(script.changes(follower, 100)).isEmpty();

        script.release();
        assertThat(script.changes(follower, 100)).hasSize(1);
        assertThat(follower.mirror().writeNumbers(KEY)).isEmpty();
    }

    @Test
    void copies_below_a_promise_are_not_delivered_without_a_round() {
        script.writeAll(1, KEY, PUT.conditionally());
        SimFollower follower = script.follow(1);
        script.hold(READS);
        Versioned gone = ReservedKeys.withoutValue(script.node(1).storedState(KEY));
        copyToAll(KEY, gone.promising(HybridTimestamp.ofMillis(gone.latest().millis() + 1)));
        assertThat(script.changes(follower, 100)).isEmpty();

        script.release();
        assertThat(script.changes(follower, 100)).containsExactly("delete a/key");
    }

    @Test
    void copies_below_a_promise_are_not_loaded_without_a_round() {
        script.writeAll(1, KEY, PUT.conditionally());
        Versioned state = script.node(1).storedState(KEY);
        copyToAll(KEY, state.promising(HybridTimestamp.ofMillis(state.latest().millis() + 1)));
        script.advance(STEP_MILLIS);
        script.hold(READS);
        SimFollower follower = script.newFollower(new WatchRequest(KEY, false, true, false, null));
        follower.connect(script.node(1));
        assertThat(script.changes(follower, 100)).isEmpty();

        script.release();
        assertThat(script.changes(follower, 100)).containsExactly("resync", "put a/key=1");
    }

    @Test
    void copies_at_replicas_without_a_vote_are_not_delivered() {
        List<String> keys = IntStream.range(0, 8).mapToObj(i -> KEY + i).toList();
        keys.forEach(key -> script.writeAll(1, key, PUT.conditionally()));
        SimFollower follower = script.follow(1);
        script.drop(calls("voters"));
        script.join(4);
        script.start(4);
        script.await("the transfer", () -> !script.node(4).process().isReceiving());
        script.advance(2_000);
        script.awaitSynced(follower);
        String moved = keys.stream()
                .filter(key -> script.node(1).process().replicasOf(key).containsAll(List.of("node1", "node4")))
                .findFirst()
                .orElseThrow();

        copyToAll(moved, ReservedKeys.withoutValue(script.node(1).storedState(moved)));
        assertThat(script.changes(follower, 100)).isEmpty();
        assertThat(script.node(1).storedState(moved).hasValue()).isFalse();
    }

    /** Stores the state as a range transfer does, which heeds neither promises nor voter lists. */
    private void copyToAll(String key, Versioned state) {
        for (SimNode node : script.cluster().running()) {
            node.process().request(new StorageMessages.Receive(List.of(Record.of(key, state))), 1_000);
        }
    }
}
