package io.kvorum.replication.paxos;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.paxos.ReceiptBatch.Round;
import io.kvorum.request.Attempt;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.Expiry;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Receipt;
import io.kvorum.version.Receipts;
import io.kvorum.version.Sibling;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The receipts of a write with an id. They are in the key's record, where every attempt finds them. */
final class StoredReceipts implements ReceiptStore {
    private final PendingWrite write;
    private final Attempt attempt;
    private final HybridTimestamp birth;
    private final long client;

    /** The receipts that this proposer's rounds have made, with the values that the record leaves out. */
    private final List<Receipt> made = new ArrayList<>(1);

    /** @param clientHashes those of the batch's earlier writes, most of which have the same client */
    StoredReceipts(PendingWrite write, Map<String, Long> clientHashes) {
        this.write = write;
        this.attempt = write.request().attempt();
        this.birth = attempt.id().birth();
        this.client = clientHashes.computeIfAbsent(
                attempt.id().client(), name -> attempt.id().clientHash());
    }

    @Override
    public boolean isFirst() {
        return attempt.first();
    }

    @Override
    public HybridTimestamp notBefore() {
        return attempt.notBefore();
    }

    @Override
    public long plainUntilMillis() {
        if (!attempt.isPlainRetry() || !write.request().kind().hasValue()) {
            return 0;
        }
        Expiry expiry = Objects.requireNonNullElse(write.request().expiry(), Expiry.NEVER);
        return expiry.millis() + (expiry.fromWrite() ? attempt.notBefore().millis() : 0);
    }

    @Override
    public boolean isIn(Receipts receipts) {
        return receipts.get(client, birth) != null;
    }

    @Override
    public void dropEnded(Round round) {
        if (attempt.done() != null) {
            round.receipts().acknowledge(client, attempt.done());
        }
    }

    @Override
    public Receipt find(Round round) {
        Receipt known = round.receipts().get(client, birth);
        for (Receipt own : made) {
            if (known != null && own.timestamp().equals(known.timestamp()) && Objects.equals(own.dot(), known.dot())) {
                return own;
            }
        }
        return known;
    }

    @Override
    public void keep(Round round, Receipt receipt) {
        made.add(receipt);
        WriteRequest request = write.request();
        // This node itself may repeat an add at the key's home, which then needs the sum.
        boolean mayBeRepeated = write.isRepeatable() || request.forwarded() || request.isArithmetic();
        round.receipts().put(client, birth, ReceiptAnswers.stored(request, receipt, mayBeRepeated));
    }

    @Override
    public boolean endRound(Round round, Sibling last, Receipt receipt) {
        return receipt.applied();
    }

    @Override
    public KvorumException failureIfLost(Round round, boolean mayHaveStood) {
        // A plain write since the birth may be an attempt of this write if it has a window, or a later call of its
        // client if it names "done". A bare id has neither, and usually comes from a clock that is too coarse to tell.
        boolean heedsPlainWrites = attempt.window() != null || attempt.done() != null;
        long ageMillis = round.nowMillis() - birth.millis();
        boolean hasExpired = ageMillis > round.keepMillis();
        if (!hasExpired
                && !round.receipts().mayHaveForgotten(client, birth)
                && !(heedsPlainWrites && round.receipts().hadPlainWriteSince(birth))) {
            return null;
        }
        String expired = "The write id has expired (it was generated " + ageMillis + " ms ago, and the limit is "
                + round.keepMillis() + " ms). Check the client's clock. ";
        if (attempt.first() && write.sent() == null && !mayHaveStood) {
            String outcome = hasExpired
                    ? expired + "The write was not applied"
                    : "The write was not applied because " + whyTooOld(round);
            return new KvorumException(FailureCode.ID_TOO_OLD, outcome + "; retry with a new id");
        }
        String doubt = hasExpired
                ? expired + "The write may or may not have been applied"
                : "Cannot tell whether an earlier attempt at this write succeeded, because " + whyTooOld(round);
        return new KvorumException(
                FailureCode.OUTCOME_UNKNOWN,
                doubt + ". Read the key with r=linearizable to find out",
                Map.of(Attempt.REPEATABLE, false));
    }

    private String whyTooOld(Round round) {
        if (round.floorMillis() > round.nowMillis()) {
            return "the promise floor lies in the future (see \"kvorum cluster status\")";
        }
        HybridTimestamp newestId = HybridTimestamp.ofMillis(round.nowMillis() + Attempt.MAX_AHEAD_MILLIS);
        return round.receipts().mayHaveForgotten(client, newestId)
                        || round.receipts().hadPlainWriteSince(newestId)
                ? "the key's last write lies in the future: a node's clock is or was ahead"
                : "the key was modified concurrently";
    }
}
