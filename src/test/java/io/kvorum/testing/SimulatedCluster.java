package io.kvorum.testing;

import io.kvorum.cluster.Backoff;
import io.kvorum.port.Entropy;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Coordinator;
import io.kvorum.replication.LargeReads;
import io.kvorum.replication.Layout;
import io.kvorum.replication.RepairMode;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Retention;
import io.kvorum.replication.repair.HintedHandoff;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.WriteAnswer;
import io.kvorum.ring.Ring;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Record;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A small deterministic cluster for testing coordinators. It runs real {@link Coordinator}s on one thread and on virtual time, over
 * {@link SimulatedStore}s and a {@link Firewall}. The package {@code sim} simulates complete nodes instead.
 */
public final class SimulatedCluster {
    /** The timeout of every client request. */
    public static final long REQUEST_TIMEOUT_MILLIS = 2_000;

    private static final long PEER_TIMEOUT_MILLIS = 1_000;
    private static final long MAX_SKEW_MILLIS = 10_000;
    private static final int MAX_HINTS = 100;

    private final VirtualTime time = new VirtualTime();
    private final Firewall firewall = new Firewall();
    private final RecordedEvents events = new RecordedEvents();
    private final Map<String, Node> nodes = new TreeMap<>();
    private final QuorumSpec spec;
    private final ConflictPolicy policy;
    private final RepairMode repair;
    private final Entropy entropy;
    private final Ring ring;

    /** One node. Its store survives a restart, whereas its coordinator and hints are recreated. */
    private static final class Node {
        private final SimulatedStore store;
        private HintedHandoff hintedHandoff;
        private Coordinator coordinator;

        /** Counts the node's starts, so that the hinted handoff of an earlier incarnation stops delivering. */
        private int incarnation;

        Node(SimulatedStore store) {
            this.store = store;
        }
    }

    public SimulatedCluster(
            List<String> members, QuorumSpec spec, ConflictPolicy policy, RepairMode repair, Entropy entropy) {
        this.spec = spec;
        this.policy = policy;
        this.repair = repair;
        this.entropy = entropy;
        this.ring = Rings.of(1, members, Ring.DEFAULT_VNODES);
        for (String member : members) {
            nodes.put(member, new Node(new SimulatedStore(member, time.clock(), policy, MAX_SKEW_MILLIS)));
            restart(member);
        }
    }

    /** Restarts the node, which loses its in-memory state: its hints and its failure detectors. */
    public void restart(String member) {
        Node node = nodes.get(member);
        int incarnation = ++node.incarnation;
        ReplicationSettings settings = new ReplicationSettings(
                member, policy, repair, PEER_TIMEOUT_MILLIS, MAX_HINTS, () -> Long.MAX_VALUE, Retention.FOR_EVER);
        ReplicationPorts ports =
                new ReplicationPorts(new PartitionedReplicas(member, this), time.clock(), time.scheduler(), events);
        Backoff backoff = new Backoff(200, 5_000, entropy);
        node.hintedHandoff =
                new HintedHandoff(settings, ports, id -> node.incarnation == incarnation, backoff, dropped -> {});
        Layout layout = Rings.layout(ring, spec);
        node.coordinator = new Coordinator(
                settings, ports, () -> layout, node.hintedHandoff, new NoPaxos(), new LargeReads(settings.readBytes()));
    }

    public VirtualTime time() {
        return time;
    }

    public Firewall firewall() {
        return firewall;
    }

    /** Returns the events of all coordinators. */
    public RecordedEvents events() {
        return events;
    }

    public Ring ring() {
        return ring;
    }

    /** Returns the ids of all nodes, sorted. */
    public List<String> members() {
        return ring.nodes();
    }

    public SimulatedStore store(String member) {
        return nodes.get(member).store;
    }

    /** Returns the number of hints that one node holds for another. */
    public int pendingHints(String member, String target) {
        return nodes.get(member).hintedHandoff.waiting(target);
    }

    Coordinator coordinator(String member) {
        return nodes.get(member).coordinator;
    }

    Entropy entropy() {
        return entropy;
    }

    /** Starts a write at the given coordinator. A null text deletes the key, and a null context or quorum level is left unset. */
    public Future<WriteAnswer> write(String member, String key, String text, ContextToken context, QuorumLevel w) {
        Value value = text == null ? null : Value.text(text);
        return coordinator(member)
                .write(Requests.write(key, value, context, w, time.deadlineAfter(REQUEST_TIMEOUT_MILLIS), false));
    }

    /** Starts a read at the given coordinator. A null quorum level selects the default. */
    public Future<ReadAnswer> read(String member, String key, QuorumLevel r) {
        return coordinator(member).read(Requests.read(key, r, time.deadlineAfter(REQUEST_TIMEOUT_MILLIS)));
    }

    /** Advances virtual time just until the request completes, and returns it. */
    public <T> Future<T> await(Future<T> request) {
        if (!time.runUntil(request::isComplete, 10 * REQUEST_TIMEOUT_MILLIS)) {
            throw new AssertionError("A request was still pending long after its deadline");
        }
        return request;
    }

    /** Advances virtual time until no timer is pending. Returns false if the timeout expires first. */
    public boolean runUntilIdle(long timeoutMillis) {
        return time.runUntil(() -> time.pendingTimers() == 0, timeoutMillis);
    }

    /** Returns each replica's record of the key, by node. A replica that does not have the key maps to null. */
    public Map<String, Record> replicas(String key) {
        Map<String, Record> records = new TreeMap<>();
        for (String owner : ring.preferenceList(key, spec.n()).nodes()) {
            records.put(owner, store(owner).get(key));
        }
        return records;
    }
}
