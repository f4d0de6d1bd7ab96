package io.kvorum.sim.moves;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.StorageMessages;
import io.kvorum.check.Register;
import io.kvorum.check.RegisterOperation;
import io.kvorum.check.RegisterResult;
import io.kvorum.check.Registers;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.paxos.RegisterClient;
import io.kvorum.sim.paxos.RegisterFinalChecks;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.Versions;
import io.kvorum.version.Record;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Five nodes, and one key whose history is recorded. Nodes a, b and c are its replicas. Nodes x and y coordinate, so
 * that each phase of their rounds can be held.
 */
final class PromiseScript {
    /** Long enough for a round to outlast a restart or a full disk. */
    static final long TIMEOUT_MILLIS = 10_000;

    private static final String SETTINGS = """
            {"quorum":{"timeoutMs":%1$d,"maxTimeoutMs":%1$d,"peerTimeoutMs":%1$d},"tombstones":{"keepSeconds":3600}}
            """.formatted(TIMEOUT_MILLIS);

    final MoveScript script;
    final int a;
    final int b;
    final int c;
    final int x;
    final int y;

    private final Random random;
    private final Registers registers;
    private final Register register;
    private final RegisterClient client;

    /** Another key with the same replicas. */
    private final String neighbour;

    PromiseScript(long seed) {
        script = new MoveScript(5, seed).configure(SETTINGS).bootstrap();
        random = new Random(seed);
        registers = new Registers(script.cluster().time()::nowNanos, 0);
        register = registers.any(random);
        client = new RegisterClient(script.cluster(), random);
        Set<String> replicas =
                Set.copyOf(script.layout(1).ring().replicas(key()).nodes());
        neighbour = script.findKey(1, replicas::containsAll);
        int[] holders = IntStream.rangeClosed(1, 5)
                .filter(at -> replicas.contains(script.node(at).id()))
                .toArray();
        int[] others = IntStream.rangeClosed(1, 5)
                .filter(at -> !replicas.contains(script.node(at).id()))
                .toArray();
        a = holders[0];
        b = holders[1];
        c = holders[2];
        x = others[0];
        y = others[1];
    }

    String key() {
        return register.key();
    }

    Versioned stateAt(int at) {
        return script.node(at).storedState(key());
    }

    /** Turns the capitals A, B, C, X and Y in a pattern of calls into the numbers of those nodes. */
    String calls(String pattern) {
        return pattern.replace("A", "" + a)
                .replace("B", "" + b)
                .replace("C", "" + c)
                .replace("X", "" + x)
                .replace("Y", "" + y);
    }

    /** The node that gets the key in the running move. */
    int newReplica() {
        List<String> next = script.layout(a).next().ring().replicas(key()).nodes();
        return next.contains(script.node(x).id()) ? x : y;
    }

    /** Sends a request. The node runs a write's rounds itself. */
    Future<RegisterResult> submit(int at, RegisterOperation operation) {
        Register.Call call = register.begin(operation);
        return Future.<RegisterResult>future(result -> client.call(
                        script.node(at), key(), operation, !operation.isRead(), TIMEOUT_MILLIS, result::complete))
                .onSuccess(call::answered);
    }

    RegisterResult await(Future<RegisterResult> result) {
        script.await("an answer", result::isComplete);
        return result.result();
    }

    RegisterResult call(int at, RegisterOperation operation) {
        return await(submit(at, operation));
    }

    /** Runs rounds on another key, so that the replicas' next promises need no fsync. */
    void advanceHorizons() {
        for (int i = 0; i < 2; i++) {
            assertThat(script.awaitOutcome(script.client().add(a, neighbour))).containsOnlyDigits();
            script.advance(30);
        }
    }

    void readNeighbour() {
        assertThat(script.client().get(a, neighbour, MoveClient.LINEARIZABLE)).containsOnlyDigits();
    }

    /** Begins a write whose accepts the test holds, and checks that its promise is in the record of neither a nor b. */
    Future<RegisterResult> prepareUnsynced(int at, RegisterOperation write) {
        List<Versioned> before = List.of(stateAt(a), stateAt(b));
        Future<RegisterResult> result = submit(at, write);
        script.await("the accepts", () -> script.holds(at + ">. accept"));
        script.advance(10);
        assertThat(List.of(stateAt(a), stateAt(b))).isEqualTo(before);
        return result;
    }

    void restart(int... nodes) {
        script.crash(nodes);
        script.start(nodes);
        script.await("the votes", () -> Arrays.stream(nodes)
                .allMatch(at -> script.node(at).canVote()));
    }

    /** Fills the disks without warning, so that each log drops a batch. */
    void fillDisks(int... nodes) {
        for (int at : nodes) {
            script.node(at).disk().setCapacity(script.node(at).disk().usedBytes());
            assertThat(storesLargeValue(at)).isFalse();
        }
    }

    /** Puts an empty directory in the place of each node's, and lets the node notice. */
    void moveDirectories(int... nodes) {
        for (int at : nodes) {
            script.node(at).disk().replaceBy(new FaultyDisk());
            assertThat(storesLargeValue(at)).isFalse();
        }
    }

    void freeDisks(int... nodes) {
        Arrays.stream(nodes).forEach(at -> script.node(at).disk().setCapacity(Long.MAX_VALUE));
        script.advance(3_000);
    }

    private boolean storesLargeValue(int at) {
        Record large =
                Versions.first("large", "filler@" + at, script.node(at).clock().wallMillis(), "x".repeat(100_000));
        script.command(at, new StorageMessages.Receive(List.of(large)));
        return !script.node(at).storedState(large.key()).isEmpty();
    }

    /** Heals the network. The history must be linearizable, the replicas must converge, and the key must take writes. */
    void healAndCheck(int... members) {
        script.drop("");
        script.release();
        script.awaitMembers(Arrays.stream(members).sorted().toArray());
        List<SimNode> nodes = Arrays.stream(members).mapToObj(script::node).toList();
        new RegisterFinalChecks(script.cluster(), registers, nodes, random).check(false);
    }
}
