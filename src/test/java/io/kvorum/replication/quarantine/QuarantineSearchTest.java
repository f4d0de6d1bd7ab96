package io.kvorum.replication.quarantine;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.replication.Scope;
import io.kvorum.replication.digest.Differences;
import io.kvorum.testing.VirtualTime;
import io.vertx.core.Future;
import org.junit.jupiter.api.Test;

class QuarantineSearchTest {
    private final VirtualTime time = new VirtualTime();
    private int reports;

    @Test
    void search_makes_progress_while_digests_are_computed_until_it_is_stopped() {
        Differences.Ports computing =
                new Differences.Ports("node1", (node, buckets) -> Future.succeededFuture(), null, 0);
        Scope scope = new Scope(time.scheduler());
        OldFiles.Host host = new OldFiles.Host(null, null, null, null, null, computing, null, null);
        QuarantineSearch search = new QuarantineSearch(scope, "node1", host, null, null, () -> reports++);

        search.next();
        time.advance(100);
        assertThat(reports).isGreaterThan(1);

        scope.close();
        reports = 0;
        time.advance(100);
        assertThat(reports).isZero();
    }
}
