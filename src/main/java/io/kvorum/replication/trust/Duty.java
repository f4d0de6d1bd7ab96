package io.kvorum.replication.trust;

import static io.kvorum.replication.trust.Duty.Extent.ALL;
import static io.kvorum.replication.trust.Duty.Extent.NONE;
import static io.kvorum.replication.trust.Duty.Extent.VOUCHED;

/**
 * The table of what a node may do with its files in each state of {@link FileTrust}. The columns are: awaiting members,
 * checking as a precaution, checking old files, and confirmed. A duty may have further conditions, such as that the
 * key's range has been received.
 */
public enum Duty {
    /** Serving reads, and voting in a key's Paxos rounds, since a vote reports the key's record. */
    READ(VOUCHED, VOUCHED, NONE, ALL),
    /** Writing a key that has siblings, which the new record would carry to other nodes. Other writes need no trust. */
    WRITE_SIBLINGS(VOUCHED, VOUCHED, NONE, ALL),
    /** Voting in elections of voters and layouts. */
    ELECT(NONE, NONE, NONE, ALL),
    /** Giving records to other nodes in a range transfer or a cleanup. */
    HAND_OVER(NONE, NONE, NONE, ALL),
    /** Telling a node on old files that this node lacks a value. */
    WITNESS(NONE, NONE, NONE, ALL),
    /** Starting a purge of tombstones or reserved keys. */
    PURGE(NONE, NONE, NONE, ALL);

    /** The keys for which a duty is allowed. */
    public enum Extent {
        NONE,
        /** The keys that a fellow replica has vouched for ({@link Vouchers}). */
        VOUCHED,
        ALL
    }

    private final Extent awaitingMembers;
    private final Extent checkingAsPrecaution;
    private final Extent checkingOldFiles;
    private final Extent confirmed;

    Duty(Extent awaitingMembers, Extent checkingAsPrecaution, Extent checkingOldFiles, Extent confirmed) {
        this.awaitingMembers = awaitingMembers;
        this.checkingAsPrecaution = checkingAsPrecaution;
        this.checkingOldFiles = checkingOldFiles;
        this.confirmed = confirmed;
    }

    public Extent extentIn(FileTrust state) {
        if (state instanceof FileTrust.Confirmed) {
            return confirmed;
        }
        if (state instanceof FileTrust.AwaitingMembers) {
            return awaitingMembers;
        }
        return state instanceof FileTrust.CheckingAsPrecaution ? checkingAsPrecaution : checkingOldFiles;
    }
}
