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
 * A simulated client. {@link #runOperations} runs a closed-loop workload of random reads, writes and deletes, and records them in the cluster's
 * {@link History}. Other workloads use it to send individual requests.
 *
 * <p>It checks that every request completes by its deadline, and that none fails in a fault-free run. Requests go straight to a node, so
 * partitions affect only the traffic between nodes.
 */
public final class SimClient {
    /** How long after the deadline the client stops waiting for a response. */
    private static final long GIVE_UP_GRACE_MILLIS = 3_000;
    /** How late a response may be. This is less than the bus's grace period, so the coordinator itself must enforce the deadline. */
    private static final long DEADLINE_GRACE_MILLIS = 100;

    private static final int MAX_TTL_MILLIS = 40_000;
    /** Failures that reflect the state of a key rather than a fault, and are allowed in fault-free runs. */
    private static final Set<FailureCode> BENIGN_FAILURES = Set.of(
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
    private boolean retriesEnabled;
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
    public SimClient enableRetries() {
        retriesEnabled = true;
        return this;
    }

    /** Sends a write like {@link #call}, but may retry it at other nodes. The callback also receives the node that responded. */
    public void send(SimNode node, WriteRequest request, BiConsumer<SimNode, Future<WriteAnswer>> onResponse) {
        if (retriesEnabled && canRetry() && random.nextBoolean()) {
            retries.write(node, request, onResponse);
        } else {
            call(node, new CoordinatorMessages.Write(request), response -> onResponse.accept(node, response));
        }
    }

    private boolean canRetry() {
        return cluster.tuning().retriesWrites() && cluster.settings().policy() == ConflictPolicy.LWW;
    }

    /** Whether the client saw an operation succeed. A failed write may still have been applied. */
    public enum Result {
        SUCCEEDED,
        FAILED
    }

    /** Runs the given number of random operations in sequence, with a random think time before each. */
    public void runOperations(int remaining, Runnable onFinished) {
        if (remaining == 0) {
            onFinished.run();
            return;
        }
        long thinkNanos = random.nextInt(1 + cluster.settings().thinkMillis()) * 1_000_000L + random.nextInt(1_000_000);
        cluster.time()
                .schedule(thinkNanos, () -> runRandomOperation(result -> runOperations(remaining - 1, onFinished)));
    }

    /** Reads (45%), writes (45%) or deletes (10%) a random key at a random node. */
    public void runRandomOperation(Consumer<Result> onResult) {
        enableRetries();
        SimNode node = cluster.randomTarget(random);
        String key = randomKey();
        int draw = random.nextInt(100);
        if (draw < 45) {
            read(node, key, randomLevel(), onResult);
        } else if (draw < 90) {
            String text = name + "-" + calls++ + cluster.tuning().padding();
            write(node, key, text, randomTtlMillis(), useContext() ? contexts.get(key) : null, randomLevel(), onResult);
        } else {
            write(node, key, null, 0, useContext() ? contexts.get(key) : null, randomLevel(), onResult);
        }
    }

    private boolean useContext() {
        return random.nextInt(3) > 0;
    }

    private String randomKey() {
        return random.nextInt(3) > 0
                ? "hot" + random.nextInt(SimSettings.HOT_KEYS)
                : "cold" + random.nextInt(cluster.settings().coldKeys());
    }

    /** Picks a random quorum level, or null for the configured one. */
    private QuorumLevel randomLevel() {
        // A move can change N, and only ONE and ALL mean the same under every N.
        int draw = random.nextInt(12);
        return switch (cluster.moves() != null
                        && (draw > 1 || (draw == 1 && cluster.moves().avoidsQuorumAll()))
                ? -1
                : draw) {
            case 0 -> QuorumLevel.ONE;
            case 1 -> QuorumLevel.ALL;
            case 2 -> QuorumLevel.QUORUM;
            case 3 -> QuorumLevel.of(1 + random.nextInt(cluster.checkedQuorum().n()));
            default -> null;
        };
    }

    private int resolved(QuorumLevel levelOrNull, int configured) {
        return levelOrNull == null
                ? configured
                : levelOrNull.resolve(cluster.checkedQuorum().n());
    }

    /** Reads a key, and records the result in the history. A null level selects the configured R. */
    public void read(SimNode node, String key, QuorumLevel level, Consumer<Result> onResult) {
        History.Read read = cluster.history()
                .read(key, resolved(level, cluster.checkedQuorum().r()));
        ReadRequest request = Requests.read(key, level, deadline());
        cluster.log(() -> name + " reads " + key + " at " + node.id() + " r=" + level);
        boolean strict = cluster.hasLatestTopology(node) && !cluster.mayHaveUndetectedLoss();
        KnownEpochs epochs = new KnownEpochs(cluster);
        call(node, new CoordinatorMessages.Read(request), response -> {
            if (response != null && response.succeeded()) {
                Versioned versioned = response.result().versioned();
                contexts.put(key, ContextToken.of(versioned).encode(key));
                cluster.log(() -> name + " read " + response.result());
                epochs.requireCoordinatorCaughtUp(node, response.result().quorumResult());
                read.answered(Seen.of(versioned), strict && !cluster.mayHaveUndetectedLoss());
            } else if (response != null) {
                recordFailure(response.cause());
            }
            onResult.accept(response != null && response.succeeded() ? Result.SUCCEEDED : Result.FAILED);
        });
    }

    /** Picks the next TTL, or 0 for none. Runs without TTLs draw no random number here. */
    private long randomTtlMillis() {
        int ttlPercent = cluster.settings().endingPercent();
        return ttlPercent > 0 && random.nextInt(100) < ttlPercent ? 1 + random.nextInt(MAX_TTL_MILLIS) : 0;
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
            Consumer<Result> onResult) {
        ContextToken token = RequestRules.context(key, context);
        History.Write write = cluster.history()
                .write(
                        key,
                        text,
                        ttl,
                        token == null ? VectorClock.empty() : token.clock(),
                        resolved(level, cluster.checkedQuorum().w()));
        cluster.log(() -> name + " writes " + key + " = " + text + " at " + node.id() + " w=" + level + " for " + ttl
                + " ms after " + token);
        Value value = text == null ? null : Value.text(text);
        WriteRequest withoutTtl = Requests.write(key, value, token, level, deadline(), false);
        WriteRequest request = ttl == 0
                ? withoutTtl
                : Requests.write(
                        key,
                        value,
                        withoutTtl.options().with(RequestFields.TTL, Expiry.after(ttl)),
                        withoutTtl.deadlineNanos(),
                        false);
        KnownEpochs epochs = new KnownEpochs(cluster);
        if (canRetry()) {
            write.mayBeRepeated();
        }
        send(node, request, (last, response) -> {
            if (response == null) {
                cluster.coverage().count("client without an answer");
            } else if (response.succeeded()
                    && response.result().versioned().last().dot().equals(Dot.NONE)) {
                cluster.coverage().count("repeat replaced at once");
            } else if (response.succeeded()) {
                WriteAnswer done = response.result();
                cluster.log(() -> name + " wrote " + done);
                epochs.requireCoordinatorCaughtUp(last, done.quorumResult());
                lastWritten = done.versioned();
                contexts.put(key, ContextToken.of(done.versioned()).encode(key));
                write.acknowledged(
                        done.versioned().context(),
                        done.timestamp(),
                        done.quorumResult().nodes(),
                        cluster.hasLatestTopology(last));
            } else if (recordFailure(response.cause()) == Outcome.NOT_APPLIED) {
                write.notApplied();
            }
            onResult.accept(response != null && response.succeeded() ? Result.SUCCEEDED : Result.FAILED);
        });
    }

    /** Overwrites the version that this client last saw, with w=all unless the run has members down and must avoid it. */
    public void replaceOnAllReplicas(SimNode node, String key, String text, Consumer<Result> onResult) {
        boolean avoidsAll = cluster.moves() != null && cluster.moves().avoidsQuorumAll();
        write(node, key, text, 0, contexts.get(key), avoidsAll ? null : QuorumLevel.ALL, onResult);
    }

    /** Overwrites the version that this client last saw, with the configured W. A null text deletes the key. */
    public void replace(SimNode node, String key, String text, Consumer<Result> onResult) {
        write(node, key, text, 0, contexts.get(key), null, onResult);
    }

    /** Returns the state in the response to this client's last successful write. */
    Seen lastWritten() {
        return Seen.of(lastWritten);
    }

    /** Requests one page of keys with their values. The callback receives null if the request fails. */
    public void list(SimNode node, String after, int limit, Consumer<ListAnswer> onPage) {
        list(node, null, after, limit, onPage);
    }

    /** Requests one page, grouped by the delimiter unless that is null. */
    void list(SimNode node, String delimiter, String after, int limit, Consumer<ListAnswer> onPage) {
        RequestOptions options =
                RequestOptions.NONE.with(RequestFields.VALUES, true).with(RequestFields.DELIMITER, delimiter);
        ListRequest request = new ListRequest(options, after, limit, deadline());
        cluster.log(() -> name + " lists " + limit + " keys after " + after + " at " + node.id());
        call(node, new CoordinatorMessages.ListKeys(request), response -> {
            if (response != null && response.failed()) {
                recordFailure(response.cause());
            }
            onPage.accept(response != null && response.succeeded() ? response.result() : null);
        });
    }

    public long deadline() {
        return cluster.time().nowNanos() + SimSettings.TIMEOUT_MILLIS * 1_000_000;
    }

    /** Counts a failure for coverage, and returns what it implies for a write. An internal or unclassified error is a violation. */
    public Outcome recordFailure(Throwable failure) {
        if (failure instanceof KvorumException known && known.code() != FailureCode.INTERNAL) {
            cluster.coverage().count("client heard " + known.code().code());
            cluster.log(() -> name + " heard " + known.getMessage());
            return known.code().outcome();
        }
        cluster.reportViolation(new Violation(Promise.NO_SURPRISE, name + " heard " + failure, failure));
        return Outcome.UNKNOWN;
    }

    /**
     * Sends one request. The callback runs exactly once: with the completed response, or with null if the connection was reset or the
     * client gave up waiting.
     */
    public <A> void call(SimNode node, BusMessage<A> message, Consumer<Future<A>> onResponse) {
        long startNanos = cluster.time().nowNanos();
        SimProcess incarnation = node.process();
        boolean[] completed = new boolean[1];
        Consumer<Future<A>> completeOnce = response -> {
            if (!completed[0]) {
                completed[0] = true;
                onResponse.accept(response);
            }
        };
        if (incarnation == null) {
            Future<A> refused =
                    Future.failedFuture(new KvorumException(FailureCode.UNAVAILABLE, node.id() + " is not there"));
            cluster.time().schedule(500_000, () -> completeOnce.accept(refused));
            return;
        }
        cluster.time().schedule((timeoutMillis(message, startNanos) + GIVE_UP_GRACE_MILLIS) * 1_000_000, () -> {
            if (!completed[0] && node.process() == incarnation && !node.wasPausedSince(startNanos)) {
                cluster.reportViolation(new Violation(
                        Promise.REQUESTS_END, node.id() + " left " + message + " of " + name + " without an answer"));
            }
            completeOnce.accept(null);
        });
        node.receive(
                message,
                timeoutMillis(message, startNanos),
                response -> {
                    requireWithinDeadline(node, message, startNanos);
                    if (isRefusedToForwarder(message, response.cause())) {
                        cluster.coverage().count("forwarded write refused");
                        call(node, unforwarded(message), completeOnce);
                        return;
                    }
                    requireNoFailureWithoutFault(node, message, startNanos, response.cause());
                    cluster.time().schedule(100_000, () -> completeOnce.accept(response));
                },
                () -> cluster.time().schedule(100_000, () -> completeOnce.accept(null)));
    }

    /**
     * Whether a fault-free run must resend this write as an ordinary one. Some writes pose as forwarded, to make Paxos rounds compete. A
     * node that is still receiving the key refuses those, but no application would see that: a real forwarder tries the next replica.
     */
    private boolean isRefusedToForwarder(BusMessage<?> message, Throwable failure) {
        return cluster.isFaultFree()
                && message instanceof CoordinatorMessages.Write write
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
    private static boolean isQueuedAtFormerReplica(SimNode node, BusMessage<?> message, KvorumException failure) {
        return failure.code() == FailureCode.OVERLOADED
                && message instanceof CoordinatorMessages.Write write
                && write.request().needsPaxos()
                && !node.process().replicasOf(write.request().key()).contains(node.id());
    }

    /**
     * Whether a stalled store explains the failure. Stores stall even in fault-free runs, and a stall while saving the topology makes the
     * node unresponsive.
     */
    private boolean blamesStalledNode(KvorumException failure, long startNanos) {
        return cluster.nodes().stream()
                .anyMatch(node -> node.hasStoreStalledLongSince(startNanos)
                        && failure.getMessage().startsWith("Node " + node.id() + " stopped responding"));
    }

    /**
     * Counts an unknown outcome that contention explains, and returns whether it is tolerated. A write without an id can lose track of its
     * Paxos round, and a retry can find its receipt gone. Both fail at once and name no node, unlike a timeout or a missed quorum.
     */
    private boolean excuseContention(BusMessage<?> message, KvorumException failure, long startNanos) {
        if (failure.code() != FailureCode.OUTCOME_UNKNOWN || !(message instanceof CoordinatorMessages.Write write)) {
            return false;
        }
        WriteRequest request = write.request();
        boolean lostReceipt = !Attempt.isRetryable(failure);
        boolean lostRound = !request.options().contains(RequestFields.ID)
                && failure.facts().isEmpty()
                && request.deadlineNanos() - cluster.time().nowNanos() > DEADLINE_GRACE_MILLIS * 1_000_000
                && cluster.nodes().stream()
                        .noneMatch(node -> failure.getMessage().contains(node.id()));
        // The competing write may have overlapped with an earlier attempt, rather than with this retry.
        long since = lostReceipt ? startNanos - SimSettings.TIMEOUT_MILLIS * 1_000_000 : startNanos;
        if (!(lostReceipt || lostRound) || !cluster.overlaps().haveRoundsCompeted(request.key(), since)) {
            return false;
        }
        if (!request.options().contains(RequestFields.ID)
                || contended.add(request.attempt().id())) {
            cluster.coverage().count(CONTENDED);
        }
        return cluster.coverage().times(CONTENDED) <= MAX_CONTENDED;
    }

    private void requireNoFailureWithoutFault(SimNode node, BusMessage<?> message, long startNanos, Throwable failure) {
        if (cluster.isFaultFree()
                && failure instanceof KvorumException known
                && !BENIGN_FAILURES.contains(known.code())
                && !excuseContention(message, known, startNanos)
                && !isQueuedAtFormerReplica(node, message, known)
                && !blamesStalledNode(known, startNanos)) {
            cluster.reportViolation(new Violation(
                    Promise.NO_FAILURE_WITHOUT_FAULT,
                    node.id() + " answered " + message + " of " + name + " with " + known.code() + ": "
                            + known.getMessage()));
        }
    }

    /** The default timeout, unless a script has given its write a later deadline. */
    private static long timeoutMillis(BusMessage<?> message, long startNanos) {
        return message instanceof CoordinatorMessages.Write write
                ? Math.max(SimSettings.TIMEOUT_MILLIS, (write.request().deadlineNanos() - startNanos) / 1_000_000)
                : SimSettings.TIMEOUT_MILLIS;
    }

    private void requireWithinDeadline(SimNode node, BusMessage<?> message, long startNanos) {
        long tookMillis = (cluster.time().nowNanos() - startNanos) / 1_000_000;
        if (tookMillis > timeoutMillis(message, startNanos) + DEADLINE_GRACE_MILLIS
                && !node.wasPausedSince(startNanos)) {
            cluster.reportViolation(new Violation(
                    Promise.REQUESTS_END, node.id() + " took " + tookMillis + " ms for " + message + " of " + name));
        }
    }
}
