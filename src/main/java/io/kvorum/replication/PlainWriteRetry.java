package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.quorum.Quorum;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.quorum.Verdict;
import io.kvorum.quorum.WriteTally;
import io.kvorum.request.RequestFields;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.text.ListFormat;
import io.kvorum.version.Attributes;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import io.kvorum.version.Window;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Objects;

/**
 * Prepares a <em>retry</em> of a plain write, that is, a later attempt of a write with an id, so that the retry
 * cannot resurrect a value that a Paxos round has removed.
 *
 * <p>The retry first chooses its timestamp. A majority of the replicas then durably records that it will promise no
 * ballot up to that timestamp. A replica that already has a promise refuses, and the retry runs as a Paxos round.
 * Otherwise no round has had a majority yet, and every later round wins over the retry. A read alone would not
 * suffice: a take could remove the first attempt's value just after the read, with an earlier timestamp.
 */
final class PlainWriteRetry {
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Hints hints;

    PlainWriteRetry(ReplicationSettings settings, ReplicationPorts ports, Hints hints) {
        this.settings = settings;
        this.ports = ports;
        this.hints = hints;
    }

    /**
     * Yields the request with a window that begins at the chosen timestamp.
     *
     * @return fails with KEY_RESERVED if the write needs a Paxos round. Any failure leaves this attempt unapplied
     */
    Future<WriteRequest> prepare(WriteRequest request, Layout asOf) {
        return ports.replicas()
                .lookup(request.key(), Long.MAX_VALUE, false, request.deadlineNanos())
                .compose(lookup -> {
                    Versioned local = lookup.record() == null
                            ? Versioned.empty()
                            : lookup.record().versioned();
                    if (local.isReserved()) {
                        throw new KvorumException(
                                FailureCode.KEY_RESERVED,
                                "Writes to this key require consensus (Paxos), usually because the key has been used"
                                        + " in a conditional write");
                    }
                    Window rest = restOfWindow(request, local);
                    return storeBarrier(request, rest.from(), asOf.quorum(request.key(), QuorumSpec::majority))
                            .map(request.withOptions(request.options().with(RequestFields.WINDOW, rest)));
                });
    }

    /** Chooses a timestamp above all that this replica and the client have seen, and starts the window there. */
    private Window restOfWindow(WriteRequest request, Versioned local) {
        Window window = request.attempt().window();
        long nowMillis = ports.clock().fastestMillis();
        HybridTimestamp seen = request.context() == null
                ? local.latest()
                : local.latest().max(request.context().timestamp());
        HybridTimestamp chosen =
                seen.max(window.from()).max(HybridTimestamp.ofMillis(nowMillis)).next();
        // The rest of the window must still be a valid window, in case the write is forwarded.
        window.requireOpenAt(HybridTimestamp.of(chosen.millis() + 1, 1));
        if (chosen.millis() - nowMillis > settings.retention().maxSkewMillis()) {
            throw new KvorumException(
                    FailureCode.CLOCK_SKEW,
                    "The write's timestamp would be "
                            + (chosen.millis() - nowMillis)
                            + " ms ahead of this node's clock. Synchronize the clocks on all nodes (check NTP)");
        }
        return new Window(chosen, window.to());
    }

    /**
     * Has a majority durably record that it will promise no ballot up to the timestamp. A replica that misses this
     * barrier gets a hint, because a retry that fails sends no write that would make the replicas alike again.
     */
    private Future<Void> storeBarrier(WriteRequest request, HybridTimestamp timestamp, Quorum majority) {
        Record barrier = Record.of(request.key(), Versioned.barringRoundsUpTo(timestamp));
        WriteTally tally = new WriteTally(majority);
        Promise<Void> barrierStored = Promise.promise();
        Future<Void> storedInTime =
                ports.withDeadline(barrierStored.future(), request.deadlineNanos(), () -> noMajority(tally));
        for (String node : majority.nodes()) {
            ports.replicas()
                    .store(node, barrier, ports.nanosIn(settings.peerTimeoutMillis()))
                    .onComplete(stored -> {
                        if (stored.succeeded()) {
                            tally.acked(node);
                        } else {
                            tally.failed(node);
                            if (ReplicaFailures.needsHint(stored.cause())) {
                                hints.add(node, barrier);
                            }
                        }
                        if (ReplicaFailures.isReserved(stored.cause())) {
                            barrierStored.tryFail(stored.cause());
                        } else if (tally.verdict() == Verdict.REACHED) {
                            barrierStored.tryComplete();
                        } else if (tally.verdict() == Verdict.IMPOSSIBLE) {
                            barrierStored.tryFail(noMajority(tally));
                        }
                    });
        }
        return storedInTime;
    }

    private static KvorumException noMajority(WriteTally tally) {
        return new KvorumException(
                FailureCode.WRITE_QUORUM_UNAVAILABLE,
                "A retried write requires a majority of the key's replicas (" + String.join(", ", tally.replicas())
                        + "), but "
                        + (tally.ackedBy().isEmpty() ? "none" : "only " + ListFormat.format(tally.ackedBy()))
                        + " responded");
    }

    /**
     * Whether the store returned a later write instead of the prepared retry. That later write then goes to the
     * replicas in its place.
     */
    static boolean isReplacedBy(WriteRequest request, Sibling stored) {
        Window timestamps = request.timestampWindow();
        return timestamps.isExact()
                && !request.isRewrite()
                && !(stored.timestamp().equals(timestamps.from()) && Objects.equals(stored.value(), request.value()));
    }

    /**
     * The response for the client. A retry that a later write replaced is reported as written and immediately
     * overwritten.
     */
    WriteAnswer toResponse(WriteRequest request, WriteAnswer acknowledged) {
        if (acknowledged.versioned().isReserved()
                || !isReplacedBy(request, acknowledged.versioned().last())) {
            return acknowledged;
        }
        long nowMillis = ports.clock().wallMillis();
        HybridTimestamp timestamp = request.timestampWindow().from();
        Attributes withExpiry = request.expiry() == null
                ? request.attributes()
                : request.expiry().beside(request.attributes(), nowMillis);
        return WriteAnswer.superseded(
                        request.key(), request.value(), withExpiry, timestamp, acknowledged.quorumResult())
                .shownAt(nowMillis);
    }
}
