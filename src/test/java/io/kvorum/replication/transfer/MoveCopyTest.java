package io.kvorum.replication.transfer;

import static io.kvorum.testing.Topologies.founded;
import static io.kvorum.testing.Topologies.moving;
import static io.kvorum.testing.Topologies.withApplicants;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Backoff;
import io.kvorum.cluster.CopyPositions;
import io.kvorum.cluster.Readiness;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.BackgroundContext;
import io.kvorum.replication.Layout;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Scope;
import io.kvorum.replication.walk.CopyPace;
import io.kvorum.testing.RecordedTasks;
import io.kvorum.testing.Rings;
import io.kvorum.testing.Versions;
import io.kvorum.testing.VirtualTime;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node d copies its keys from a, b and c, which send pages without making offers. */
class MoveCopyTest {
    private static final List<Record> RECORDS = List.of(Versions.first("k", "a@1", 1, "v"));

    private final VirtualTime time = new VirtualTime();
    private final RecordedTasks tasks = new RecordedTasks();
    private final Map<String, Promise<TransferPage>> calls = new HashMap<>();
    private boolean isFull;
    private MoveCopy copy;

    @BeforeEach
    void begin() {
        Topology topology = moving(withApplicants(founded("abc"), "d"), "abcd");
        RangeTransfer.Ports ports = new RangeTransfer.Ports(
                null,
                (source, request, cursor) -> Future.future(page -> calls.put(source.id(), page)),
                records -> isFull && !records.isEmpty()
                        ? Future.failedFuture(new KvorumException(FailureCode.DISK_FULL, "The disk is full"))
                        : Future.succeededFuture(),
                source -> Future.succeededFuture(),
                node -> Future.succeededFuture(false),
                null,
                new Backoff(100, 5_000, () -> 0),
                new TransferEvents(new ArrayList<>()),
                null,
                new CopyPositionsFile(CopyPositions.NONE, positions -> Future.succeededFuture(), time.scheduler()),
                new CopyPace(time.clock(), () -> 0));
        ReplicationSettings settings = new ReplicationSettings("d", null, null, 1_000, 10, null, null);
        copy = new MoveCopy(
                new BackgroundContext(settings, null, tasks, new Scope(time.scheduler())),
                topology.layout().next(),
                ports,
                id -> topology.find(id).orElse(null),
                () -> {});
        copy.follow(topology, Layout.of(topology, Rings.DEFAULT_QUORUM, 20));
    }

    private void sendPage(String source, List<Record> records) {
        calls.remove(source).complete(new TransferPage(records, "more", 0, TransferPage.State.WHOLE));
        time.advance(10_000);
    }

    private void fail(String source) {
        calls.remove(source).fail(TransferCursors.outdated());
        time.advance(10_000);
    }

    @Test
    void node_lacks_room_only_until_it_stores_records_again() {
        isFull = true;
        sendPage("a", RECORDS);
        sendPage("b", List.of());
        assertThat(copy.state()).isEqualTo(Readiness.Copy.NO_ROOM);

        isFull = false;
        sendPage("a", RECORDS);

        assertThat(copy.state()).isEqualTo(Readiness.Copy.OPEN);
    }

    @Test
    void task_fails_only_when_no_other_source_is_delivering() {
        sendPage("a", RECORDS);
        sendPage("b", RECORDS);
        fail("b");
        fail("c");
        assertThat(tasks.all.get(0).failures).isZero();

        fail("a");
        fail("c");

        assertThat(tasks.all.get(0).failures).isOne();
    }
}
