package io.kvorum.quorum;

import io.kvorum.version.Base;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;

/**
 * What the coordinator of a round asks of a replica: to look, to reserve the key, to write, or to do both of these.
 *
 * @param list the voter list that the round goes by
 * @param promise what the replica is to promise; null unless the step reserves
 * @param record what the replica is to hold; null unless the step writes
 * @param base what the write was made from, if the step also reserves; else null. A look ignores it
 * @param borrowsTurn whether the key's rounds queue at this replica, which is to let them wait for the sender's round
 */
public record Step(String list, String key, HybridTimestamp promise, Record record, Base base, boolean borrowsTurn) {
    /** Asks what the replica holds, and changes nothing. */
    public static Step read(String list, String key) {
        return new Step(list, key, null, null, null, false);
    }

    /** Asks the replica to take nothing older than the round, and what it holds. */
    public static Step prepare(String list, String key, HybridTimestamp round) {
        return new Step(list, key, round, null, null, false);
    }

    /** Asks the replica to hold what the round has decided. */
    public static Step accept(String list, Record record) {
        return new Step(list, record.key(), null, record, null, false);
    }

    /** Asks the replica to promise the record's round and to hold the record, provided that it has this base. */
    public static Step combined(String list, Record record, Base base) {
        return new Step(list, record.key(), null, record, base, false);
    }

    /** A look that only those builds can read which know {@link #combined} steps. */
    public static Step probe(String list, String key) {
        return new Step(list, key, null, null, Base.NONE, false);
    }

    /** The same for the replica at which the key's rounds queue. */
    public Step borrowingTurn() {
        return new Step(list, key, promise, record, base, true);
    }

    public boolean isCombined() {
        return record != null && base != null;
    }

    public boolean isRead() {
        return promise == null && record == null;
    }
}
