package io.kvorum.sim.paxos;

import static io.kvorum.testing.Futures.assertSucceeded;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.StorageMessages;
import io.kvorum.check.RegisterOperation;
import io.kvorum.check.RegisterResult;
import io.kvorum.check.Registers;
import io.kvorum.failure.KvorumException;
import io.kvorum.paxos.PaxosMessage.Accept;
import io.kvorum.paxos.Vote;
import io.kvorum.peer.Wire;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.SimBuild;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.faults.FaultInjector;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.Versioned;
import io.kvorum.version.WriteId;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;

/**
 * A simulated cluster in which a test decides when each Paxos message for one key is delivered.
 *
 * <p>Three nodes are the key's replicas. The other three coordinate, so that every phase of their rounds crosses the
 * network and can be held back. {@code -Dscript.log=true} prints every event.
 */
public final class PaxosScript {
    /**
     * The time that passes with each step of a test: enough to deliver all calls that are not held, but too little for
     * a timeout.
     */
    static final long STEP_MILLIS = 20;

    static final String KEY = Registers.PREFIX;
    private static final int NODES = 6;
    /** The time that new nodes need to exchange their initial state. */
    private static final long WARM_UP_MILLIS = 2_000;

    private static final long MILLI = 1_000_000;

    private final SimCluster cluster;
    private final RegisterClient client;
    private final List<SimNode> replicas;
    private final List<SimNode> nonReplicas;
    /** The active holds, oldest first. */
    private final List<Hold> holds = new ArrayList<>();

    /** The kinds of calls between nodes that a test can hold, recognized by their path and a fragment of their body. */
    enum Calls {
        /** Paxos prepares, and the queries with which a linearizable read tries to avoid a round. */
        QUERIES_AND_PREPARES("/internal/vote", "\nnull\n"),
        /** Paxos accepts. */
        ACCEPTS("/internal/vote", "\"siblings\""),
        /** Combined prepare-and-accept messages. */
        COMBINED("/internal/vote", "\"after"),
        /** Plain writes, hinted handoff and repair. */
        REPLICATION("/internal/replicate", ""),
        /** Plain reads. */
        FETCHES("/internal/fetch", ""),
        /** The removal phase of a tombstone purge. */
        REMOVALS("/internal/purge", ""),
        /** The removal phase of a purge of reserved keys. */
        RESERVED_REMOVALS("/internal/purge-reserved", "\"remove\":true"),
        /** All Paxos messages. */
        VOTES("/internal/vote", ""),
        /** All Paxos messages and all replication. */
        ALL("/internal/(vote|replicate)", "");

        private final String path;
        private final String bodyFragment;

        Calls(String path, String bodyFragment) {
            this.path = path;
            this.bodyFragment = bodyFragment;
        }

        private boolean matches(Wire.Call call) {
            return call.path().matches(path) && call.body().toString().contains(bodyFragment);
        }
    }

    /** Holds matching calls back in the network until the test delivers them. */
    final class Hold {
        private final BiPredicate<String, Wire.Call> filter;
        private final List<Runnable> heldCalls = new ArrayList<>();

        private Hold(BiPredicate<String, Wire.Call> filter) {
            this.filter = filter;
        }

        boolean isEmpty() {
            return heldCalls.isEmpty();
        }

        /** Delivers the calls held so far, and keeps holding later ones. */
        void deliver() {
            heldCalls.forEach(Runnable::run);
            heldCalls.clear();
            advance(STEP_MILLIS);
        }

        /** Delivers the held calls, and removes the hold. */
        void release() {
            holds.remove(this);
            deliver();
        }
    }

    /** A client request that may still be in flight. */
    final class Pending {
        /** Null while the request is in flight. */
        private RegisterResult result;

        boolean isDone() {
            return result != null;
        }

        /** Runs the simulation until the request completes. */
        RegisterResult awaitResult() {
            await("an answer", () -> result != null);
            return result;
        }

        /** Requires the request to complete within the limit, and stops at most a millisecond after it does. */
        RegisterResult awaitResultWithin(long millis) {
            for (int elapsed = 0; result == null && elapsed < millis; elapsed++) {
                advance(1);
            }
            assertThat(result).as("the answer after %d ms", millis).isNotNull();
            return result;
        }
    }

    public PaxosScript() {
        this(Tuning.NONE);
    }

    PaxosScript(Tuning tuning) {
        this(tuning, "{}");
    }

    /** Starts the nodes with extra settings, given as JSON. */
    PaxosScript(Tuning tuning, String settings) {
        cluster = new SimCluster(
                SimSettings.of(NODES).purging(),
                Collections.nCopies(NODES, SimBuild.TODAY),
                1,
                Boolean.getBoolean("script.log") ? System.out::println : null);
        cluster.tune(tuning);
        client = new RegisterClient(cluster, new Random(1));
        cluster.network().setInterceptor(this::intercept);
        cluster.nodes().forEach(node -> node.configure(node.config().with(new JsonObject(settings))));
        cluster.nodes().forEach(SimNode::start);
        await("all nodes vote", () -> cluster.nodes().stream().allMatch(SimNode::canVote));
        replicas = cluster.replicas(cluster.nodes().get(0).process().topology(), KEY);
        nonReplicas = cluster.nodes().stream()
                .filter(node -> !replicas.contains(node))
                .toList();
        advance(WARM_UP_MILLIS);
    }

    /** Makes each later conditional write, add and take the first attempt of a client with ids. */
    PaxosScript withIds() {
        AtomicInteger clients = new AtomicInteger();
        client.identifyRounds(node -> RequestOptions.NONE
                .with(
                        RequestFields.ID,
                        new WriteId(
                                HybridTimestamp.ofMillis(node.process().clock().wallMillis() - 1),
                                "client" + clients.incrementAndGet()))
                .with(RequestFields.FIRST, true));
        return this;
    }

    private boolean intercept(String from, Wire.Call call, Runnable send) {
        Optional<Hold> first =
                holds.stream().filter(hold -> hold.filter.test(from, call)).findFirst();
        first.ifPresent(hold -> hold.heldCalls.add(send));
        return first.isPresent();
    }

    public SimNode replica(int number) {
        return replicas.get(number);
    }

    /** Returns non-replica 0 or 1. The third non-replica is reserved for {@link #readWithout}. */
    SimNode coordinator(int number) {
        return nonReplicas.get(number + 1);
    }

    /** Partitions two nodes from each other, in both directions. */
    void partition(SimNode one, SimNode other) {
        cluster.network().link(one.id(), other.id()).partitioned = true;
        cluster.network().link(other.id(), one.id()).partitioned = true;
    }

    /** Starts holding calls between these nodes. If several holds match a call, the oldest takes it. */
    Hold hold(Calls calls, SimNode from, SimNode... to) {
        return hold((sender, call) -> sender.equals(from.id())
                && List.of(to).contains(cluster.nodeAt(call.address()))
                && calls.matches(call));
    }

    Hold holdEverywhere(Calls calls) {
        return hold((sender, call) -> calls.matches(call));
    }

    private Hold hold(BiPredicate<String, Wire.Call> filter) {
        Hold hold = new Hold(filter);
        holds.add(hold);
        return hold;
    }

    /** Sends a request that the coordinator must run itself, and runs the simulation for one step. */
    Pending submit(SimNode coordinator, RegisterOperation operation) {
        return submit(coordinator, operation, SimSettings.TIMEOUT_MILLIS);
    }

    Pending submit(SimNode coordinator, RegisterOperation operation, long timeoutMillis) {
        return submit(coordinator, operation, true, timeoutMillis);
    }

    /**
     * Like {@link #submit(SimNode, RegisterOperation, long)}, but the coordinator may forward the request to the key's home replica.
     */
    Pending submitAsClient(SimNode coordinator, RegisterOperation operation, long timeoutMillis) {
        return submit(coordinator, operation, false, timeoutMillis);
    }

    private Pending submit(SimNode coordinator, RegisterOperation operation, boolean noForwarding, long timeoutMillis) {
        Pending pending = new Pending();
        client.call(coordinator, KEY, operation, noForwarding, timeoutMillis, result -> pending.result = result);
        advance(STEP_MILLIS);
        return pending;
    }

    /** Returns the cluster's time, as reported to clients. */
    long nowMillis() {
        return nonReplicas.get(0).process().clock().fastestMillis();
    }

    /**
     * Sends one attempt of a write with an id, which the coordinator must run itself, and runs the simulation for one
     * step.
     */
    Pending attempt(SimNode coordinator, RegisterOperation operation, RequestOptions options) {
        Pending pending = new Pending();
        client.attempt(coordinator, KEY, operation, options, true, result -> pending.result = result);
        advance(STEP_MILLIS);
        return pending;
    }

    /** Sends one attempt that the coordinator may forward, without advancing time. */
    Pending attemptAsClient(SimNode coordinator, RegisterOperation operation, RequestOptions options) {
        Pending pending = new Pending();
        client.attempt(coordinator, KEY, operation, options, false, result -> pending.result = result);
        return pending;
    }

    public RegisterResult call(SimNode coordinator, RegisterOperation operation) {
        return submit(coordinator, operation).awaitResult();
    }

    /** Reads the key linearizably from the majority that excludes this replica. */
    RegisterResult readWithout(SimNode replica) {
        Hold late = hold(Calls.ALL, nonReplicas.get(0), replica);
        RegisterResult result = call(nonReplicas.get(0), RegisterOperation.READ);
        late.release();
        assertThat(result.isDefinite()).as("whether the read was answered").isTrue();
        return result;
    }

    /** Copies one replica's record to another, as a range transfer does. */
    void transfer(SimNode from, SimNode to) {
        to.process().request(new StorageMessages.Receive(List.of(from.storedRecord(KEY))), SimSettings.TIMEOUT_MILLIS);
        advance(STEP_MILLIS);
    }

    /** Delivers an accept that was delayed for an arbitrary time, and returns the replica's vote. */
    Vote deliverLateAccept(SimNode to, Record written) {
        return requestOrFail(to, new StorageMessages.StoreVotes(List.of(new Accept("", written)), Long.MAX_VALUE))
                .get(0);
    }

    /** Delivers a delayed hint or repair, and returns the replica's refusal, if any. */
    Optional<KvorumException> deliverLateCopy(SimNode to, Record copy) {
        return requestOrFail(to, new StorageMessages.Merge(List.of(copy)))
                .failures()
                .get(0);
    }

    /** Sends a message to a node, and waits for its response, which must be a success. */
    <A> A requestOrFail(SimNode node, BusMessage<A> message) {
        Future<A> response = node.process().request(message, SimSettings.TIMEOUT_MILLIS);
        await("an answer", response::isComplete);
        return assertSucceeded(response);
    }

    public Versioned stateAt(SimNode replica) {
        return replica.storedState(KEY);
    }

    /** Returns the distinct states of the replicas. There is only one once they have converged. */
    List<Versioned> distinctStates() {
        return replicas.stream().map(this::stateAt).distinct().toList();
    }

    public void start(SimNode node) {
        node.start();
        await(node.id() + " is up", node::isUp);
        advance(STEP_MILLIS);
    }

    /** Returns how often a coverage event has occurred. */
    long coverageCount(String event) {
        return cluster.coverage().times(event);
    }

    public void advance(long millis) {
        cluster.time().advance(millis * MILLI);
        cluster.history().verify();
    }

    void await(String description, BooleanSupplier condition) {
        long deadline = cluster.time().nowNanos() + FaultInjector.RECOVERY_TIMEOUT_NANOS;
        while (!condition.getAsBoolean() && cluster.time().nowNanos() < deadline) {
            advance(STEP_MILLIS);
        }
        assertThat(condition.getAsBoolean()).as(description).isTrue();
    }
}
