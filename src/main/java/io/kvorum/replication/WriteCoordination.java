package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.failure.Outcome;
import io.kvorum.quorum.Quorum;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.quorum.Verdict;
import io.kvorum.quorum.WriteTally;
import io.kvorum.request.QuorumResult;
import io.kvorum.request.Waits;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.text.ListFormat;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Sibling;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Coordinates one plain write. The local storage assigns its dot, the record goes to all replicas, and their
 * acknowledgements are tallied until the outcome is decided.
 */
final class WriteCoordination {
    private final WriteRequest request;

    /** All nodes that get the write, including this one. During a move they span both layouts. */
    private final List<String> replicas;

    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Hints hints;
    private final WriteFanOut fanOut;
    private final WriteTally tally;
    private final int required;
    private final Quorum quorum;
    private final QuorumSpec spec;

    /** Completes with the tally's verdict. Replica results that arrive after it, or after the deadline, can still add hints. */
    private final Promise<WriteAnswer> decision = Promise.promise();

    /** The replicas that missed the write and have no hint yet; see {@link #addHints}. */
    private final List<String> missedBy = new ArrayList<>(0);

    /** The replicas whose copies were deferred. */
    private List<String> deferrable = List.of();

    /** The write as the local storage created it; null until then. Nothing is sent before it is set. */
    private Minted minted;

    /** Whether a replica may have the write despite reporting a failure. If so, the write cannot fail definitely. */
    private boolean maybeApplied;

    /** Whether a replica refused the write because the key has a Paxos promise. Implies {@link #maybeApplied}. */
    private boolean keyReserved;

    /** The most recent failure of a replica, if any. Once it is set, no further copies are deferred. */
    private KvorumException lastFailure;

    WriteCoordination(
            WriteRequest request,
            Quorum quorum,
            QuorumSpec spec,
            ReplicationSettings settings,
            ReplicationPorts ports,
            Hints hints,
            WriteFanOut fanOut) {
        this.request = request;
        this.replicas = quorum.nodes();
        this.required = quorum.required();
        this.quorum = quorum;
        this.spec = spec;
        this.settings = settings;
        this.ports = ports;
        this.hints = hints;
        this.fanOut = fanOut;
        this.tally = new WriteTally(quorum);
    }

    Future<WriteAnswer> start() {
        request.waits().waitFor(Waits.Cause.DISK);
        Future<Minted> minting = ports.replicas().mint(request);
        Future<WriteAnswer> response = minting.compose(written -> awaitQuorum());
        fanOut.trackInFlight(response);
        // Sending comes last, because this write counts towards the load that decides which copies are deferred.
        minting.onSuccess(this::sendToReplicas);
        return response;
    }

    private Future<WriteAnswer> awaitQuorum() {
        return ports.withDeadline(decision.future(), request.deadlineNanos(), this::timeoutFailure);
    }

    /**
     * The write as it was sent, if a replica refused it because the key is reserved and a Paxos round may complete it;
     * otherwise empty. Paxos never completes a backdated write, which would then replace writes that it must lose to.
     */
    Optional<Sibling> leftToPaxos() {
        return keyReserved && !request.isBackdated()
                ? Optional.ofNullable(minted.record().versioned().last())
                : Optional.empty();
    }

    private void sendToReplicas(Minted written) {
        minted = written;
        deferrable = fanOut.chooseDeferrable(quorum);
        for (String node : replicas) {
            if (node.equals(settings.self())) {
                written.durable()
                        .onComplete(done -> guarded(() -> {
                            request.waits().waitFor(Waits.Cause.PEER);
                            if (done.succeeded()) {
                                onAck(node);
                            } else {
                                maybeApplied |= maySpreadWithLaterWrite();
                                onFailure(node, done.cause());
                            }
                        }));
            } else {
                send(node);
            }
        }
    }

    /**
     * Whether a later write of the key may carry this write to other replicas. The later write is minted on top of
     * state that is not on disk yet, and its record holds all siblings. Under last-write-wins, the record holds only
     * the later write.
     */
    private boolean maySpreadWithLaterWrite() {
        return settings.policy() == ConflictPolicy.SIBLINGS && replicas.size() > 1;
    }

    private void send(String node) {
        // The call gets the peer timeout, not the client's deadline: the replica needs the write even if the client is
        // gone.
        long callDeadlineNanos = ports.nanosIn(settings.peerTimeoutMillis());
        if (lastFailure == null && deferrable.contains(node)) {
            fanOut.defer(node, request.deadlineNanos(), () -> guarded(() -> store(node, callDeadlineNanos)));
        } else {
            fanOut.send(node, () -> store(node, callDeadlineNanos));
        }
    }

    private Future<Void> store(String node, long callDeadlineNanos) {
        return ports.replicas()
                .store(node, minted.record(), callDeadlineNanos)
                .onComplete(stored -> guarded(() -> onAck(node)), failure -> guarded(() -> onFailure(node, failure)));
    }

    private void onAck(String node) {
        tally.acked(node);
        decide();
    }

    /** Counts a replica's failure. If the local disk was full, this node gets a hint like any other replica. */
    private void onFailure(String node, Throwable failure) {
        if (ReplicaFailures.needsHint(failure)) {
            missedBy.add(node);
        }
        tally.failed(node);
        lastFailure = failure instanceof KvorumException known
                ? known
                : new KvorumException(FailureCode.OUTCOME_UNKNOWN, String.valueOf(failure));
        // A replica with a promise for the key may keep the record, although it does not acknowledge the write.
        keyReserved |= ReplicaFailures.isReserved(failure);
        maybeApplied |= keyReserved || lastFailure.code().outcome() == Outcome.UNKNOWN;
        decide();
        fanOut.flushDeferred(deferrable);
    }

    /**
     * Runs a step, and fails the request if the step throws. An exception from a callback might otherwise go unnoticed.
     */
    private void guarded(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            decision.tryFail(e);
        }
    }

    /** Adds the hints that are due, and completes the write if the tally has a verdict. */
    private void decide() {
        if (maybeApplied || !tally.ackedBy().isEmpty()) {
            addHints();
        }
        if (decision.future().isComplete()) {
            return;
        }
        Verdict verdict = tally.verdict();
        if (verdict == Verdict.REACHED) {
            decision.complete(currentResult());
        } else if (verdict == Verdict.IMPOSSIBLE) {
            decision.fail(quorumFailure("Too few replicas acknowledged the write"));
        }
    }

    /**
     * Adds hints for the replicas that missed the write. Call this only if the write may exist somewhere: a write that
     * every replica refused must never appear later.
     */
    private void addHints() {
        for (String node : missedBy) {
            hints.add(node, minted.record());
        }
        missedBy.clear();
    }

    boolean isMinted() {
        return minted != null;
    }

    /** The write as it was minted, with the acknowledgements so far. */
    WriteAnswer currentResult() {
        QuorumResult quorumResult = new QuorumResult(
                spec.n(),
                required,
                replicas.size(),
                tally.ackedBy(),
                QuorumSpec.isStrict(spec.n(), required, spec.r()));
        return new WriteAnswer(request.key(), minted.record().versioned(), minted.timestamp(), quorumResult);
    }

    private KvorumException timeoutFailure() {
        return quorumFailure("Timed out waiting for replicas to acknowledge the write");
    }

    /** The write's failure: definite if no replica can have the write, and otherwise with an unknown outcome. */
    private KvorumException quorumFailure(String reason) {
        List<String> acked = tally.ackedBy();
        boolean appliedNowhere = acked.isEmpty() && tally.pending().isEmpty() && !maybeApplied;
        if (appliedNowhere && replicas.size() == 1) {
            return lastFailure;
        }
        return new KvorumException(
                appliedNowhere ? FailureCode.WRITE_QUORUM_UNAVAILABLE : FailureCode.OUTCOME_UNKNOWN,
                reason + ": "
                        + (quorum.isJoint() ? quorum.shortfall(acked) : "needed " + required + ", got " + acked.size())
                        + describeNodes(". The write failed on ", tally.failedNodes())
                        + describeNodes(". No response yet from ", tally.pending())
                        + (lastFailure == null ? "" : ". Last error: " + lastFailure.getMessage()),
                Map.of("required", required, "acked", acked.size(), "ackedBy", acked));
    }

    private static String describeNodes(String lead, List<String> nodes) {
        return nodes.isEmpty() ? "" : lead + ListFormat.format(nodes);
    }
}
