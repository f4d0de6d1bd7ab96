package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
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
final class PlainRepeat {
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;

    PlainRepeat(ReplicationSettings settings, ReplicationPorts ports) {
        this.settings = settings;
        this.ports = ports;
    }

    /**
     * Yields the request with a window that begins at the chosen timestamp.
     *
     * @return fails with KEY_RESERVED if the write needs a Paxos round. Any failure leaves this attempt unapplied
     */
    Future<WriteRequest> prepare(WriteRequest request, Layout asOf) {
        return ports.replicas()
                .look(request.key(), Long.MAX_VALUE, false, request.deadlineNanos())
                .compose(look -> {
                    Versioned own = look.record() == null
                            ? Versioned.empty()
                            : look.record().versioned();
                    if (own.isReserved()) {
                        throw new KvorumException(
                                FailureCode.KEY_RESERVED,
                                "Writes to this key require consensus (Paxos), usually because the key has been used"
                                        + " in a conditional write");
                    }
                    Window rest = restOfWindow(request, own);
                    return barRounds(request, rest.from(), asOf.quorum(request.key(), QuorumSpec::majority))
                            .map(request.withOptions(request.options().with(RequestFields.WINDOW, rest)));
                });
    }

    /** Chooses a timestamp above all that this replica and the client have seen, and starts the window there. */
    private Window restOfWindow(WriteRequest request, Versioned own) {
        Window window = request.attempt().window();
        long nowMillis = ports.clock().fastestMillis();
        HybridTimestamp seen = request.context() == null
                ? own.latest()
                : own.latest().max(request.context().timestamp());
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

    /** Has a majority durably record that it will promise no ballot up to the timestamp. */
    private Future<Void> barRounds(WriteRequest request, HybridTimestamp timestamp, Quorum majority) {
        Record barrier = Record.of(request.key(), Versioned.barringRoundsUpTo(timestamp));
        WriteTally tally = new WriteTally(majority);
        Promise<Void> barred = Promise.promise();
        Scheduler.Cancellable deadline = ports.scheduler()
                .after(ports.millisUntil(request.deadlineNanos()), () -> barred.tryFail(noMajority(tally)));
        for (String node : majority.nodes()) {
            ports.replicas()
                    .store(node, barrier, ports.nanosIn(settings.peerTimeoutMillis()))
                    .onComplete(stored -> {
                        if (stored.succeeded()) {
                            tally.acked(node);
                        } else {
                            tally.failed(node);
                        }
                        if (ReplicaFailures.isReserved(stored.cause())) {
                            barred.tryFail(stored.cause());
                        } else if (tally.verdict() == Verdict.MET) {
                            barred.tryComplete();
                        } else if (tally.verdict() == Verdict.IMPOSSIBLE) {
                            barred.tryFail(noMajority(tally));
                        }
                    });
        }
        return barred.future().andThen(ended -> deadline.cancel());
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
        Window timestamps = request.timestamps();
        return timestamps.isExact()
                && !request.isRewrite()
                && !(stored.timestamp().equals(timestamps.from()) && Objects.equals(stored.value(), request.value()));
    }

    /**
     * The response for the client. A retry that a later write replaced is reported as written and immediately
     * overwritten.
     */
    WriteAnswer answer(WriteRequest request, WriteAnswer met) {
        if (met.versioned().isReserved()
                || !isReplacedBy(request, met.versioned().last())) {
            return met;
        }
        long nowMillis = ports.clock().wallMillis();
        HybridTimestamp timestamp = request.timestamps().from();
        Attributes beside = request.expiry() == null
                ? request.attributes()
                : request.expiry().beside(request.attributes(), nowMillis);
        return WriteAnswer.replacedAtOnce(request.key(), request.value(), beside, timestamp, met.quorumResult())
                .shownAt(nowMillis);
    }
}
