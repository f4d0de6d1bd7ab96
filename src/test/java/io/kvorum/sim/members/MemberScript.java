package io.kvorum.sim.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.VoterLists;
import io.kvorum.cluster.status.VotingStatus;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.KvorumException;
import io.kvorum.paxos.PaxosMessage;
import io.kvorum.paxos.Vote;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.RepairMode;
import io.kvorum.replication.paxos.voters.VoterCodec;
import io.kvorum.request.ETags;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.ring.Ring;
import io.kvorum.sim.cluster.SimBuild;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.testing.Rings;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** A simulated cluster whose members a test changes move by move. Nodes go by their numbers: 1 is node1. */
public final class MemberScript {
    public static final String KEY = "lock";

    private static final long MILLI = 1_000_000;
    private static final long PATIENCE_MILLIS = 60_000;
    private static final int NODES = 7;
    private static final int VNODES = 8;
    private static final int KEEP_SECONDS = 864_000;

    private final SimCluster cluster;
    private final List<String> calls = new ArrayList<>();
    private Pattern dropped = Pattern.compile("");

    MemberScript(int founders, int n, SimBuild build) {
        this(founders, QuorumSpec.majoritiesOf(n), Collections.nCopies(NODES, build));
        start(IntStream.rangeClosed(1, founders).toArray());
    }

    private MemberScript(int founders, QuorumSpec spec, List<SimBuild> builds) {
        SimSettings settings = new SimSettings(
                founders,
                NODES - founders,
                spec,
                ConflictPolicy.LWW,
                RepairMode.ASYNC,
                VNODES,
                100_000,
                64,
                0,
                3,
                60_000,
                200,
                1,
                0,
                0,
                0,
                KEEP_SECONDS,
                0);
        cluster = new SimCluster(settings, builds, 1, Boolean.getBoolean("script.log") ? System.out::println : null);
        cluster.network().holdBy((from, call, send) -> {
            calls.add(call.path());
            String to = cluster.nodeAt(call.address()).id();
            return dropped.matcher(
                            (from + ">" + to).replace("node", "") + call.path().replace("/internal/", " "))
                    .matches();
        });
    }

    /** Three new nodes of today's build that name each other. None has been started. */
    static MemberScript beforeFirstStart() {
        return beforeFirstStart(3, QuorumSpec.majoritiesOf(3));
    }

    /** The same with another number of nodes, and other quorums. */
    static MemberScript beforeFirstStart(int founders, QuorumSpec spec) {
        return new MemberScript(founders, spec, Collections.nCopies(NODES, SimBuild.TODAY));
    }

    /** Nodes with three replicas a key, at rest under their first voter list. */
    public static MemberScript of(int founders) {
        MemberScript script = new MemberScript(founders, 3, SimBuild.TODAY);
        script.awaitVoters(IntStream.rangeClosed(1, founders).toArray());
        return script;
    }

    /** To be called before the first start. */
    MemberScript tuned(Tuning tuning) {
        cluster.tune(tuning);
        return this;
    }

    /** The usual configuration of a node. */
    JsonObject settings(int number) {
        return cluster.settings().config(number - 1);
    }

    /** From its next start on, the node has these settings in place of the usual ones. */
    void configure(int number, JsonObject changes) {
        node(number).configure(KvorumConfig.defaults().with(settings(number).mergeIn(changes, true)));
    }

    public SimNode node(int number) {
        return cluster.nodes().get(number - 1);
    }

    private List<String> ids(int... numbers) {
        return Arrays.stream(numbers).mapToObj(number -> node(number).id()).toList();
    }

    public void start(int... numbers) {
        Arrays.stream(numbers).forEach(number -> node(number).start());
        until("the start", () -> Arrays.stream(numbers)
                .allMatch(
                        number -> node(number).isUp() && node(number).process().coordinator() != null));
    }

    public void kill(int... numbers) {
        Arrays.stream(numbers).forEach(number -> node(number).losePower());
    }

    /** From now on only the calls get lost that match, each of which reads like {@code 4>1 reserved}. */
    void drop(String pattern) {
        dropped = Pattern.compile(pattern);
    }

    /** The paths of all calls so far. */
    List<String> calls() {
        return calls;
    }

    public void join(int at, int who) {
        String id = node(who).id();
        must(at, new CoordinatorMessages.Join(new Member(id, SimSettings.address(id))));
    }

    public void leave(int at, int... who) {
        ids(who).forEach(id -> must(at, new CoordinatorMessages.Leave(id, true)));
    }

    String confirm(int at) {
        return text(ask(at, new CoordinatorMessages.Confirm()).map("confirmed"));
    }

    /** Yields "created", or the failure's code and detail. */
    public String create(int at, String key, String value) {
        RequestOptions ifAbsent = RequestOptions.NONE.with(RequestFields.IF_NONE_MATCH, ETags.ANY);
        return text(write(at, key, value, ifAbsent).map("created"));
    }

    public String delete(int at, String key) {
        return text(ask(
                        at,
                        new CoordinatorMessages.Write(
                                WriteRequest.delete(key, RequestOptions.NONE, deadline())))
                .map("deleted"));
    }

    String put(int at, String key, String value) {
        return text(write(at, key, value, RequestOptions.NONE).map("written"));
    }

    String put(int at, String key, String value, RequestOptions options) {
        return text(write(at, key, value, options).map("written"));
    }

    private Future<WriteAnswer> write(int at, String key, String value, RequestOptions options) {
        return ask(
                at,
                new CoordinatorMessages.Write(WriteRequest.put(key, Value.text(value), options, deadline())));
    }

    /** A linearizable read: yields the value, "absent", or the failure's code and detail. */
    public String read(int at, String key) {
        return read(at, key, RequestOptions.NONE.with(RequestFields.R, QuorumLevel.LINEARIZABLE));
    }

    String read(int at, String key, RequestOptions options) {
        return text(ask(at, new CoordinatorMessages.Read(new ReadRequest(key, options, deadline())))
                .map(answer -> answer.versioned().values().stream()
                        .map(one -> one.value().asText())
                        .findFirst()
                        .orElse("absent")));
    }

    private static String text(Future<String> answer) {
        return answer.cause() instanceof KvorumException failure
                ? failure.code().code() + ": " + failure.getMessage()
                : answer.result();
    }

    /** Brings one step of a round to one replica; yields whether it says yes. */
    boolean takes(int at, PaxosMessage step) {
        Vote vote = must(at, new CoordinatorMessages.CastVotes(List.of(step))).get(0);
        return vote instanceof Vote.Granted;
    }

    public boolean votes(int at) {
        return takes(at, new PaxosMessage.Read(list(at), KEY));
    }

    /** The id of the node's voter list. */
    String list(int at) {
        return lists(at).id(lists(at).last());
    }

    /** As they are on the node's disk. */
    VoterLists lists(int at) {
        byte[] file = node(at).disk().files().get("voters.json");
        try {
            return file == null ? VoterLists.NONE : VoterCodec.state(file).lists();
        } catch (MalformedRecordException e) {
            throw new AssertionError(e);
        }
    }

    VotingStatus status(int at) {
        return node(at).process().coordinator().paxos().voters().status();
    }

    /** Until these nodes go by a list that names just them. */
    void awaitList(int... numbers) {
        until("a list of " + ids(numbers), () -> Arrays.stream(numbers)
                .mapToObj(this::lists)
                .allMatch(lists -> !lists.isEmpty() && lists.inForce().ids().equals(ids(numbers))));
    }

    /** Until these nodes are the voters, and hold all their keys. */
    public void awaitVoters(int... numbers) {
        awaitList(numbers);
        until("the votes of " + ids(numbers), () -> Arrays.stream(numbers)
                .allMatch(at -> lists(at).isSettled()
                        && lists(at).equals(lists(numbers[0]))
                        && !node(at).process().isReceiving()
                        && status(at).state().equals(VotingStatus.READY)));
        for (int at : numbers) {
            until("all are reached", () -> must(at, new CoordinatorMessages.GetCluster()).members().stream()
                    .allMatch(CoordinatorMessages.MemberView::reachable));
        }
    }

    /** A key that these nodes hold among the first so many. */
    String keyOf(int members, int... replicas) {
        Ring ring = Rings.of(1, ids(IntStream.rangeClosed(1, members).toArray()), VNODES);
        return IntStream.range(0, 10_000)
                .mapToObj(i -> "key" + i)
                .filter(key -> ring.preferenceList(
                                key, cluster.settings().spec().n())
                        .nodes()
                        .containsAll(ids(replicas)))
                .findFirst()
                .orElseThrow();
    }

    HybridTimestamp now() {
        return HybridTimestamp.ofMillis(node(1).clock().wallMillis());
    }

    long deadline() {
        return cluster.time().nowNanos() + SimSettings.TIMEOUT_MILLIS * MILLI / 2;
    }

    <A> A must(int at, BusMessage<A> question) {
        Future<A> answer = ask(at, question);
        assertThat(answer.cause()).isNull();
        return answer.result();
    }

    private <A> Future<A> ask(int at, BusMessage<A> question) {
        Future<A> answer = node(at).process().request(question, SimSettings.TIMEOUT_MILLIS);
        until("an answer", answer::isComplete);
        return answer;
    }

    public void pass(long millis) {
        cluster.time().run(millis * MILLI);
        cluster.history().verify();
    }

    public void until(String what, BooleanSupplier condition) {
        for (long waited = 0; !condition.getAsBoolean(); waited += 50) {
            assertThat(waited).as("milliseconds until %s", what).isLessThan(PATIENCE_MILLIS);
            pass(50);
        }
    }
}
