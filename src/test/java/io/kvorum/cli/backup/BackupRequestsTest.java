package io.kvorum.cli.backup;

import static io.kvorum.cli.backup.BackupJob.values;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.UnavailableException;
import io.kvorum.client.protocol.Exceptions;
import io.kvorum.client.protocol.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a backup asks of a cluster, and what it makes of failed requests. */
class BackupRequestsTest {
    private static final String LIST_PAGE = "{\"keys\":[{\"key\":\"a\",\"value\":\"listed\"}]}";

    private final FakeBackupPages cluster = new FakeBackupPages();
    private final BackupJob job = new BackupJob(cluster);

    @TempDir
    private Path directory;

    private static UnavailableException unavailable(int status) {
        return Exceptions.unavailable(new Failure("unavailable", status, "no response", null, null, null));
    }

    @Test
    void unchanged_keys_count_towards_the_rate_limit() throws IOException {
        cluster.fill(1_000, 4);
        cluster.pageKeys = 1_000;
        job.toDirectory(directory);

        job.toDirectory(directory);

        assertThat(job.read).isEmpty();
        assertThat(job.steps.stream().mapToLong(Long::longValue).sum()).isBetween(64_000L, 65_000L);
    }

    @Test
    void a_page_that_fails_is_requested_with_half_as_many_keys() throws IOException {
        cluster.fill(300, 4);
        cluster.pageKeys = 1_000;
        List<Integer> limits = new ArrayList<>();
        cluster.beforeResponse = request -> {
            limits.add(request.limit());
            if (request.limit() > 200) {
                throw unavailable(503);
            }
        };

        assertThat(values(job.toDirectory(directory))).isEqualTo(cluster.values);
        assertThat(limits).containsSequence(1_000, 500, 250, 125, 250, 125);
    }

    @Test
    void a_proxy_that_fails_only_the_route_of_backups_gives_a_backup_from_lists() throws IOException {
        cluster.beforeResponse = request -> {
            throw unavailable(502);
        };
        job.listPage = () -> LIST_PAGE;

        assertThat(values(job.toDirectory(directory))).isEqualTo(Map.of("a", "listed"));
    }

    @Test
    void an_outage_that_has_just_ended_is_not_taken_for_such_a_proxy() throws IOException {
        cluster.fill(3, 4);
        AtomicInteger requests = new AtomicInteger();
        cluster.beforeResponse = request -> {
            if (requests.incrementAndGet() == 1) {
                throw unavailable(503);
            }
        };
        job.listPage = () -> LIST_PAGE;

        assertThat(values(job.toDirectory(directory))).isEqualTo(cluster.values);
    }
}
