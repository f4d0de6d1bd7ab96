package io.kvorum.node;

import io.kvorum.bus.Bus;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.NodeBus;
import io.kvorum.bus.Question;
import io.kvorum.protocol.KeysCodec;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Coordinator;
import io.kvorum.replication.HeldKeys;
import io.kvorum.replication.LargeReads;
import io.kvorum.replication.Layout;
import io.kvorum.replication.RepairMode;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Retention;
import io.kvorum.replication.transfer.ReadGate;
import io.kvorum.request.ListJson;
import io.kvorum.request.ListRequest;
import io.kvorum.request.RequestOptions;
import io.kvorum.ring.Placement;
import io.kvorum.ring.RingMembers;
import io.kvorum.runtime.SystemClock;
import io.kvorum.storage.table.KeyPage;
import io.kvorum.storage.table.MemorySettings;
import io.kvorum.storage.table.MemoryStore;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Lists a small store of its own on a worker thread before a node's first list. Classes that are not loaded and code that is not compiled
 * would hold up the event loop for 50 ms. Used on the coordinator's loop.
 */
final class ListWarmup {
    private static final String NODE = "warmup";
    private static final int KEYS = 1_000;
    private static final int PAGES = 30;
    private static final long MILLIS = 60_000;
    private static final int BYTES = 16 << 20;

    private final Vertx vertx;
    private Future<?> done;

    ListWarmup(Vertx vertx) {
        this.vertx = vertx;
    }

    /** Has the question answered, after the warm-up if it is about a list. */
    <A> Future<A> before(Question<A> question, Function<Question<A>, Future<A>> answer) {
        if (!(question instanceof CoordinatorMessages.ListKeys || question instanceof CoordinatorMessages.ListHeld)) {
            return answer.apply(question);
        }
        if (done == null) {
            done = vertx.executeBlocking(ListWarmup::list, false);
        }
        return done.transform(ended -> answer.apply(question));
    }

    /** Takes the way of a page from the store over the wire to the client, and yields it. */
    static byte[] list() {
        MemoryStore store = new MemoryStore(0, new MemorySettings(BYTES, 0, 0));
        Versioned state = Versioned.empty()
                .write(new Dot(NODE, 1), HybridTimestamp.ZERO, null, Value.text(NODE), ConflictPolicy.LWW);
        for (int i = 0; i < KEYS; i++) {
            store.put(Record.of(Integer.toString(i), state));
        }
        SystemClock clock = new SystemClock();
        ReplicationSettings alone = new ReplicationSettings(
                NODE, ConflictPolicy.LWW, RepairMode.ASYNC, MILLIS, 0, () -> BYTES, Retention.FOR_EVER);
        OwnStorage storage = new OwnStorage(new NodeBus(new PagesOf(store), NODE), new ReadGate(NODE), clock);
        // A list of one node that answers at once needs no peers, timers, hints or rounds.
        ReplicationPorts ports = new ReplicationPorts(
                new ClusterReplicas(NODE, storage, null, null), clock, (millis, task) -> () -> {}, null);
        Layout layout =
                new Layout(new Placement(1, 1).ring(1, new RingMembers(List.of(NODE))), QuorumSpec.majoritiesOf(1));
        Coordinator coordinator =
                new Coordinator(alone, ports, () -> layout, null, null, new LargeReads(alone.readBytes()));
        byte[] json = null;
        for (int i = 0; i < PAGES; i++) {
            json = ListJson.page(
                    coordinator
                            .list(new ListRequest(RequestOptions.NONE, null, KEYS, ports.nanosIn(MILLIS)))
                            .result(),
                    false);
        }
        return json;
    }

    /** Answers every question with the store's first page. */
    private record PagesOf(MemoryStore store) implements Bus {
        @Override
        @SuppressWarnings("unchecked") // a list asks for nothing but pages
        public <A> Future<A> ask(String address, Question<A> question, long timeoutMillis) {
            KeyPage page = Stream.generate(store.list("", null, KEYS, BYTES, 0))
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElseThrow();
            try {
                return Future.succeededFuture(
                        (A) KeysCodec.decodeAnswer(KeysCodec.encodeAnswer(new HeldKeys(page, null)))
                                .page());
            } catch (MalformedRecordException e) {
                return Future.failedFuture(e);
            }
        }

        @Override
        public Registration serve(String address, Function<Question<?>, Future<?>> handler) {
            throw new UnsupportedOperationException("Only the store answers here");
        }
    }
}
