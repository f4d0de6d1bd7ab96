package io.kvorum.paxos;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import java.util.Optional;

/** An acceptor's response to a {@link PaxosMessage}. */
public sealed interface Vote {
    /** A response that counts towards the majority. */
    sealed interface Granted extends Vote {
        /** The acceptor's wall clock. A value has expired as soon as one clock of the majority says so. */
        long clockMillis();

        /** The acceptor's record from before the message. Empty if it has none, and in {@link Accepted}. */
        default Optional<Record> held() {
            return Optional.empty();
        }
    }

    /**
     * The response to a {@link PaxosMessage.Read}.
     *
     * @param hasRestartPromise whether the acceptor's restart promise is later than the record, which may therefore
     *     lack a promise that was lost in a crash or a transfer
     * @param refusesValues whether the acceptor's disk has no room for new values, or its data directory is gone
     */
    record State(Optional<Record> held, long clockMillis, boolean hasRestartPromise, boolean refusesValues)
            implements Granted {
        public State(Optional<Record> held, long clockMillis) {
            this(held, clockMillis, false, false);
        }
    }

    /**
     * The promise that responds to a {@link PaxosMessage.Prepare}.
     *
     * @param floorMillis the acceptor's promise floor, up to which the key may have been purged; 0 without one
     */
    record Promised(Optional<Record> held, long clockMillis, long floorMillis) implements Granted {}

    /** The acceptor has stored a {@link PaxosMessage.Proposal}. */
    record Accepted(long clockMillis) implements Granted {}

    /** The acceptor has seen a ballot or a write that the proposer's next ballot must exceed. */
    record Rejected(HybridTimestamp highestSeen) implements Vote {}

    /** The acceptor could not vote, or its response was lost. */
    record Failed(KvorumException cause) implements Vote {
        /** A failure without a code leaves open whether the message took effect. */
        public static Failed of(Throwable failure) {
            return new Failed(
                    failure instanceof KvorumException known
                            ? known
                            : new KvorumException(FailureCode.OUTCOME_UNKNOWN, String.valueOf(failure)));
        }
    }
}
