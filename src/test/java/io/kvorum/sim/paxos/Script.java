package io.kvorum.sim.paxos;

import static io.kvorum.testing.Futures.assertSucceeded;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.StorageMessages;
import io.kvorum.check.Asked;
import io.kvorum.check.Registers;
import io.kvorum.check.Told;
import io.kvorum.failure.KvorumException;
import io.kvorum.paxos.PaxosMessage.Accept;
import io.kvorum.paxos.Vote;
import io.kvorum.peer.Wire;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.SimBuild;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.faults.FaultPlayer;
import io.kvorum.version.Record;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;

/**
 * A simulated cluster in which a test decides when each Paxos message for one key is delivered.
 *
 * <p>Three nodes are the key's replicas. The other three coordinate, so that every phase of their rounds crosses the
 * network and can be held back. {@code -Dscript.log=true} prints every event.
 */
public final class Script {
    /**
     * The time that passes with each step of a test: enough to deliver all calls that are not held, but too little for
     * a timeout.
     */
    static final long MOVE_MILLIS = 20;

    static final String KEY = Registers.PREFIX;
    private static final int NODES = 6;
    /** The time that new nodes need to exchange their initial state. */
    private static final long INTRODUCED_MILLIS = 2_000;

    private static final long MILLI = 1_000_000;

    private final SimCluster cluster;
    private final RegisterClient client;
    private final List<SimNode> replicas;
    private final List<SimNode> others;
    /** The active holds, oldest first. */
    private final List<Hold> holds = new ArrayList<>();

    /** The kinds of calls between nodes that a test can hold, recognized by their path and a fragment of their body. */
    enum Calls {
        /** Paxos prepares, and the queries with which a linearizable read tries to avoid a round. */
        LOOKS_AND_PROMISES("/internal/vote", "\nnull\n"),
        /** Paxos accepts. */
        WRITES("/internal/vote", "\"siblings\""),
        /** Combined prepare-and-accept messages, and the probes for whether a replica supports them. */
        COMBINED("/internal/vote", "\"after"),
        /** Plain writes, hinted handoff and repair. */
        COPIES("/internal/replicate", ""),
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
        private final String text;

        Calls(String path, String text) {
            this.path = path;
            this.text = text;
        }

        private boolean include(Wire.Call call) {
            return call.path().matches(path) && call.body().toString().contains(text);
        }
    }

    /** Holds matching calls back in the network until the test delivers them. */
    final class Hold {
        private final BiPredicate<String, Wire.Call> applies;
        private final List<Runnable> waiting = new ArrayList<>();

        private Hold(BiPredicate<String, Wire.Call> applies) {
            this.applies = applies;
        }

        boolean isEmpty() {
            return waiting.isEmpty();
        }

        /** Delivers the calls held so far, and keeps holding later ones. */
        void deliver() {
            waiting.forEach(Runnable::run);
            waiting.clear();
            pass(MOVE_MILLIS);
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
        private Told told;

        boolean isAnswered() {
            return told != null;
        }

        /** Runs the simulation until the request completes. */
        Told answer() {
            until("an answer", () -> told != null);
            return told;
        }

        /** Requires the request to complete within the limit, and stops at most a millisecond after it does. */
        Told answerWithin(long millis) {
            for (int passed = 0; told == null && passed < millis; passed++) {
                pass(1);
            }
            assertThat(told).as("the answer after %d ms", millis).isNotNull();
            return told;
        }
    }

    public Script() {
        this(Tuning.NONE);
    }

    Script(Tuning tuning) {
        this(tuning, "{}");
    }

    /** Starts the nodes with extra settings, given as JSON. */
    Script(Tuning tuning, String settings) {
        cluster = new SimCluster(
                SimSettings.of(NODES).purging(),
                Collections.nCopies(NODES, SimBuild.TODAY),
                1,
                Boolean.getBoolean("script.log") ? System.out::println : null);
        cluster.tune(tuning);
        client = new RegisterClient(cluster, new Random(1));
        cluster.network().holdBy(this::holds);
        cluster.nodes().forEach(node -> node.configure(node.config().with(new JsonObject(settings))));
        cluster.nodes().forEach(SimNode::start);
        until("all nodes vote", () -> cluster.nodes().stream().allMatch(SimNode::votes));
        replicas = cluster.replicas(cluster.nodes().get(0).process().topology(), KEY);
        others = cluster.nodes().stream()
                .filter(node -> !replicas.contains(node))
                .toList();
        pass(INTRODUCED_MILLIS);
    }

    private boolean holds(String from, Wire.Call call, Runnable send) {
        Optional<Hold> first =
                holds.stream().filter(hold -> hold.applies.test(from, call)).findFirst();
        first.ifPresent(hold -> hold.waiting.add(send));
        return first.isPresent();
    }

    public SimNode replica(int number) {
        return replicas.get(number);
    }

    /** Returns non-replica 0 or 1. The third non-replica is reserved for {@link #readWithout}. */
    SimNode coordinator(int number) {
        return others.get(number + 1);
    }

    /** Partitions two nodes from each other, in both directions. */
    void cut(SimNode one, SimNode other) {
        cluster.network().link(one.id(), other.id()).cut = true;
        cluster.network().link(other.id(), one.id()).cut = true;
    }

    /** Starts holding calls between these nodes. If several holds match a call, the oldest takes it. */
    Hold hold(Calls calls, SimNode from, SimNode... to) {
        return hold((sender, call) -> sender.equals(from.id())
                && List.of(to).contains(cluster.nodeAt(call.address()))
                && calls.include(call));
    }

    Hold holdEverywhere(Calls calls) {
        return hold((sender, call) -> calls.include(call));
    }

    private Hold hold(BiPredicate<String, Wire.Call> applies) {
        Hold hold = new Hold(applies);
        holds.add(hold);
        return hold;
    }

    /** Sends a request that the coordinator must run itself, and runs the simulation for one step. */
    Pending begin(SimNode coordinator, Asked asked) {
        return begin(coordinator, asked, SimSettings.TIMEOUT_MILLIS);
    }

    Pending begin(SimNode coordinator, Asked asked, long timeoutMillis) {
        return begin(coordinator, asked, true, timeoutMillis);
    }

    /**
     * Like {@link #begin(SimNode, Asked, long)}, but the coordinator may forward the request to the key's home replica.
     */
    Pending beginAsClient(SimNode coordinator, Asked asked, long timeoutMillis) {
        return begin(coordinator, asked, false, timeoutMillis);
    }

    private Pending begin(SimNode coordinator, Asked asked, boolean here, long timeoutMillis) {
        Pending pending = new Pending();
        client.call(coordinator, KEY, asked, here, timeoutMillis, told -> pending.told = told);
        pass(MOVE_MILLIS);
        return pending;
    }

    /** Returns the cluster's time, as reported to clients. */
    long nowMillis() {
        return others.get(0).process().clock().fastestMillis();
    }

    /**
     * Sends one attempt of a write with an id, which the coordinator must run itself, and runs the simulation for one
     * step.
     */
    Pending attempt(SimNode coordinator, Asked asked, RequestOptions fields) {
        Pending pending = new Pending();
        client.attempt(coordinator, KEY, asked, fields, true, told -> pending.told = told);
        pass(MOVE_MILLIS);
        return pending;
    }

    /** Sends one attempt that the coordinator may forward, without advancing time. */
    Pending attemptAsClient(SimNode coordinator, Asked asked, RequestOptions fields) {
        Pending pending = new Pending();
        client.attempt(coordinator, KEY, asked, fields, false, told -> pending.told = told);
        return pending;
    }

    public Told call(SimNode coordinator, Asked asked) {
        return begin(coordinator, asked).answer();
    }

    /** Reads the key linearizably from the majority that excludes this replica. */
    Told readWithout(SimNode replica) {
        Hold late = hold(Calls.ALL, others.get(0), replica);
        Told told = call(others.get(0), Asked.READ);
        late.release();
        assertThat(told.isDefinite()).as("whether the read was answered").isTrue();
        return told;
    }

    /** Copies one replica's record to another, as a range transfer does. */
    void handOver(SimNode from, SimNode to) {
        to.process().request(new StorageMessages.Receive(List.of(from.held(KEY))), SimSettings.TIMEOUT_MILLIS);
        pass(MOVE_MILLIS);
    }

    /** Delivers an accept that was delayed for an arbitrary time, and returns the replica's vote. */
    Vote deliverLate(SimNode to, Record written) {
        return answer(to, new StorageMessages.StoreVotes(List.of(new Accept("", written)), Long.MAX_VALUE))
                .get(0);
    }

    /** Delivers a delayed hint or repair, and returns the replica's refusal, if any. */
    Optional<KvorumException> copyLate(SimNode to, Record copy) {
        return answer(to, new StorageMessages.Merge(List.of(copy))).failures().get(0);
    }

    /** Sends a message to a node, and waits for its response, which must be a success. */
    <A> A answer(SimNode node, BusMessage<A> question) {
        Future<A> answer = node.process().request(question, SimSettings.TIMEOUT_MILLIS);
        until("an answer", answer::isComplete);
        return assertSucceeded(answer);
    }

    public Versioned held(SimNode replica) {
        return replica.state(KEY);
    }

    /** Returns the distinct states of the replicas. There is only one once they have converged. */
    List<Versioned> states() {
        return replicas.stream().map(this::held).distinct().toList();
    }

    public void start(SimNode node) {
        node.start();
        until(node.id() + " is up", node::isUp);
        pass(MOVE_MILLIS);
    }

    /** Returns how often a coverage event has occurred. */
    long times(String event) {
        return cluster.coverage().times(event);
    }

    public void pass(long millis) {
        cluster.time().run(millis * MILLI);
        cluster.history().verify();
    }

    void until(String what, BooleanSupplier condition) {
        long end = cluster.time().nowNanos() + FaultPlayer.RECOVERS_WITHIN;
        while (!condition.getAsBoolean() && cluster.time().nowNanos() < end) {
            pass(MOVE_MILLIS);
        }
        assertThat(condition.getAsBoolean()).as(what).isTrue();
    }
}
