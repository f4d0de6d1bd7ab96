package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.quorum.Quorum;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.quorum.Verdict;
import io.kvorum.quorum.WriteTally;
import io.kvorum.request.QuorumResult;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.text.ListFormat;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Map;

/**
 * Completes a write whose key changed replicas or quorums while the write was in flight. W of the current replicas must
 * have the write before it is acknowledged, because a new replica may have pulled the key's range just before the write
 * reached the old replicas.
 */
final class MovedReplicas {
    private final WriteRequest request;

    /** The write's result under the earlier layout. */
    private final WriteAnswer earlierResult;

    private final Record record;
    private final QuorumSpec spec;
    private final Quorum quorum;
    private final WriteTally tally;
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Hints hints;
    private final Promise<WriteAnswer> decision = Promise.promise();

    /** Whether a replica refused the record because the key has a Paxos promise. */
    private boolean keyReserved;

    /**
     * Creates the follow-up without sending anything.
     *
     * @param earlierResult the write's result under the earlier layout
     * @param layout the current layout
     */
    MovedReplicas(
            WriteRequest request,
            WriteAnswer earlierResult,
            Layout layout,
            ReplicationSettings settings,
            ReplicationPorts ports,
            Hints hints) {
        this.request = request;
        this.earlierResult = earlierResult;
        this.record = Record.of(earlierResult.key(), earlierResult.versioned());
        this.spec = layout.spec();
        this.quorum = layout.quorum(earlierResult.key(), Layout.required(request.w(), QuorumSpec::w));
        this.tally = new WriteTally(quorum);
        this.settings = settings;
        this.ports = ports;
        this.hints = hints;
    }

    /**
     * Sends the record to the current replicas that have not acknowledged it.
     *
     * @param acked the nodes whose earlier acknowledgements still count
     */
    Future<WriteAnswer> start(List<String> acked) {
        tally.replicas().stream().filter(acked::contains).forEach(tally::acked);
        Future<WriteAnswer> response =
                ports.withDeadline(decision.future(), request.deadlineNanos(), this::unknownOutcome);
        long callDeadlineNanos = ports.nanosIn(settings.peerTimeoutMillis());
        decide();
        for (String node : tally.pending()) {
            ports.replicas()
                    .store(node, record, callDeadlineNanos)
                    .onComplete(stored -> onAck(node), failure -> onFailure(node, failure));
        }
        return response;
    }

    /** Whether a Paxos round may complete the write; see {@link WriteCoordination#leftToPaxos}. */
    boolean isLeftToPaxos() {
        return keyReserved && !request.isBackdated();
    }

    private void onAck(String node) {
        tally.acked(node);
        decide();
    }

    private void onFailure(String node, Throwable failure) {
        tally.failed(node);
        keyReserved |= ReplicaFailures.isReserved(failure);
        if (ReplicaFailures.needsHint(failure)) {
            hints.add(node, record);
        }
        decide();
    }

    private void decide() {
        if (tally.verdict() == Verdict.REACHED) {
            boolean strict = QuorumSpec.isStrict(spec.n(), quorum.required(), spec.r());
            decision.tryComplete(new WriteAnswer(
                    earlierResult.key(),
                    earlierResult.versioned(),
                    earlierResult.timestamp(),
                    new QuorumResult(
                            spec.n(), quorum.required(), tally.replicas().size(), tally.ackedBy(), strict)));
        } else if (tally.verdict() == Verdict.IMPOSSIBLE) {
            decision.tryFail(unknownOutcome());
        }
    }

    private KvorumException unknownOutcome() {
        return new KvorumException(
                FailureCode.OUTCOME_UNKNOWN,
                "The key's replicas changed while the write was in progress, so the write may or may not take effect."
                        + " It needed acknowledgements from " + quorum + ", but got "
                        + (tally.ackedBy().isEmpty() ? "none" : "them only from " + ListFormat.format(tally.ackedBy())),
                Map.of("required", tally.required(), "acked", tally.ackedBy().size(), "ackedBy", tally.ackedBy()));
    }
}
