package io.kvorum.replication.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Sickness;
import io.kvorum.storage.engine.WriteProgress;
import org.junit.jupiter.api.Test;

class StorageHealthTest {
    private final StorageHealth health = new StorageHealth();
    private long settled;

    private void pass(long millis, boolean pending) {
        for (long passed = 0; passed < millis; passed += StorageHealth.SAMPLE_MILLIS) {
            health.sample(new WriteProgress(pending, settled, false, false, false));
        }
    }

    private void commit(int times, long millis) {
        for (int i = 0; i < times; i++) {
            pass(millis, true);
            settled++;
        }
        pass(1, false);
    }

    @Test
    void store_that_is_always_busy_but_commits_is_healthy() {
        commit(1_000, 150);
        assertThat(health.suspected()).isNull();
    }

    @Test
    void one_slow_commit_is_only_a_passing_suspicion() {
        commit(1, 500);
        assertThat(health.suspected()).isEqualTo(Sickness.DISK_SLOW);
        assertThat(health.confirmed()).isNull();
        pass(2_000, false);
        assertThat(health.suspected()).isNull();
    }

    @Test
    void slow_disk_stays_named_until_several_commits_are_fast() {
        commit(5, 500);
        pass(10_000, false);
        commit(4, 1);
        assertThat(health.confirmed()).isEqualTo(Sickness.DISK_SLOW);
        commit(1, 1);
        assertThat(health.suspected()).isNull();
        assertThat(health.needsSamples()).isFalse();
    }

    @Test
    void disk_is_hung_for_as_long_as_its_commit_lasts() {
        pass(600_000, true);
        assertThat(health.confirmed()).isEqualTo(Sickness.DISK_HUNG);
        commit(1, 1);
        assertThat(health.confirmed()).isNull();
    }

    @Test
    void a_moment_of_room_does_not_end_a_full_memory() {
        health.sample(new WriteProgress(false, 0, false, true, false));
        pass(1_000, false);
        assertThat(health.confirmed()).isEqualTo(Sickness.MEMORY_FULL);
        pass(1_000, false);
        assertThat(health.confirmed()).isNull();
    }
}
