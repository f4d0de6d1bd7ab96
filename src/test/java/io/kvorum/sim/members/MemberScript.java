package io.kvorum.sim.members;

import static io.kvorum.testing.Futures.assertSucceeded;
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

/**
 * Drives a simulated cluster step by step, for tests of membership and Paxos voter lists. A test starts and crashes nodes, drops selected
 * calls, and sends requests, which advance virtual time until they complete.
 *
 * <p>Nodes are identified by number, so 1 is node1, and the parameter {@code at} is the node that receives a request. Client operations
 * return text to assert on: a word such as "written", or the failure as {@code code: message}. Run with {@code -Dscript.log=true} to print
 * the event log.
 */
public final class MemberScript {
    public static final String KEY = "lock";

    private static final long MILLI = 1_000_000;
    private static final long AWAIT_TIMEOUT_MILLIS = 60_000;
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
        cluster.network().setInterceptor((from, call, send) -> {
            calls.add(call.path());
            String to = cluster.nodeAt(call.address()).id();
            return dropped.matcher(
                            (from + ">" + to).replace("node", "") + call.path().replace("/internal/", " "))
                    .matches();
        });
    }

    /** Creates three founders with the current build, without starting them. */
    static MemberScript beforeFirstStart() {
        return beforeFirstStart(3, QuorumSpec.majoritiesOf(3));
    }

    /** Creates the given number of founders with the given quorums, without starting them. */
    static MemberScript beforeFirstStart(int founders, QuorumSpec spec) {
        return new MemberScript(founders, spec, Collections.nCopies(NODES, SimBuild.TODAY));
    }

    /** Starts a cluster with N=3, and waits until all founders can vote. */
    public static MemberScript of(int founders) {
        MemberScript script = new MemberScript(founders, 3, SimBuild.TODAY);
        script.awaitVoters(IntStream.rangeClosed(1, founders).toArray());
        return script;
    }

    /** Sets the tuning. Call it before the first start. */
    MemberScript tuned(Tuning tuning) {
        cluster.tune(tuning);
        return this;
    }

    /** Returns a node's default configuration. */
    JsonObject settings(int number) {
        return cluster.settings().config(number - 1);
    }

    /** Overrides parts of a node's default configuration, with effect from its next start. */
    void configure(int number, JsonObject changes) {
        node(number).configure(KvorumConfig.defaults().with(settings(number).mergeIn(changes, true)));
    }

    public SimNode node(int number) {
        return cluster.nodes().get(number - 1);
    }

    private List<String> ids(int... numbers) {
        return Arrays.stream(numbers).mapToObj(number -> node(number).id()).toList();
    }

    /** Starts the nodes, and waits until their coordinators are running. */
    public void start(int... numbers) {
        Arrays.stream(numbers).forEach(number -> node(number).start());
        await("the start", () -> Arrays.stream(numbers)
                .allMatch(
                        number -> node(number).isUp() && node(number).process().coordinator() != null));
    }

    /** Cuts the power of the nodes. */
    public void crash(int... numbers) {
        Arrays.stream(numbers).forEach(number -> node(number).losePower());
    }

    /**
     * Drops the calls that match a regular expression, which replaces the previous one. A call from node4 to {@code /internal/reserved} on
     * node1 is matched as {@code 4>1 reserved}. The empty pattern heals the network.
     */
    void drop(String pattern) {
        dropped = Pattern.compile(pattern);
    }

    /** Returns the paths of all calls so far, including dropped ones. Tests may clear the list. */
    List<String> calls() {
        return calls;
    }

    public void join(int at, int target) {
        String id = node(target).id();
        requestOrFail(at, new CoordinatorMessages.Join(new Member(id, SimSettings.address(id))));
    }

    public void leave(int at, int... target) {
        ids(target).forEach(id -> requestOrFail(at, new CoordinatorMessages.Leave(id, true)));
    }

    String confirm(int at) {
        return describe(request(at, new CoordinatorMessages.Confirm()).map("confirmed"));
    }

    /** Writes the key if it is absent. Returns "created", or the failure. */
    public String create(int at, String key, String value) {
        RequestOptions ifAbsent = RequestOptions.NONE.with(RequestFields.IF_NONE_MATCH, ETags.ANY);
        return describe(write(at, key, value, ifAbsent).map("created"));
    }

    public String delete(int at, String key) {
        return describe(
                request(at, new CoordinatorMessages.Write(WriteRequest.delete(key, RequestOptions.NONE, deadline())))
                        .map("deleted"));
    }

    String put(int at, String key, String value) {
        return describe(write(at, key, value, RequestOptions.NONE).map("written"));
    }

    String put(int at, String key, String value, RequestOptions options) {
        return describe(write(at, key, value, options).map("written"));
    }

    private Future<WriteAnswer> write(int at, String key, String value, RequestOptions options) {
        return request(
                at, new CoordinatorMessages.Write(WriteRequest.put(key, Value.text(value), options, deadline())));
    }

    /** Does a linearizable read. Returns the value, "absent", or the failure. */
    public String read(int at, String key) {
        return read(at, key, RequestOptions.NONE.with(RequestFields.R, QuorumLevel.LINEARIZABLE));
    }

    String read(int at, String key, RequestOptions options) {
        return describe(request(at, new CoordinatorMessages.Read(new ReadRequest(key, options, deadline())))
                .map(response -> response.versioned().values().stream()
                        .map(one -> one.value().asText())
                        .findFirst()
                        .orElse("absent")));
    }

    private static String describe(Future<String> response) {
        return response.cause() instanceof KvorumException failure
                ? failure.code().code() + ": " + failure.getMessage()
                : response.result();
    }

    /** Delivers one Paxos message directly to an acceptor, and returns whether it was granted. */
    boolean grants(int at, PaxosMessage step) {
        Vote vote = requestOrFail(at, new CoordinatorMessages.CastVotes(List.of(step)))
                .get(0);
        return vote instanceof Vote.Granted;
    }

    public boolean canVote(int at) {
        return grants(at, new PaxosMessage.Read(voterListId(at), KEY));
    }

    /** Returns the id of the node's latest voter list. */
    String voterListId(int at) {
        return voterLists(at).id(voterLists(at).last());
    }

    /** Reads the voter lists from the node's disk. */
    VoterLists voterLists(int at) {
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

    /** Waits until the current voter list on each of these nodes consists of exactly these nodes. */
    void awaitVoterList(int... numbers) {
        await("a list of " + ids(numbers), () -> Arrays.stream(numbers)
                .mapToObj(this::voterLists)
                .allMatch(lists -> !lists.isEmpty() && lists.inForce().ids().equals(ids(numbers))));
    }

    /** Waits until these nodes are the voters, hold all their keys, and can reach all members. */
    public void awaitVoters(int... numbers) {
        awaitVoterList(numbers);
        await("the votes of " + ids(numbers), () -> Arrays.stream(numbers)
                .allMatch(at -> voterLists(at).isSettled()
                        && voterLists(at).equals(voterLists(numbers[0]))
                        && !node(at).process().isReceiving()
                        && status(at).state().equals(VotingStatus.READY)));
        for (int at : numbers) {
            await("all are reached", () -> requestOrFail(at, new CoordinatorMessages.GetCluster()).members().stream()
                    .allMatch(CoordinatorMessages.MemberView::reachable));
        }
    }

    /** Finds a key whose replicas include the given nodes, in a ring of the first {@code members} nodes. */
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

    <A> A requestOrFail(int at, BusMessage<A> message) {
        return assertSucceeded(request(at, message));
    }

    private <A> Future<A> request(int at, BusMessage<A> message) {
        Future<A> response = node(at).process().request(message, SimSettings.TIMEOUT_MILLIS);
        await("an answer", response::isComplete);
        return response;
    }

    /** Advances virtual time, and throws if an invariant has been violated. */
    public void advance(long millis) {
        cluster.time().advance(millis * MILLI);
        cluster.history().verify();
    }

    /** Advances virtual time until the condition holds, and fails after a minute. */
    public void await(String description, BooleanSupplier condition) {
        for (long waited = 0; !condition.getAsBoolean(); waited += 50) {
            assertThat(waited).as("milliseconds until %s", description).isLessThan(AWAIT_TIMEOUT_MILLIS);
            advance(50);
        }
    }
}
