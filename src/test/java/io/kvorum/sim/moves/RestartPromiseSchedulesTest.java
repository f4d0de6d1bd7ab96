package io.kvorum.sim.moves;

import static io.kvorum.check.RegisterOperation.GET;
import static io.kvorum.check.RegisterOperation.READ;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.check.RegisterOperation;
import io.kvorum.check.RegisterResult;
import io.kvorum.version.Versioned;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads and purges of a key that was last written before its replicas crashed. */
@Tag("medium")
class RestartPromiseSchedulesTest {
    private final PromiseScript key = new PromiseScript(1);
    private final MoveScript script = key.script;
    private RegisterResult old;

    @BeforeEach
    void write() {
        old = key.call(key.x, RegisterOperation.create("old"));
        key.advanceHorizons();
    }

    /** Only a and b promise the round, and then crash. Its accepts stay held, and its proposer forgets it. */
    private void losePromisesOfWrite() {
        script.drop(key.calls("Y>C reserve"));
        script.hold(key.calls("Y>. accept"));
        key.prepareUnsynced(key.y, RegisterOperation.after(old, "in doubt"));
        script.node(key.y).pause();
        key.restart(key.a, key.b);
    }

    private void leaveWriteOnIsolatedReplica() {
        losePromisesOfWrite();
        script.drop(MoveScript.partitionAround(key.calls("C")));
        script.deliver(key.calls("Y>C accept"));
        script.await("the write", () -> MoveClient.text(key.stateAt(key.c)).equals("in doubt"));
    }

    private String readWithoutB() {
        script.drop(MoveScript.partitionAround(key.calls("B")));
        // Calls to c that were dropped occupy its link until they time out.
        script.advance(PromiseScript.TIMEOUT_MILLIS + 1_000);
        return key.call(key.a, READ).value();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_read_long_after_the_crash_settles_a_write_of_unknown_outcome(boolean isPlain) {
        leaveWriteOnIsolatedReplica();
        script.advance(2_000);
        key.readNeighbour();
        script.advance(15_000);

        assertThat(key.call(key.a, isPlain ? GET : READ).value()).isEqualTo("old");
        assertThat(readWithoutB()).isEqualTo("old");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_read_settles_a_write_that_has_reached_no_replica_yet(boolean isPlain) {
        losePromisesOfWrite();
        script.advance(2_000);

        assertThat(key.call(key.a, isPlain ? GET : READ).value()).isEqualTo("old");
        script.deliver(key.calls("Y>C accept"));
        assertThat(readWithoutB()).isEqualTo("old");
    }

    @Test
    void reads_write_nothing_after_one_replica_has_crashed() {
        Versioned before = key.stateAt(key.a);
        key.restart(key.a);
        script.awaitMembers(1, 2, 3, 4, 5);

        assertEveryNodeReads();
        assertThat(key.stateAt(key.a)).isEqualTo(before);
    }

    @Test
    void only_the_first_read_runs_a_round_after_all_replicas_have_crashed() {
        key.restart(key.a, key.b, key.c);
        script.awaitMembers(1, 2, 3, 4, 5);
        assertThat(key.call(key.a, GET).etag()).isEqualTo(old.etag());
        script.advance(50);
        Versioned settled = key.stateAt(key.a);

        assertEveryNodeReads();
        assertThat(key.stateAt(key.a)).isEqualTo(settled);
    }

    @Test
    void a_silent_replica_delays_a_read_only_briefly() {
        key.restart(key.a);
        script.awaitMembers(1, 2, 3, 4, 5);
        script.node(key.c).pause();
        long began = script.nowMillis();

        assertThat(key.call(key.a, READ).value()).isEqualTo("old");
        assertThat(script.nowMillis() - began).isLessThan(300);
    }

    @Test
    void full_replicas_serve_reads_after_all_have_crashed() {
        key.restart(key.a, key.b, key.c);
        script.awaitMembers(1, 2, 3, 4, 5);
        key.fillDisks(key.a, key.b);

        assertEveryNodeReads();
        script.crash(key.c);
        assertThat(key.call(key.a, GET).value()).isEqualTo("old");
    }

    @Test
    void replicas_whose_directories_were_moved_serve_reads_after_all_have_crashed() {
        key.restart(key.a, key.b, key.c);
        script.awaitMembers(1, 2, 3, 4, 5);
        key.moveDirectories(key.a, key.b);

        assertEveryNodeReads();
    }

    @Test
    void full_replicas_refuse_a_linearizable_read_while_an_absent_one_may_hold_a_write() {
        leaveWriteOnIsolatedReplica();
        script.advance(2_000);
        key.fillDisks(key.a, key.b);

        assertThat(key.call(key.a, READ).isDefinite()).isFalse();
    }

    @Test
    void a_key_that_was_deleted_before_a_crash_is_still_purged_early() {
        assertThat(key.call(key.x, RegisterOperation.remove(old.etag())).isWritten())
                .isTrue();
        script.advance(2_000);
        key.advanceHorizons();
        key.restart(key.a);

        script.await("the purge", () -> key.stateAt(key.a).isEmpty());
    }

    private void assertEveryNodeReads() {
        for (int at = 1; at <= 5; at++) {
            assertThat(key.call(at, READ).value()).isEqualTo("old");
            assertThat(key.call(at, GET).value()).isEqualTo("old");
            script.advance(50);
        }
    }
}
