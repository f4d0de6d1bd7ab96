package io.kvorum.replication.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.cluster.status.TaskStatus;
import io.kvorum.testing.NodeStatuses;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterTasksTest {
    private static NodeStatus node(TaskStatus... tasks) {
        return NodeStatuses.withTasks(List.of(), List.of(tasks));
    }

    private static TaskStatus own(String kind, long idleSeconds) {
        return new TaskStatus(kind, 0.5, 0, null, idleSeconds, false, null);
    }

    private static TaskStatus backup(String id, double done, long idleSeconds) {
        return new TaskStatus("backup", done, 0, null, idleSeconds, false, new TaskStatus.Command(id, "10.0.0.7:1"));
    }

    @Test
    void command_behind_a_load_balancer_is_shown_once_with_its_latest_report() {
        ClusterTasks tasks = new ClusterTasks(Map.of(
                "a", node(own("cleanup", 0), backup("x", 0.3, 400)),
                "b", node(backup("x", 0.4, 0), backup("y", 0.1, 0)),
                "c", node(backup("x", 0.2, 0)),
                "older", NodeStatuses.withTasks(null, null)));

        assertThat(tasks.of("a")).containsExactly(own("cleanup", 0));
        assertThat(tasks.of("b")).containsExactly(backup("x", 0.4, 0), backup("y", 0.1, 0));
        assertThat(tasks.of("c")).isEmpty();
        assertThat(tasks.of("older")).isNull();
        assertThat(tasks.of("down")).isNull();
        assertThat(tasks.warnings()).isEmpty();
    }

    @Test
    void stalled_tasks_of_a_kind_share_a_warning_that_says_where_to_look() {
        ClusterTasks tasks = new ClusterTasks(Map.of(
                "a", node(own("anti_entropy", 900), own("cleanup", 299)),
                "b", node(own("anti_entropy", 420), backup("x", 0.4, 300)),
                "c", NodeStatuses.withTasks(List.of("d"), List.of(own("rebuild", 600)))));

        assertThat(tasks.warnings())
                .satisfiesExactly(
                        first -> assertThat(first)
                                .startsWith("The anti-entropy task on a and b has made no progress for 7 minutes.")
                                .contains("log"),
                        second -> assertThat(second).startsWith("The backup task run from 10.0.0.7:1 has"),
                        third -> assertThat(third).contains("rebuild task on c", "waiting for d"));
    }
}
