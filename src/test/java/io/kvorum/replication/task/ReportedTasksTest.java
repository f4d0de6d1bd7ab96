package io.kvorum.replication.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.status.TaskStatus;
import io.kvorum.testing.ManualClock;
import org.junit.jupiter.api.Test;

class ReportedTasksTest {
    private final ManualClock clock = new ManualClock();
    private final ReportedTasks tasks = new ReportedTasks(clock);

    private static TaskStatus backup(String id, double done) {
        return new TaskStatus("backup", done, 0, null, 0, false, new TaskStatus.Command(id, "10.0.0.7:1"));
    }

    @Test
    void report_replaces_the_last_one_and_that_of_a_killed_command_expires() {
        tasks.put("ops", backup("alive", 0.1));
        tasks.put("ops", backup("killed", 0.1));
        clock.advanceMillis(14_999);
        tasks.put("ops", backup("alive", 0.2));
        assertThat(tasks.statuses()).containsExactly(backup("alive", 0.2), backup("killed", 0.1));

        clock.advanceMillis(1);
        assertThat(tasks.statuses()).containsExactly(backup("alive", 0.2));
        tasks.remove("alive");
        assertThat(tasks.statuses()).isEmpty();
    }

    @Test
    void account_that_floods_the_node_crowds_out_only_itself() {
        tasks.put("ops", backup("before", 0));
        for (int i = 0; i < 100; i++) {
            tasks.put("shop", backup("flood" + i, 0));
        }
        tasks.put("cron", backup("after", 0));

        assertThat(tasks.statuses()).hasSize(ReportedTasks.MAX_TASKS).contains(backup("before", 0), backup("after", 0));
    }
}
