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

/** One client: calls any node, waits for its answer, thinks, calls again. */
public final class SimClient {
    private static final long LATE_MILLIS = 3_000;
    /** Sooner after the deadline than the bus would answer in the coordinator's place. */
    private static final long SOON_MILLIS = 100;

    private static final int LONGEST_TTL_MILLIS = 40_000;
    /** These tell the state of a key, and of no trouble. */
    private static final Set<FailureCode> ANSWERS = Set.of(
            FailureCode.PRECONDITION_FAILED,
            FailureCode.NOT_FOUND,
            FailureCode.TOO_MANY_SIBLINGS,
            FailureCode.ID_TOO_OLD);

    private static final String CONTENDED = "outcome unknown under contention";

    /** For all clients of a run without faults. Most such runs have none. */
    private static final int MAX_CONTENDED = 12;

    /** Several attempts of a write can be under way at once. Its caller sees one unknown outcome, so they count once. */
    private final Set<WriteId> contended = new HashSet<>();

    private final SimCluster cluster;
    private final String name;
    private final Random random;
    private final Map<String, String> contexts = new HashMap<>();
    private final SimRetries retries;
    private boolean repeatsWrites;
    private int calls;
    private Versioned lastWritten;

    public SimClient(SimCluster cluster, String name, Random random) {
        this.cluster = cluster;
        this.name = name;
        this.random = random;
        this.retries = new SimRetries(cluster, this, random);
    }

    /** From now on half of its writes have an id and are repeated, if the cluster's tuning and conflict policy allow that. */
    public SimClient repeatingWrites() {
        repeatsWrites = true;
        return this;
    }

    /** As {@link #call}, for a write that may be repeated at other nodes. It also tells which of them answered. */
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

    /** What a call came to. */
    public enum Result {
        DONE,
        FAILED
    }

    /** Makes so many calls, one after the other. */
    public void work(int remaining, Runnable finished) {
        if (remaining == 0) {
            finished.run();
            return;
        }
        long think = random.nextInt(1 + cluster.settings().thinkMillis()) * 1_000_000L + random.nextInt(1_000_000);
        cluster.time().after(think, () -> anyCall(result -> work(remaining - 1, finished)));
    }

    /** Reads, writes or deletes any key at any node. */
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

    private QuorumLevel level() {
        // Only one and all mean the same under every N.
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

    /** Reads; a null level is the configured R. */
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

    /** How long the next value lasts, 0 for ever. Only clusters in which values end draw for it, so that others stay what they were. */
    private long ttl() {
        int ending = cluster.settings().endingPercent();
        return ending > 0 && random.nextInt(100) < ending ? 1 + random.nextInt(LONGEST_TTL_MILLIS) : 0;
    }

    /** Writes, or deletes if the text is null. A null level is the configured W. */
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

    /** Replaces what this client last saw of the key, on all replicas unless that would have to fail. */
    public void writeOver(SimNode node, String key, String text, Consumer<Result> ended) {
        boolean avoidsAll = cluster.moves() != null && cluster.moves().avoidsAll();
        write(node, key, text, 0, contexts.get(key), avoidsAll ? null : QuorumLevel.ALL, ended);
    }

    /** Replaces what this client last saw of the key under the configured W; a null text deletes. */
    public void replace(SimNode node, String key, String text, Consumer<Result> ended) {
        write(node, key, text, 0, contexts.get(key), null, ended);
    }

    /** What the answer to this client's last successful write showed. */
    Seen lastWritten() {
        return Seen.of(lastWritten);
    }

    /** Asks for a page of a list, with its values; the page is null when none came. */
    public void list(SimNode node, String after, int limit, Consumer<ListAnswer> ended) {
        list(node, null, after, limit, ended);
    }

    /** The same with a delimiter, unless that is null. */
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

    /** What a failure says of a write. One that no client should ever hear breaks a promise. */
    public Outcome foreseen(Throwable failure) {
        if (failure instanceof KvorumException known && known.code() != FailureCode.INTERNAL) {
            cluster.coverage().count("client heard " + known.code().code());
            cluster.log(() -> name + " heard " + known.getMessage());
            return known.code().outcome();
        }
        cluster.broken(new Violation(Promise.NO_SURPRISE, name + " heard " + failure, failure));
        return Outcome.UNKNOWN;
    }

    /** Calls a node; the answer is null when none will come. */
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
     * Some calls pose as forwarded writes, to make rounds compete. A node that is receiving ranges refuses those for
     * keys that it lacks, and a real forwarder then goes on to the next replica. So a calm run judges what an
     * application would hear from that node instead.
     */
    private boolean isRefusedToForwarder(BusMessage<?> question, Throwable failure) {
        return cluster.isCalm()
                && question instanceof CoordinatorMessages.Write write
                && write.request().forwarded()
                && ReplicaFailures.is(failure, FailureCode.NOT_READY);
    }

    @SuppressWarnings("unchecked") // one write becomes another, with the same type of answer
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

    /** Stores stall even in calm runs. A node whose store stalls while it saves the member list answers no call. */
    private boolean blamesStalledNode(KvorumException failure, long began) {
        return cluster.nodes().stream()
                .anyMatch(node -> node.hasStoreStalledLongSince(began)
                        && failure.getMessage().startsWith("Node " + node.id() + " stopped responding"));
    }

    /**
     * Competing writes to a key may leave a few outcomes unknown. A write without an id can lose track of its own round, and a repeat can
     * find its receipt gone. Both fail at once and blame no node, unlike a timeout or a missed quorum.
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
        // The rival of a repeat may have overlapped with an earlier attempt.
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
