package io.kvorum.replication.paxos;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.paxos.Acceptor;
import io.kvorum.replication.paxos.ReceiptBatch.Round;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.Dot;
import io.kvorum.version.Receipt;
import io.kvorum.version.Sibling;
import java.util.ArrayList;
import java.util.List;

/**
 * One write of a {@link ReceiptBatch}. Each round judges it anew:
 *
 * <ol>
 *   <li>A write with a receipt is answered from that.
 *   <li>A write whose own plain copy is the key's last write has succeeded.
 *   <li>A write whose receipt may be lost changes nothing, and neither does one that a caller without ids has abandoned.
 *   <li>Any other write is applied or refused, and gets a receipt.
 * </ol>
 */
final class BatchEntry {
    final PendingWrite write;
    final ReceiptStore store;
    private final WriteRequest request;
    private final RateLimitEffects limits;

    /** The states that would decide this write if they were chosen. */
    private final List<Proposal> proposed = new ArrayList<>(1);

    /** The receipt from the latest round; null if that round gave a {@link #failure} instead, or there was no round. */
    private Receipt receipt;

    private KvorumException failure;

    /** Whether some replica may hold this write. */
    private boolean mayBeWritten;

    /**
     * @param last the last write of a proposed state
     * @param replaced the dot of the last write before it; null if that is unknown, or is still the last
     */
    private record Proposal(Sibling last, Dot replaced) {
        /** No round after a chosen one can find the write that it has replaced. */
        boolean hasLostTo(Sibling found) {
            return found != null && found.dot().equals(replaced) && !replaced.equals(Dot.NONE);
        }
    }

    BatchEntry(PendingWrite write, ReceiptStore store, RateLimitEffects limits) {
        this.write = write;
        this.store = store;
        this.request = write.request();
        this.limits = limits;
        if (write.sent() != null) {
            mayBeWritten = true;
            proposed.add(new Proposal(write.sent(), null));
        }
    }

    boolean mayBeWritten() {
        return mayBeWritten;
    }

    boolean isApplied() {
        return receipt != null && receipt.applied();
    }

    /** A repeat needs a receipt even for a refusal, or a delayed attempt could still succeed. Only a round settles a failed round. */
    boolean needsRound(Sibling value, long nowMillis) {
        return receipt != null || !proposed.isEmpty() || !store.isFirst() || limits.writes(request, value, nowMillis);
    }

    /** Applies, refuses or replays the write, and returns the key's last write afterwards. */
    Sibling judge(Round round, Sibling last, Dot dot) {
        Sibling sent = write.sent();
        store.dropEnded(round);
        Receipt known = store.find(round);
        receipt = null;
        failure = null;
        if (known != null && known.checksum() != ReceiptAnswers.checksum(request)) {
            failure = new KvorumException(
                    FailureCode.ID_REUSED,
                    "This write id was already used for a different write to this key, so nothing was written."
                            + " Use a new id for each write");
        } else if (known != null) {
            receipt = known;
        } else if (sent != null && last != null && last.dot().equals(sent.dot())) {
            receipt = ReceiptAnswers.applied(request, sent, round.ballot());
            store.keep(round, receipt);
        } else {
            failure = store.failureIfLost(round, mayHaveStood(round));
            return failure != null ? last : decide(round, last, dot);
        }
        return last;
    }

    /**
     * Whether an earlier round may have been chosen. A later write can replace its receipt, but only a purge removes its dot from the
     * context of a majority. If it was not chosen, it never will be once the present round is.
     */
    private boolean mayHaveStood(Round round) {
        return proposed.stream()
                .filter(proposal -> !proposal.hasLostTo(round.found().last()))
                .map(Proposal::last)
                .anyMatch(last -> round.found().context().covers(last.dot())
                        || Acceptor.isBelowFloor(last.timestamp(), round.floorMillis()));
    }

    private Sibling decide(Round round, Sibling last, Dot dot) {
        if (mayBeWritten && !write.isRepeatable() && request.abandonment().isAbandoned()) {
            // The caller may have written the key again since, and a new ballot would put this write after that one.
            failure = new KvorumException(
                    FailureCode.OUTCOME_UNKNOWN, "The write was interrupted, and may or may not have been applied");
            return last;
        }
        Sibling value = last == null || last.isOver(round.nowMillis()) ? null : Effects.valueOf(last);
        Sibling written = null;
        if (request.isRateLimit()) {
            RateLimitEffects.Effect effect = limits.apply(request, value, dot, round.ballot(), round.nowMillis());
            receipt = effect.receipt();
            written = effect.written();
        } else if (Effects.applies(request, value)) {
            written = write.sent() != null
                    ? write.sent()
                    : Effects.written(request, value, dot, round.ballot(), round.nowMillis());
            receipt = ReceiptAnswers.applied(request, request.isTake() ? value : written, round.ballot());
        } else {
            receipt = ReceiptAnswers.refused(request, value, round.ballot());
        }
        if (isApplied() || !store.isFirst()) {
            store.keep(round, receipt);
        }
        return written != null ? written : last;
    }

    /** Without a receipt, a later round would judge a refused write again, and so put it after the writes that followed it. */
    void keepOvertakenRefusal(Round round) {
        if (receipt != null && store.isFirst()) {
            store.keep(round, receipt);
        }
    }

    /** Notes the last write of the state that the round proposes. */
    void noteProposal(Round round, Sibling last) {
        if (receipt != null && store.endRound(round, last, receipt)) {
            Sibling found = round.found().last();
            proposed.add(new Proposal(last, found == null || found.dot().equals(last.dot()) ? null : found.dot()));
            mayBeWritten |= isApplied();
        }
    }

    /** The response, once this state is chosen. Throws the failure of a write that was not applied. */
    WriteAnswer answer(ReadAnswer chosen, long nowMillis) {
        if (failure != null) {
            throw failure;
        }
        if (receipt == null && !request.isRateLimit()) {
            throw Effects.refusal(request, chosen, nowMillis);
        }
        return ReceiptAnswers.answer(
                request, receipt != null ? receipt : limits.unchanged(request, chosen), chosen, nowMillis);
    }
}
