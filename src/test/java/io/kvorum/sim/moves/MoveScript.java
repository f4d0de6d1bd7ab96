package io.kvorum.sim.moves;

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
 * A simulated cluster whose layout a test changes step by step. Nodes go by their numbers, and a call reads like {@code 4>1 transfer}. The
 * nodes that are no founders join through node 1. {@code -Dscript.log=true} prints all that happens.
 */
public final class MoveScript {
    /** Settings with which tombstones are purged as early as may be. */
    static final String PURGING = "{\"tombstones\":{\"keepSeconds\":" + SimSettings.SHORT_KEEP_SECONDS
            + "},\"quorum\":{\"maxTimeoutMs\":" + SimSettings.TIMEOUT_MILLIS + "}}";

    private static final long MILLI = 1_000_000;
    private static final long PATIENCE_MILLIS = 90_000;
    /** Longer than a node works on an operator's command. */
    private static final long COMMAND_MILLIS = 11_000;

    private static final long SLOW_TICK_MILLIS = 5_000;

    private static final int NODES = 7;

    private final SimCluster cluster;
    private final MoveClient client = new MoveClient(this);
    private final List<JsonObject> configs = new ArrayList<>();
    private final List<Runnable> waiting = new ArrayList<>();
    /** The kinds of the calls since the last wish. */
    private final List<String> kinds = new ArrayList<>();

    private Pattern dropped = Pattern.compile("");
    private Pattern held = Pattern.compile("");
    private long wishedAtVersion;
    private int planted;

    /** The moments of a move, in their order. */
    enum Stage {
        /** The voters have elected the operator's wish. */
        WANTED,
        /** The list that begins the move is on its way to the voters. */
        BEGIN_PROPOSED,
        /** One node goes by both layouts. */
        BEGUN,
        /** The first question for keys is on its way. */
        COPYING,
        /** The list that switches is on its way to the voters. */
        SWITCH_PROPOSED,
        /** One node goes by the next layout alone. */
        SWITCHED
    }

    /** No node has been started, and none is told N, W or R. None keeps hints, so a write stays away from a replica that it missed. */
    MoveScript(int founders) {
        this(founders, 1);
    }

    /** The same with other delays of the network and the disks. */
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
        cluster.network().holdBy(this::holds);
    }

    /** Founders at rest, with the default quorums. */
    public static MoveScript of(int founders) {
        return new MoveScript(founders).found();
    }

    /** Like {@link #of}, with tombstones that are purged after a minute. */
    public static MoveScript purging(int founders) {
        return new MoveScript(founders).configure(PURGING).found();
    }

    /** Founders at rest, in a cluster that stays at this level. */
    public static MoveScript atLevel(int level, int founders) {
        return new MoveScript(founders)
                .configure("{\"cluster\":{\"maxLevel\":" + level + "}}")
                .found();
    }

    /** Unstarted founders that ping each other so seldom that an hour passes quickly. */
    static MoveScript withSlowTicks(int founders) {
        MoveScript script = new MoveScript(founders);
        script.cluster.tickEvery(SLOW_TICK_MILLIS);
        return script;
    }

    /** Six founders at rest: 1 and 4 are in the zone z1, 2 and 5 in z2, 3 and 6 in z3. */
    static MoveScript ofThreeZones() {
        return new MoveScript(6).nameZones().found();
    }

    private boolean holds(String from, Wire.Call call, Runnable send) {
        String kind = kind(call);
        String text = (from + ">" + cluster.nodeAt(call.address()).id()).replace("node", "") + " " + kind;
        kinds.add(kind);
        return dropped.matcher(text).matches() || (held.matcher(text).matches() && waiting.add(send));
    }

    /** The last word of the path. But a round's steps are look, reserve and accept, and an election's are prepare and elect. */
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
        return must(at, new CoordinatorMessages.GetCluster()).layout();
    }

    /** What the node's disk says of the voters. */
    VoterState voterState(int at) {
        try {
            return VoterCodec.state(node(at).disk().files().get("voters.json"));
        } catch (MalformedRecordException e) {
            throw new AssertionError(e);
        }
    }

    /** Null when the node sees nothing left to do. */
    MoveStatus status(int at) {
        return node(at).process().coordinator().moves().status();
    }

    /** Adds settings from the next start on: of these nodes, or of all when none is named. */
    MoveScript configure(String json, int... numbers) {
        (numbers.length == 0 ? IntStream.rangeClosed(1, NODES) : Arrays.stream(numbers))
                .forEach(number -> configs.get(number - 1).mergeIn(new JsonObject(json), true));
        return this;
    }

    /** The zones z1, z2 and z3 in turn. */
    MoveScript nameZones() {
        IntStream.rangeClosed(1, NODES)
                .forEach(number -> configure("{\"node\":{\"zone\":\"z" + ((number - 1) % 3 + 1) + "\"}}", number));
        return this;
    }

    /** Starts the founders, and returns when they are at rest. */
    MoveScript found() {
        int[] founders = IntStream.rangeClosed(1, cluster.settings().nodes()).toArray();
        start(founders);
        awaitMembers(founders);
        return this;
    }

    public void start(int... numbers) {
        Arrays.stream(numbers).forEach(this::launch);
        until("the start", () -> Arrays.stream(numbers).allMatch(this::serves));
    }

    /** Starts a node, and lets no time pass. */
    public void launch(int number) {
        node(number).configure(ConfigLoader.fromJson(configs.get(number - 1)));
        node(number).start();
    }

    boolean serves(int number) {
        return node(number).isUp() && node(number).process().coordinator() != null;
    }

    public void kill(int... numbers) {
        Arrays.stream(numbers).forEach(number -> node(number).losePower());
    }

    /** Stops the node, and gives it another address for its next start. */
    void changeAddress(int number) {
        String address = "new-" + SimSettings.address(node(number).id());
        kill(number);
        cluster.changeAddress(node(number), address);
        configure("{\"http\":{\"advertised\":\"" + address + "\"}}", number);
    }

    void restartOnEmptyDisk(int number) {
        kill(number);
        node(number).wipe();
        start(number);
    }

    /** From now on only the calls get lost that match. */
    public void drop(String pattern) {
        dropped = Pattern.compile(pattern);
    }

    /** The pattern of all calls between these nodes, given as digits, and the others. */
    static String cutAround(String side) {
        return "[%1$s]>[^%1$s] .*|[^%1$s]>[%1$s] .*".formatted(side);
    }

    /** From now on the calls that match wait for {@link #release}. */
    public void hold(String pattern) {
        held = Pattern.compile(pattern);
    }

    public boolean holdsCalls() {
        return !waiting.isEmpty();
    }

    /** Sends the calls that wait, and holds no more. */
    public void release() {
        hold("");
        waiting.forEach(Runnable::run);
        waiting.clear();
    }

    /** Yields "ok", or the failure's code and detail. */
    String set(int at, LayoutRequest request) {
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

    String command(int at, BusMessage<?> question) {
        return outcome(ask(at, question, COMMAND_MILLIS).map("ok"));
    }

    /** Starts the newcomers among these nodes, and has the voters elect that one move is to make just these nodes the members. */
    public void wish(int... members) {
        int[] newcomers = Arrays.stream(members)
                .filter(number -> !node(number).wasStarted())
                .toArray();
        // A joining node that reports nothing is not ready, so no move takes it in ahead of the wish.
        String digits =
                "[0" + Arrays.stream(newcomers).mapToObj(String::valueOf).collect(Collectors.joining()) + "]";
        drop(".>" + digits + " voters|" + digits + ">. voters");
        start(newcomers);
        assertThat(set(1, members(members))).isEqualTo("ok");
        wishedAtVersion = topology(1).layout().version();
        kinds.clear();
        drop("");
    }

    /** Lets time pass only until the move that follows the last {@link #wish} has come so far. */
    void reach(Stage stage) {
        until(stage.name(), () -> switch (stage) {
            case WANTED -> true;
            case BEGIN_PROPOSED -> kinds.contains("elect");
            case BEGUN -> anyKnows(ElectedLayout::isMoving);
            case COPYING -> kinds.contains("transfer");
            case SWITCH_PROPOSED ->
                kinds.contains("transfer") && kinds.lastIndexOf("elect") > kinds.indexOf("transfer");
            case SWITCHED ->
                anyKnows(layout -> layout.last() != null && layout.last().number() > wishedAtVersion);
        });
    }

    private boolean anyKnows(Predicate<ElectedLayout> test) {
        return IntStream.rangeClosed(1, NODES)
                .anyMatch(at -> serves(at) && test.test(topology(at).layout()));
    }

    /** Lets a move begin, and all next replicas copy their keys. The election of the switch waits for {@link #release}. */
    void copyButHoldSwitch() {
        reach(Stage.BEGUN);
        hold(".* prepare");
        until("the proposal of the switch", () -> !waiting.isEmpty());
        pass(10);
    }

    /** Until just these nodes are the members, reach each other, hold all their keys and have no move ahead. */
    public void awaitMembers(int... numbers) {
        List<String> ids = ids(numbers);
        for (long waited = 0; !areAtRest(numbers); waited += 20) {
            if (waited >= PATIENCE_MILLIS) {
                throw new AssertionError(ids + " do not come to rest: "
                        + Arrays.stream(numbers).mapToObj(this::describe).toList());
            }
            pass(20);
        }
    }

    /** Whether {@link #awaitMembers} would return now. */
    public boolean areAtRest(int... numbers) {
        return Arrays.stream(numbers).allMatch(at -> isAtRest(at, ids(numbers), numbers[0]));
    }

    private boolean isAtRest(int at, List<String> members, int first) {
        return serves(at)
                && node(at).votes()
                && topology(at).memberIds().equals(members)
                && topology(at).equals(topology(first))
                && members.stream()
                        .noneMatch(id -> topology(at).attributesOf(id).isEmpty())
                && status(at) == null
                && members.stream().allMatch(node(at).process().coordinator().peers()::reachable);
    }

    String describe(int at) {
        return serves(at)
                ? "\n%d has %s, %s, %s, receiving %s, %s"
                        .formatted(
                                at,
                                topology(at).memberIds(),
                                status(at),
                                node(at).process().voting(),
                                node(at).process().isReceiving(),
                                topology(at).layout())
                : "\n" + at + " is down";
    }

    /** A key whose replicas, as the node sees them now, pass the test. */
    String keyWhose(int at, Predicate<List<String>> replicas) {
        Ring ring = layout(at).ring();
        return IntStream.range(0, 10_000)
                .mapToObj(i -> "key" + i)
                .filter(key -> replicas.test(ring.replicas(key).nodes()))
                .findFirst()
                .orElseThrow();
    }

    /** Leaves a write on just these nodes, as one that was acknowledged and missed the other replicas. */
    public void plant(String key, String value, int... holders) {
        Versioned written = Versioned.empty()
                .write(
                        new Dot("planted@" + ++planted, 1),
                        HybridTimestamp.ofMillis(node(1).clock().wallMillis()),
                        Versioned.empty().context(),
                        Value.text(value),
                        ConflictPolicy.LWW);
        for (int at : holders) {
            must(at, new StorageMessages.Receive(List.of(Record.of(key, written))));
        }
    }

    /** Those of the nodes that hold this value of the key. */
    public List<Integer> holders(String key, String value, int... among) {
        return Arrays.stream(among)
                .filter(at -> MoveClient.text(node(at).state(key)).equals(value))
                .boxed()
                .toList();
    }

    /** Fails like a client's connection when the node dies or stays silent. */
    <A> Future<A> ask(int at, BusMessage<A> question, long timeoutMillis) {
        Promise<A> answer = Promise.promise();
        Runnable lost = () -> answer.tryFail(new KvorumException(FailureCode.OUTCOME_UNKNOWN, "no answer"));
        SimTime.Cancel alarm = cluster.time().after(timeoutMillis * MILLI, lost);
        node(at).receive(question, timeoutMillis, done -> done.onComplete(answer::tryComplete, answer::tryFail), lost);
        return answer.future().onComplete(ended -> alarm.cancel());
    }

    public <A> A must(int at, BusMessage<A> question) {
        Future<A> answer = ask(at, question, COMMAND_MILLIS);
        until("an answer", answer::isComplete);
        assertThat(answer.cause()).isNull();
        return answer.result();
    }

    /** Waits for the answer; yields it, or the failure's code and detail. */
    String outcome(Future<String> answer) {
        until("an answer", answer::isComplete);
        return answer.cause() instanceof KvorumException failure
                ? failure.code().code() + ": " + failure.getMessage()
                : answer.result();
    }

    long nowMillis() {
        return cluster.time().nowNanos() / MILLI;
    }

    public void pass(long millis) {
        cluster.time().run(millis * MILLI);
        cluster.history().verify();
    }

    /** Stops right behind the event that makes the condition true. */
    public void until(String what, BooleanSupplier condition) {
        boolean isMet = cluster.time().runUntil(condition, PATIENCE_MILLIS * MILLI);
        cluster.history().verify();
        assertThat(isMet).as(what).isTrue();
    }
}
