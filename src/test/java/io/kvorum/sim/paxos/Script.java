package io.kvorum.sim.paxos;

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
 * A simulated cluster in which a test decides which call about one key arrives when. Three nodes are the key's replicas. Three others
 * coordinate, so that every step of their rounds crosses the network. {@code -Dscript.log=true} prints all that happens.
 */
public final class Script {
    /** So much time passes with each move: enough for all that is not held, and too little for a timeout. */
    static final long MOVE_MILLIS = 20;

    static final String KEY = Registers.PREFIX;
    private static final int NODES = 6;
    /** After so long new nodes have told each other all about themselves. */
    private static final long INTRODUCED_MILLIS = 2_000;

    private static final long MILLI = 1_000_000;

    private final SimCluster cluster;
    private final RegisterClient client;
    private final List<SimNode> replicas;
    private final List<SimNode> others;
    private final List<Hold> holds = new ArrayList<>();

    /** Kinds of calls between nodes. */
    enum Calls {
        /** Looks, and the first step of a round. */
        LOOKS_AND_PROMISES("/internal/vote", "\nnull\n"),
        /** The second step of a round. */
        WRITES("/internal/vote", "\"siblings\""),
        /** Combined steps, and the probes for them. */
        COMBINED("/internal/vote", "\"after"),
        /** Plain writes, redelivery and repair. */
        COPIES("/internal/replicate", ""),
        /** Plain reads. */
        FETCHES("/internal/fetch", ""),
        /** The second step of the purge. */
        REMOVALS("/internal/purge", ""),
        /** The second step of the purge of reserved keys. */
        RESERVED_REMOVALS("/internal/purge-reserved", "\"remove\":true"),
        VOTES("/internal/vote", ""),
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

    /** Keeps calls on their way until the test lets them go. */
    final class Hold {
        private final BiPredicate<String, Wire.Call> applies;
        private final List<Runnable> waiting = new ArrayList<>();

        private Hold(BiPredicate<String, Wire.Call> applies) {
            this.applies = applies;
        }

        boolean isEmpty() {
            return waiting.isEmpty();
        }

        /** Those that wait arrive, and later ones are held again. */
        void deliver() {
            waiting.forEach(Runnable::run);
            waiting.clear();
            pass(MOVE_MILLIS);
        }

        void release() {
            holds.remove(this);
            deliver();
        }
    }

    /** A client's request. */
    final class Pending {
        private Told told;

        boolean isAnswered() {
            return told != null;
        }

        /** Lets time pass until the answer is there. */
        Told answer() {
            until("an answer", () -> told != null);
            return told;
        }

        /** The same, but at most a millisecond passes after the answer, which must come within so many. */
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

    /** Starts the nodes with these further settings, in JSON. */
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

    /** One of two nodes that hold nothing of the key. The third is kept for {@link #readWithout}. */
    SimNode coordinator(int number) {
        return others.get(number + 1);
    }

    /** No call of any kind passes between the two from now on. */
    void cut(SimNode one, SimNode other) {
        cluster.network().link(one.id(), other.id()).cut = true;
        cluster.network().link(other.id(), one.id()).cut = true;
    }

    /** Of several holds that apply to a call, the oldest gets it. */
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

    /** Lets a request get as far as it can. */
    Pending begin(SimNode coordinator, Asked asked) {
        return begin(coordinator, asked, SimSettings.TIMEOUT_MILLIS);
    }

    Pending begin(SimNode coordinator, Asked asked, long timeoutMillis) {
        return begin(coordinator, asked, true, timeoutMillis);
    }

    /** The same for a request that may go to the key's home, as those of clients do. */
    Pending beginAsClient(SimNode coordinator, Asked asked, long timeoutMillis) {
        return begin(coordinator, asked, false, timeoutMillis);
    }

    private Pending begin(SimNode coordinator, Asked asked, boolean here, long timeoutMillis) {
        Pending pending = new Pending();
        client.call(coordinator, KEY, asked, here, timeoutMillis, told -> pending.told = told);
        pass(MOVE_MILLIS);
        return pending;
    }

    /** The cluster's time, as a client learns it. */
    long nowMillis() {
        return others.get(0).process().clock().fastestMillis();
    }

    /** Lets one attempt of a write with an id get as far as it can. */
    Pending attempt(SimNode coordinator, Asked asked, RequestOptions fields) {
        Pending pending = new Pending();
        client.attempt(coordinator, KEY, asked, fields, true, told -> pending.told = told);
        pass(MOVE_MILLIS);
        return pending;
    }

    /** Sends an attempt as a client does, and lets no time pass. */
    Pending attemptAsClient(SimNode coordinator, Asked asked, RequestOptions fields) {
        Pending pending = new Pending();
        client.attempt(coordinator, KEY, asked, fields, false, told -> pending.told = told);
        return pending;
    }

    public Told call(SimNode coordinator, Asked asked) {
        return begin(coordinator, asked).answer();
    }

    /** A linearizable read that the two other replicas answer. */
    Told readWithout(SimNode replica) {
        Hold late = hold(Calls.ALL, others.get(0), replica);
        Told told = call(others.get(0), Asked.READ);
        late.release();
        assertThat(told.isDefinite()).as("whether the read was answered").isTrue();
        return told;
    }

    /** One replica's record comes to another as it does when key ranges are handed over. */
    void handOver(SimNode from, SimNode to) {
        to.process().request(new StorageMessages.Receive(List.of(from.held(KEY))), SimSettings.TIMEOUT_MILLIS);
        pass(MOVE_MILLIS);
    }

    /** Brings a replica a step of a round that was on its way for any length of time. */
    Vote deliverLate(SimNode to, Record written) {
        return answer(to, new StorageMessages.StoreVotes(List.of(new Accept("", written)), Long.MAX_VALUE))
                .get(0);
    }

    /** The same for a copy, as a hint or a repair; yields why it is refused, or null. */
    KvorumException copyLate(SimNode to, Record copy) {
        return answer(to, new StorageMessages.Merge(List.of(copy))).failures().get(0);
    }

    <A> A answer(SimNode node, BusMessage<A> question) {
        Future<A> answer = node.process().request(question, SimSettings.TIMEOUT_MILLIS);
        until("an answer", answer::isComplete);
        assertThat(answer.cause()).isNull();
        return answer.result();
    }

    public Versioned held(SimNode replica) {
        return replica.state(KEY);
    }

    /** What the replicas hold, each state once. */
    List<Versioned> states() {
        return replicas.stream().map(this::held).distinct().toList();
    }

    public void start(SimNode node) {
        node.start();
        until(node.id() + " is up", node::isUp);
        pass(MOVE_MILLIS);
    }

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
