package io.kvorum.replication.paxos;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.paxos.ReceiptBatch.Round;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Receipt;
import io.kvorum.version.Receipts;
import io.kvorum.version.Sibling;
import java.util.HashMap;
import java.util.Map;

/** Where later rounds find the receipt of one write: {@linkplain StoredReceipts in the record}, or in the proposer's memory. */
interface ReceiptStore {
    /** Whether the caller has sent no other attempt, so that a refusal needs no receipt. */
    default boolean isFirst() {
        return true;
    }

    /** The timestamp that ballots must exceed. A record that has lost its receipts then shows by its age which writes it may have had. */
    default HybridTimestamp notBefore() {
        return HybridTimestamp.ZERO;
    }

    /** Until when a plain copy from an earlier attempt could still arrive. */
    default long plainUntilMillis() {
        return 0;
    }

    /** Whether the write has a receipt among those of a key. */
    default boolean isIn(Receipts receipts) {
        return false;
    }

    /** Drops the receipts of the calls that the write's client reports as done. */
    default void dropEnded(Round round) {}

    /** The receipt of an earlier round or attempt whose state this round has found, or null. */
    Receipt find(Round round);

    /** The failure of a write without a receipt, if it may have had one; otherwise null. */
    KvorumException failureIfLost(Round round, boolean mayHaveStood);

    /** Adds the receipt to those that the round writes. */
    default void keep(Round round, Receipt receipt) {}

    /** Takes the round's receipt and last write. Returns whether later rounds must watch for the dot of that write. */
    boolean endRound(Round round, Sibling last, Receipt receipt);

    /** A write without an id is a first attempt that nobody repeats, so only its own proposer needs its receipts. */
    final class Remembered implements ReceiptStore {
        /** By the dot of the last write of the state that their round proposed. */
        private final Map<Dot, Receipt> receipts = new HashMap<>();

        @Override
        public Receipt find(Round round) {
            Sibling found = round.found().last();
            return found == null ? null : receipts.get(found.dot());
        }

        @Override
        public KvorumException failureIfLost(Round round, boolean mayHaveStood) {
            return mayHaveStood
                    ? new KvorumException(
                            FailureCode.OUTCOME_UNKNOWN,
                            "This write overlapped with another write to the same key, and may or may not have been"
                                    + " applied. Read the key with r=linearizable before you retry")
                    : null;
        }

        /** A round that wrote nothing new, as for a peek, must not claim the dot of another write. */
        @Override
        public boolean endRound(Round round, Sibling last, Receipt receipt) {
            Sibling found = round.found().last();
            if (last.dot().equals(found == null ? Dot.NONE : found.dot())) {
                return false;
            }
            receipts.put(last.dot(), receipt);
            return true;
        }
    }
}
