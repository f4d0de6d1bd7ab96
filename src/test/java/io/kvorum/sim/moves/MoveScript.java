package io.kvorum.sim.moves;

import static io.kvorum.testing.Futures.assertSucceeded;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.StorageMessages;
import io.kvorum.cluster.ElectedLayout;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.VoterState;
import io.kvorum.config.ConfigLoader;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.peer.Wire;
import io.kvorum.replication.Layout;
import io.kvorum.replication.moves.LayoutRequest;
import io.kvorum.replication.moves.MoveStatus;
import io.kvorum.replication.paxos.voters.VoterCodec;
import io.kvorum.ring.Ring;
import io.kvorum.sim.cluster.CallPattern;
import io.kvorum.sim.cluster.SimBuild;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.runtime.SimTime;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A simulated cluster whose layout a test changes step by step.
 *
 * <p>Nodes are numbered from 1, and those that are not founders join through node 1. Tests drop or hold calls by
 * matching a regular expression against {@code from>to kind}, as in {@code 4>1 transfer}. {@code -Dscript.log=true}
 * prints every event.
 */
public final class MoveScript {
    /** Settings that purge tombstones as early as possible. */
    static final String PURGING = "{\"tombstones\":{\"keepSeconds\":" + SimSettings.SHORT_KEEP_SECONDS
            + "},\"quorum\":{\"maxTimeoutMs\":" + SimSettings.TIMEOUT_MILLIS + "}}";

    private static final long MILLI = 1_000_000;
    private static final long AWAIT_TIMEOUT_MILLIS = 90_000;
    /** Longer than a node's own timeout for an operator's command. */
    private static final long COMMAND_TIMEOUT_MILLIS = 11_000;

    private static final long SLOW_TICK_MILLIS = 5_000;

    private static final int NODES = 7;

    private final SimCluster cluster;
    private final MoveClient client = new MoveClient(this);
    /** The configuration for each node's next start. */
    private final List<JsonObject> configs = new ArrayList<>();

    private final List<HeldCall> heldCalls = new ArrayList<>();
    /** The kinds of all calls since the last {@link #requestMoveTo}, in order. */
    private final List<String> callKinds = new ArrayList<>();

    private Pattern dropPattern = Pattern.compile("");
    private Pattern holdPattern = Pattern.compile("");
    /** The layout version right after the last {@link #requestMoveTo}. */
    private long requestedAtVersion;
    /** Counts the injected writes, to give each its own actor. */
    private int injectedWrites;

    private record HeldCall(String text, Runnable send) {}

    /** The stages of a move, in order. */
    enum Stage {
        /** The voters have agreed on the operator's request. */
        WANTED,
        /** The proposal to begin the move is in flight to the voters. */
        BEGIN_PROPOSED,
        /** At least one node uses both layouts. */
        BEGUN,
        /** The first transfer request is in flight. */
        COPYING,
        /** The proposal to switch is in flight to the voters. */
        SWITCH_PROPOSED,
        /** At least one node uses only the new layout. */
        SWITCHED
    }

    /**
     * Creates the nodes without starting them, and leaves N, W and R unset. Hinted handoff is off, so a replica that
     * misses a write stays stale until it is repaired.
     */
    MoveScript(int founders) {
        this(founders, 1);
    }

    /** Like {@link #MoveScript(int)}, with a seed for the network and disk delays. */
    MoveScript(int founders, long seed) {
        SimSettings settings = SimSettings.of(founders, NODES - founders);
        cluster = new SimCluster(
                settings,
                Collections.nCopies(NODES, SimBuild.TODAY),
                seed,
                Boolean.getBoolean("script.log") ? System.out::println : null);
        for (int i = 0; i < NODES; i++) {
            JsonObject config = settings.config(i);
            List.of("n", "w", "r").forEach(config.getJsonObject("quorum")::remove);
            config.getJsonObject("limits").put("hintRecords", 0);
            if (i >= founders) {
                config.getJsonObject("cluster")
                        .put("join", SimSettings.address("node1"))
                        .remove("peers");
            }
            configs.add(config);
        }
        cluster.network().setInterceptor(this::intercept);
    }

    /** Starts a cluster with the default quorums, and waits until it is stable. */
    public static MoveScript of(int founders) {
        return new MoveScript(founders).bootstrap();
    }

    /** Like {@link #of}, with tombstones that are purged after a minute. */
    public static MoveScript purging(int founders) {
        return new MoveScript(founders).configure(PURGING).bootstrap();
    }

    /** Creates an unstarted cluster whose nodes ping so rarely that an hour is cheap to simulate. */
    static MoveScript withSlowTicks(int founders) {
        MoveScript script = new MoveScript(founders);
        script.cluster.setTickMillis(SLOW_TICK_MILLIS);
        return script;
    }

    /** Starts six founders: 1 and 4 in zone z1, 2 and 5 in z2, 3 and 6 in z3. */
    static MoveScript ofThreeZones() {
        return new MoveScript(6).assignZones().bootstrap();
    }

    private boolean intercept(String from, Wire.Call call, Runnable send) {
        String kind = kind(call);
        String text = (from + ">" + cluster.nodeAt(call.address()).id()).replace("node", "") + " " + kind;
        callKinds.add(kind);
        return dropPattern.matcher(text).matches()
                || (holdPattern.matcher(text).matches() && heldCalls.add(new HeldCall(text, send)));
    }

    /**
     * Returns the name by which patterns match a call, usually its path without {@code /internal/}. Paxos messages for
     * a key are {@code look} (a read-only query), {@code reserve} (phase 1) and {@code accept} (phase 2). The two
     * phases of an election are {@code prepare} and {@code elect}.
     */
    private static String kind(Wire.Call call) {
        String word = call.path().replace("/internal/", "");
        if (word.equals("vote")) {
            String steps = call.body().toString();
            return steps.contains("\"siblings\"") ? "accept" : steps.contains("\"promise\"") ? "reserve" : "look";
        }
        return word.equals("elect") && call.body().toString().contains("\"list\":\"\"") ? "prepare" : word;
    }

    public SimCluster cluster() {
        return cluster;
    }

    public MoveClient client() {
        return client;
    }

    public SimNode node(int number) {
        return cluster.nodes().get(number - 1);
    }

    static List<String> ids(int... numbers) {
        return Arrays.stream(numbers)
                .mapToObj(number -> SimSettings.id(number - 1))
                .toList();
    }

    Topology topology(int at) {
        return node(at).process().topology();
    }

    public Layout layout(int at) {
        return requestOrFail(at, new CoordinatorMessages.GetCluster()).layout();
    }

    /** Reads the voter state from the node's disk. */
    VoterState voterState(int at) {
        try {
            return VoterCodec.state(node(at).disk().files().get("voters.json"));
        } catch (MalformedRecordException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the status of the pending or running move, or null if the node knows of none. */
    MoveStatus moveStatus(int at) {
        return node(at).process().coordinator().moves().status();
    }

    /** Adds settings for the next start of these nodes, or of all nodes if none is given. */
    MoveScript configure(String json, int... numbers) {
        (numbers.length == 0 ? IntStream.rangeClosed(1, NODES) : Arrays.stream(numbers))
                .forEach(number -> configs.get(number - 1).mergeIn(new JsonObject(json), true));
        return this;
    }

    /** Assigns the zones z1, z2 and z3 round-robin. */
    MoveScript assignZones() {
        IntStream.rangeClosed(1, NODES)
                .forEach(number -> configure("{\"node\":{\"zone\":\"z" + ((number - 1) % 3 + 1) + "\"}}", number));
        return this;
    }

    /** Starts the founders, and waits until the cluster is stable. */
    MoveScript bootstrap() {
        int[] founders = IntStream.rangeClosed(1, cluster.settings().nodes()).toArray();
        start(founders);
        awaitMembers(founders);
        return this;
    }

    /** Starts the nodes, and waits until they serve requests. */
    public void start(int... numbers) {
        Arrays.stream(numbers).forEach(this::launch);
        await("the start", () -> Arrays.stream(numbers).allMatch(this::isServing));
    }

    /** Starts a node without advancing time. */
    public void launch(int number) {
        node(number).configure(ConfigLoader.fromJson(configs.get(number - 1)));
        node(number).start();
    }

    boolean isServing(int number) {
        return node(number).isUp() && node(number).process().coordinator() != null;
    }

    public void crash(int... numbers) {
        Arrays.stream(numbers).forEach(number -> node(number).losePower());
    }

    /** Cuts the node's power, and gives it a new address for its next start. */
    void changeAddress(int number) {
        String address = "new-" + SimSettings.address(node(number).id());
        crash(number);
        cluster.changeAddress(node(number), address);
        configure("{\"http\":{\"advertised\":\"" + address + "\"}}", number);
    }

    void restartOnEmptyDisk(int number) {
        crash(number);
        node(number).wipe();
        start(number);
    }

    /** Drops matching calls from now on. This replaces the previous pattern, so an empty one heals the network. */
    public void drop(String pattern) {
        dropPattern = Pattern.compile(pattern);
    }

    public void drop(CallPattern... patterns) {
        drop(CallPattern.regex(patterns));
    }

    /** Returns the pattern for a partition between some nodes, given as digits such as {@code "14"}, and all others. */
    static String partitionAround(String side) {
        return "[%1$s]>[^%1$s] .*|[^%1$s]>[%1$s] .*".formatted(side);
    }

    /**
     * Holds matching calls until {@link #release}. This replaces the previous pattern, but calls already held stay
     * held.
     */
    public void hold(String pattern) {
        holdPattern = Pattern.compile(pattern);
    }

    public void hold(CallPattern... patterns) {
        hold(CallPattern.regex(patterns));
    }

    public boolean hasHeldCalls() {
        return !heldCalls.isEmpty();
    }

    /** Delivers the held calls, and stops holding. */
    public void release() {
        hold("");
        heldCalls.forEach(call -> call.send().run());
        heldCalls.clear();
    }

    boolean holds(String pattern) {
        return heldCalls.stream().anyMatch(call -> call.text().matches(pattern));
    }

    /** Delivers the held calls that match, of which there must be some, and keeps holding later ones. */
    void deliver(String pattern) {
        List<HeldCall> matching =
                heldCalls.stream().filter(call -> call.text().matches(pattern)).toList();
        assertThat(matching).as("held calls like %s", pattern).isNotEmpty();
        heldCalls.removeAll(matching);
        matching.forEach(call -> call.send().run());
    }

    /** Requests a layout change, and returns "ok", or the failure's code and detail. */
    String setLayout(int at, LayoutRequest request) {
        return command(at, new CoordinatorMessages.SetLayout(request, false));
    }

    static LayoutRequest quorum(Integer n, Integer w, Integer r) {
        return new LayoutRequest(n, w, r, null, null);
    }

    static LayoutRequest members(int... numbers) {
        return new LayoutRequest(null, null, null, null, ids(numbers));
    }

    String cancel(int at) {
        return command(at, new CoordinatorMessages.CancelMove());
    }

    String command(int at, BusMessage<?> message) {
        return awaitOutcome(send(at, message, COMMAND_TIMEOUT_MILLIS).map("ok"));
    }

    /** Requests a single move to exactly these members, after starting those that are new. Clears the drop pattern. */
    public void requestMoveTo(int... members) {
        int[] newcomers = Arrays.stream(members)
                .filter(number -> !node(number).wasStarted())
                .toArray();
        // A joining node is not ready until it has reported, so dropping its reports keeps a move from starting early.
        String digits =
                "[0" + Arrays.stream(newcomers).mapToObj(String::valueOf).collect(Collectors.joining()) + "]";
        drop(".>" + digits + " voters|" + digits + ">. voters");
        start(newcomers);
        assertThat(setLayout(1, members(members))).isEqualTo("ok");
        requestedAtVersion = topology(1).layout().version();
        callKinds.clear();
        drop("");
    }

    /** Runs the simulation just until the move requested by the last {@link #requestMoveTo} reaches this stage. */
    void advanceTo(Stage stage) {
        await(stage.name(), () -> switch (stage) {
            case WANTED -> true;
            case BEGIN_PROPOSED -> callKinds.contains("elect");
            case BEGUN -> anyLayoutMatches(ElectedLayout::isMoving);
            case COPYING -> callKinds.contains("transfer");
            case SWITCH_PROPOSED ->
                callKinds.contains("transfer") && callKinds.lastIndexOf("elect") > callKinds.indexOf("transfer");
            case SWITCHED ->
                anyLayoutMatches(
                        layout -> layout.last() != null && layout.last().number() > requestedAtVersion);
        });
    }

    private boolean anyLayoutMatches(Predicate<ElectedLayout> test) {
        return IntStream.rangeClosed(1, NODES)
                .anyMatch(at -> isServing(at) && test.test(topology(at).layout()));
    }

    /**
     * Runs a move until all new replicas have copied their keys, and holds the election of the switch until
     * {@link #release}.
     */
    void copyButHoldSwitch() {
        advanceTo(Stage.BEGUN);
        hold(".* prepare");
        await("the proposal of the switch", () -> !heldCalls.isEmpty());
        advance(10);
    }

    /**
     * Waits until the cluster is stable: exactly these nodes are members, they reach each other and have all their
     * keys, and no move is pending.
     */
    public void awaitMembers(int... numbers) {
        List<String> ids = ids(numbers);
        for (long waited = 0; !areStable(numbers); waited += 20) {
            if (waited >= AWAIT_TIMEOUT_MILLIS) {
                throw new AssertionError(ids + " do not come to rest: "
                        + Arrays.stream(numbers).mapToObj(this::describe).toList());
            }
            advance(20);
        }
    }

    /** Whether {@link #awaitMembers} would return now. */
    public boolean areStable(int... numbers) {
        return Arrays.stream(numbers).allMatch(at -> isStable(at, ids(numbers), numbers[0]));
    }

    private boolean isStable(int at, List<String> members, int first) {
        return isServing(at)
                && node(at).canVote()
                && topology(at).memberIds().equals(members)
                && topology(at).equals(topology(first))
                && members.stream()
                        .noneMatch(id -> topology(at).attributesOf(id).isEmpty())
                && moveStatus(at) == null
                && members.stream().allMatch(node(at).process().coordinator().peers()::reachable);
    }

    String describe(int at) {
        return isServing(at)
                ? "\n%d has %s, %s, %s, receiving %s, %s"
                        .formatted(
                                at,
                                topology(at).memberIds(),
                                moveStatus(at),
                                node(at).process().voting(),
                                node(at).process().isReceiving(),
                                topology(at).layout())
                : "\n" + at + " is down";
    }

    /** Finds a key whose replicas, in the node's current layout, match the predicate. */
    String findKey(int at, Predicate<List<String>> replicas) {
        Ring ring = layout(at).ring();
        return IntStream.range(0, 10_000)
                .mapToObj(i -> "key" + i)
                .filter(key -> replicas.test(ring.replicas(key).nodes()))
                .findFirst()
                .orElseThrow();
    }

    /** Stores a value directly on these nodes, as if an acknowledged write had missed the other replicas. */
    public void injectWrite(String key, String value, int... holders) {
        Versioned written = Versioned.empty()
                .write(
                        new Dot("planted@" + ++injectedWrites, 1),
                        HybridTimestamp.ofMillis(node(1).clock().wallMillis()),
                        Versioned.empty().context(),
                        Value.text(value),
                        ConflictPolicy.LWW);
        for (int at : holders) {
            requestOrFail(at, new StorageMessages.Receive(List.of(Record.of(key, written))));
        }
    }

    /** Returns those of the given nodes that store this value for the key. */
    public List<Integer> holders(String key, String value, int... among) {
        return Arrays.stream(among)
                .filter(at -> MoveClient.text(node(at).storedState(key)).equals(value))
                .boxed()
                .toList();
    }

    /**
     * Sends a message to a node. If the node crashes or does not respond, the outcome is unknown, as it is for a real
     * client.
     */
    <A> Future<A> send(int at, BusMessage<A> message, long timeoutMillis) {
        Promise<A> response = Promise.promise();
        Runnable onNoResponse = () -> response.tryFail(new KvorumException(FailureCode.OUTCOME_UNKNOWN, "no answer"));
        SimTime.Timer timeout = cluster.time().schedule(timeoutMillis * MILLI, onNoResponse);
        node(at).receive(
                        message,
                        timeoutMillis,
                        done -> done.onComplete(response::tryComplete, response::tryFail),
                        onNoResponse);
        return response.future().onComplete(ended -> timeout.cancel());
    }

    /** Sends a message to a node, and waits for its response, which must be a success. */
    public <A> A requestOrFail(int at, BusMessage<A> message) {
        Future<A> response = send(at, message, COMMAND_TIMEOUT_MILLIS);
        await("an answer", response::isComplete);
        return assertSucceeded(response);
    }

    /** Waits for the response, and returns it, or the failure's code and detail. */
    String awaitOutcome(Future<String> response) {
        await("an answer", response::isComplete);
        return response.cause() instanceof KvorumException failure
                ? failure.code().code() + ": " + failure.getMessage()
                : response.result();
    }

    long nowMillis() {
        return cluster.time().nowNanos() / MILLI;
    }

    public void advance(long millis) {
        cluster.time().advance(millis * MILLI);
        cluster.history().verify();
    }

    /** Runs the simulation, and stops right after the event that makes the condition true. */
    public void await(String description, BooleanSupplier condition) {
        boolean isMet = cluster.time().runUntil(condition, AWAIT_TIMEOUT_MILLIS * MILLI);
        cluster.history().verify();
        assertThat(isMet).as(description).isTrue();
    }
}
