package io.kvorum.sim.clients;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.check.History;
import io.kvorum.check.Seen;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.failure.Outcome;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.request.Attempt;
import io.kvorum.request.ListAnswer;
import io.kvorum.request.ListRequest;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.RequestRules;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimProcess;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.testing.Requests;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Dot;
import io.kvorum.version.Expiry;
import io.kvorum.version.Value;
import io.kvorum.version.VectorClock;
import io.kvorum.version.Versioned;
import io.kvorum.version.WriteId;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A simulated client. {@link #work} runs a closed-loop workload of random reads, writes and deletes, and records them in the cluster's
 * {@link History}. Other workloads use it to send individual requests.
 *
 * <p>It checks that every request completes by its deadline, and that none fails in a fault-free run. Requests go straight to a node, so
 * partitions affect only the traffic between nodes.
 */
public final class SimClient {
    /** How long after the deadline the client stops waiting for a response. */
    private static final long LATE_MILLIS = 3_000;
    /** How late a response may be. This is less than the bus's grace period, so the coordinator itself must enforce the deadline. */
    private static final long SOON_MILLIS = 100;

    private static final int LONGEST_TTL_MILLIS = 40_000;
    /** Failures that reflect the state of a key rather than a fault, and are allowed in fault-free runs. */
    private static final Set<FailureCode> ANSWERS = Set.of(
            FailureCode.PRECONDITION_FAILED,
            FailureCode.NOT_FOUND,
            FailureCode.TOO_MANY_SIBLINGS,
            FailureCode.ID_TOO_OLD);

    private static final String CONTENDED = "outcome unknown under contention";

    /** The limit on unknown outcomes from contention in a fault-free run, across all clients. Most such runs have none. */
    private static final int MAX_CONTENDED = 12;

    /** The writes already counted towards that limit, so that several attempts of one write count once. */
    private final Set<WriteId> contended = new HashSet<>();

    private final SimCluster cluster;
    private final String name;
    private final Random random;
    /** The latest causal context that this client has seen for each key. */
    private final Map<String, String> contexts = new HashMap<>();
    private final SimRetries retries;
    private boolean repeatsWrites;
    /** Numbers the written values, to make each one unique. */
    private int calls;
    private Versioned lastWritten;

    public SimClient(SimCluster cluster, String name, Random random) {
        this.cluster = cluster;
        this.name = name;
        this.random = random;
        this.retries = new SimRetries(cluster, this, random);
    }

    /** Gives half of the subsequent writes an id and retries them, if the cluster's tuning and conflict policy allow it. */
    public SimClient repeatingWrites() {
        repeatsWrites = true;
        return this;
    }

    /** Sends a write like {@link #call}, but may retry it at other nodes. The callback also receives the node that responded. */
    public void send(SimNode node, WriteRequest request, BiConsumer<SimNode, Future<WriteAnswer>> answered) {
        if (repeatsWrites && mayBeRepeated() && random.nextBoolean()) {
            retries.write(node, request, answered);
        } else {
            call(node, new CoordinatorMessages.Write(request), answer -> answered.accept(node, answer));
        }
    }

    private boolean mayBeRepeated() {
        return cluster.tuning().repeatsWrites() && cluster.settings().policy() == ConflictPolicy.LWW;
    }

    /** Whether the client saw an operation succeed. A failed write may still have been applied. */
    public enum Result {
        DONE,
        FAILED
    }

    /** Runs the given number of random operations in sequence, with a random think time before each. */
    public void work(int remaining, Runnable finished) {
        if (remaining == 0) {
            finished.run();
            return;
        }
        long think = random.nextInt(1 + cluster.settings().thinkMillis()) * 1_000_000L + random.nextInt(1_000_000);
        cluster.time().after(think, () -> anyCall(result -> work(remaining - 1, finished)));
    }

    /** Reads (45%), writes (45%) or deletes (10%) a random key at a random node. */
    public void anyCall(Consumer<Result> ended) {
        repeatingWrites();
        SimNode node = cluster.anyCalled(random);
        String key = anyKey();
        int draw = random.nextInt(100);
        if (draw < 45) {
            read(node, key, level(), ended);
        } else if (draw < 90) {
            String text = name + "-" + calls++ + cluster.tuning().padding();
            write(node, key, text, ttl(), useContext() ? contexts.get(key) : null, level(), ended);
        } else {
            write(node, key, null, 0, useContext() ? contexts.get(key) : null, level(), ended);
        }
    }

    private boolean useContext() {
        return random.nextInt(3) > 0;
    }

    private String anyKey() {
        return random.nextInt(3) > 0
                ? "hot" + random.nextInt(SimSettings.HOT_KEYS)
                : "cold" + random.nextInt(cluster.settings().coldKeys());
    }

    /** Picks a random quorum level, or null for the configured one. */
    private QuorumLevel level() {
        // A move can change N, and only ONE and ALL mean the same under every N.
        int draw = random.nextInt(12);
        return switch (cluster.moves() != null
                        && (draw > 1 || (draw == 1 && cluster.moves().avoidsAll()))
                ? -1
                : draw) {
            case 0 -> QuorumLevel.ONE;
            case 1 -> QuorumLevel.ALL;
            case 2 -> QuorumLevel.QUORUM;
            case 3 -> QuorumLevel.of(1 + random.nextInt(cluster.judgedQuorum().n()));
            default -> null;
        };
    }

    private int resolved(QuorumLevel levelOrNull, int configured) {
        return levelOrNull == null
                ? configured
                : levelOrNull.resolve(cluster.judgedQuorum().n());
    }

    /** Reads a key, and records the result in the history. A null level selects the configured R. */
    public void read(SimNode node, String key, QuorumLevel level, Consumer<Result> ended) {
        History.Read read = cluster.history()
                .read(key, resolved(level, cluster.judgedQuorum().r()));
        ReadRequest request = Requests.read(key, level, deadline());
        cluster.log(() -> name + " reads " + key + " at " + node.id() + " r=" + level);
        boolean strict = cluster.knowsNewestMembers(node) && !cluster.mayMissLoss();
        KnownEpochs epochs = new KnownEpochs(cluster);
        call(node, new CoordinatorMessages.Read(request), answer -> {
            if (answer != null && answer.succeeded()) {
                Versioned versioned = answer.result().versioned();
                contexts.put(key, ContextToken.of(versioned).encode(key));
                cluster.log(() -> name + " read " + answer.result());
                epochs.requireLearnt(node, answer.result().quorumResult());
                read.answered(Seen.of(versioned), strict && !cluster.mayMissLoss());
            } else if (answer != null) {
                foreseen(answer.cause());
            }
            ended.accept(answer != null && answer.succeeded() ? Result.DONE : Result.FAILED);
        });
    }

    /** Picks the next TTL, or 0 for none. Runs without TTLs draw no random number here. */
    private long ttl() {
        int ending = cluster.settings().endingPercent();
        return ending > 0 && random.nextInt(100) < ending ? 1 + random.nextInt(LONGEST_TTL_MILLIS) : 0;
    }

    /**
     * Writes a key, and records the outcome in the history.
     *
     * @param text the value, or null to delete the key
     * @param ttl the TTL in milliseconds, or 0 for none
     * @param context the causal context, or null for a blind write
     * @param level the write quorum, or null for the configured W
     */
    public void write(
            SimNode node,
            String key,
            String text,
            long ttl,
            String context,
            QuorumLevel level,
            Consumer<Result> ended) {
        ContextToken token = RequestRules.context(key, context);
        History.Write write = cluster.history()
                .write(
                        key,
                        text,
                        ttl,
                        token == null ? VectorClock.empty() : token.clock(),
                        resolved(level, cluster.judgedQuorum().w()));
        cluster.log(() -> name + " writes " + key + " = " + text + " at " + node.id() + " w=" + level + " for " + ttl
                + " ms after " + token);
        Value value = text == null ? null : Value.text(text);
        WriteRequest lasting = Requests.write(key, value, token, level, deadline(), false);
        WriteRequest request = ttl == 0
                ? lasting
                : Requests.write(key, value, lasting.options().with(RequestFields.TTL, Expiry.after(ttl)), lasting.deadlineNanos(), false);
        KnownEpochs epochs = new KnownEpochs(cluster);
        if (mayBeRepeated()) {
            write.mayBeRepeated();
        }
        send(node, request, (last, answer) -> {
            if (answer == null) {
                cluster.coverage().count("client without an answer");
            } else if (answer.succeeded()
                    && answer.result().versioned().last().dot().equals(Dot.NONE)) {
                cluster.coverage().count("repeat replaced at once");
            } else if (answer.succeeded()) {
                WriteAnswer done = answer.result();
                cluster.log(() -> name + " wrote " + done);
                epochs.requireLearnt(last, done.quorumResult());
                lastWritten = done.versioned();
                contexts.put(key, ContextToken.of(done.versioned()).encode(key));
                write.acknowledged(
                        done.versioned().context(),
                        done.timestamp(),
                        done.quorumResult().nodes(),
                        cluster.knowsNewestMembers(last));
            } else if (foreseen(answer.cause()) == Outcome.NOT_APPLIED) {
                write.notApplied();
            }
            ended.accept(answer != null && answer.succeeded() ? Result.DONE : Result.FAILED);
        });
    }

    /** Overwrites the version that this client last saw, with w=all unless the run has members down and must avoid it. */
    public void writeOver(SimNode node, String key, String text, Consumer<Result> ended) {
        boolean avoidsAll = cluster.moves() != null && cluster.moves().avoidsAll();
        write(node, key, text, 0, contexts.get(key), avoidsAll ? null : QuorumLevel.ALL, ended);
    }

    /** Overwrites the version that this client last saw, with the configured W. A null text deletes the key. */
    public void replace(SimNode node, String key, String text, Consumer<Result> ended) {
        write(node, key, text, 0, contexts.get(key), null, ended);
    }

    /** Returns the state in the response to this client's last successful write. */
    Seen lastWritten() {
        return Seen.of(lastWritten);
    }

    /** Requests one page of keys with their values. The callback receives null if the request fails. */
    public void list(SimNode node, String after, int limit, Consumer<ListAnswer> ended) {
        list(node, null, after, limit, ended);
    }

    /** Requests one page, grouped by the delimiter unless that is null. */
    void list(SimNode node, String delimiter, String after, int limit, Consumer<ListAnswer> ended) {
        RequestOptions options =
                RequestOptions.NONE.with(RequestFields.VALUES, true).with(RequestFields.DELIMITER, delimiter);
        ListRequest request = new ListRequest(options, after, limit, deadline());
        cluster.log(() -> name + " lists " + limit + " keys after " + after + " at " + node.id());
        call(node, new CoordinatorMessages.ListKeys(request), answer -> {
            if (answer != null && answer.failed()) {
                foreseen(answer.cause());
            }
            ended.accept(answer != null && answer.succeeded() ? answer.result() : null);
        });
    }

    public long deadline() {
        return cluster.time().nowNanos() + SimSettings.TIMEOUT_MILLIS * 1_000_000;
    }

    /** Counts a failure for coverage, and returns what it implies for a write. An internal or unclassified error is a violation. */
    public Outcome foreseen(Throwable failure) {
        if (failure instanceof KvorumException known && known.code() != FailureCode.INTERNAL) {
            cluster.coverage().count("client heard " + known.code().code());
            cluster.log(() -> name + " heard " + known.getMessage());
            return known.code().outcome();
        }
        cluster.broken(new Violation(Promise.NO_SURPRISE, name + " heard " + failure, failure));
        return Outcome.UNKNOWN;
    }

    /**
     * Sends one request. The callback runs exactly once: with the completed response, or with null if the connection was reset or the
     * client gave up waiting.
     */
    public <A> void call(SimNode node, BusMessage<A> question, Consumer<Future<A>> answered) {
        long began = cluster.time().nowNanos();
        SimProcess incarnation = node.process();
        boolean[] ended = new boolean[1];
        Consumer<Future<A>> once = answer -> {
            if (!ended[0]) {
                ended[0] = true;
                answered.accept(answer);
            }
        };
        if (incarnation == null) {
            Future<A> refused =
                    Future.failedFuture(new KvorumException(FailureCode.UNAVAILABLE, node.id() + " is not there"));
            cluster.time().after(500_000, () -> once.accept(refused));
            return;
        }
        cluster.time().after((SimSettings.TIMEOUT_MILLIS + LATE_MILLIS) * 1_000_000, () -> {
            if (!ended[0] && node.process() == incarnation && !node.wasPausedSince(began)) {
                cluster.broken(new Violation(
                        Promise.REQUESTS_END, node.id() + " left " + question + " of " + name + " without an answer"));
            }
            once.accept(null);
        });
        node.receive(
                question,
                SimSettings.TIMEOUT_MILLIS,
                answer -> {
                    requireSoon(node, question, began);
                    if (isRefusedToForwarder(question, answer.cause())) {
                        cluster.coverage().count("forwarded write refused");
                        call(node, unforwarded(question), once);
                        return;
                    }
                    requireNoFailureWithoutFault(node, question, began, answer.cause());
                    cluster.time().after(100_000, () -> once.accept(answer));
                },
                () -> cluster.time().after(100_000, () -> once.accept(null)));
    }

    /**
     * Whether a fault-free run must resend this write as an ordinary one. Some writes pose as forwarded, to make Paxos rounds compete. A
     * node that is still receiving the key refuses those, but no application would see that: a real forwarder tries the next replica.
     */
    private boolean isRefusedToForwarder(BusMessage<?> question, Throwable failure) {
        return cluster.isCalm()
                && question instanceof CoordinatorMessages.Write write
                && write.request().forwarded()
                && ReplicaFailures.is(failure, FailureCode.NOT_READY);
    }

    @SuppressWarnings("unchecked") // both messages are writes, with the same response type
    private static <A> BusMessage<A> unforwarded(BusMessage<A> write) {
        WriteRequest request = ((CoordinatorMessages.Write) write).request();
        return (BusMessage<A>) new CoordinatorMessages.Write(
                Requests.write(request.key(), request.value(), request.options(), request.deadlineNanos(), false));
    }

    /** Writes that queued at a key's home before a switch stay there, and their rounds compete with those of the new home. */
    private static boolean isQueuedAtFormerReplica(SimNode node, BusMessage<?> question, KvorumException failure) {
        return failure.code() == FailureCode.OVERLOADED
                && question instanceof CoordinatorMessages.Write write
                && write.request().needsPaxos()
                && !node.process().replicasOf(write.request().key()).contains(node.id());
    }

    /**
     * Whether a stalled store explains the failure. Stores stall even in fault-free runs, and a stall while saving the topology makes the
     * node unresponsive.
     */
    private boolean blamesStalledNode(KvorumException failure, long began) {
        return cluster.nodes().stream()
                .anyMatch(node -> node.hasStoreStalledLongSince(began)
                        && failure.getMessage().startsWith("Node " + node.id() + " stopped responding"));
    }

    /**
     * Counts an unknown outcome that contention explains, and returns whether it is tolerated. A write without an id can lose track of its
     * Paxos round, and a retry can find its receipt gone. Both fail at once and name no node, unlike a timeout or a missed quorum.
     */
    private boolean excuseContention(BusMessage<?> question, KvorumException failure, long began) {
        if (failure.code() != FailureCode.OUTCOME_UNKNOWN || !(question instanceof CoordinatorMessages.Write write)) {
            return false;
        }
        WriteRequest request = write.request();
        boolean lostReceipt = !Attempt.isRepeatable(failure);
        boolean lostRound = !request.options().says(RequestFields.ID)
                && failure.facts().isEmpty()
                && request.deadlineNanos() - cluster.time().nowNanos() > SOON_MILLIS * 1_000_000
                && cluster.nodes().stream()
                        .noneMatch(node -> failure.getMessage().contains(node.id()));
        // The competing write may have overlapped with an earlier attempt, rather than with this retry.
        long since = lostReceipt ? began - SimSettings.TIMEOUT_MILLIS * 1_000_000 : began;
        if (!(lostReceipt || lostRound) || !cluster.overlaps().haveRoundsCompeted(request.key(), since)) {
            return false;
        }
        if (!request.options().says(RequestFields.ID)
                || contended.add(request.attempt().id())) {
            cluster.coverage().count(CONTENDED);
        }
        return cluster.coverage().times(CONTENDED) <= MAX_CONTENDED;
    }

    private void requireNoFailureWithoutFault(SimNode node, BusMessage<?> question, long began, Throwable failure) {
        if (cluster.isCalm()
                && failure instanceof KvorumException known
                && !ANSWERS.contains(known.code())
                && !excuseContention(question, known, began)
                && !isQueuedAtFormerReplica(node, question, known)
                && !blamesStalledNode(known, began)) {
            cluster.broken(new Violation(
                    Promise.NO_FAILURE_WITHOUT_FAULT,
                    node.id() + " answered " + question + " of " + name + " with " + known.code() + ": "
                            + known.getMessage()));
        }
    }

    private void requireSoon(SimNode node, BusMessage<?> question, long began) {
        long tookMillis = (cluster.time().nowNanos() - began) / 1_000_000;
        if (tookMillis > SimSettings.TIMEOUT_MILLIS + SOON_MILLIS && !node.wasPausedSince(began)) {
            cluster.broken(new Violation(
                    Promise.REQUESTS_END, node.id() + " took " + tookMillis + " ms for " + question + " of " + name));
        }
    }
}
