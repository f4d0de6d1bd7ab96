package io.kvorum.replication.trust;

import io.kvorum.failure.Invariant;

/**
 * How far this node trusts its files. {@link Duty} says what it may do in each state. Whether it has received all its
 * key ranges is a separate question: a node on an empty disk is confirmed as soon as it knows of its loss.
 *
 * <p>A node waits for up to two things, which may end in either order: the word of enough members, and a check of its
 * files for purged values. Immutable; callable from any thread.
 */
public sealed interface FileTrust {
    /**
     * Too few members have said what they remember of this node.
     *
     * @param listIsLater whether the member list on disk may be later than the files. The next start could then not tell
     *     which members may vouch
     */
    record AwaitingMembers(boolean listIsLater) implements FileTrust {
        @Override
        public boolean awaitsMembers() {
            return true;
        }

        @Override
        public FileTrust heardEnough() {
            return new Confirmed();
        }
    }

    /**
     * Nothing shows that the files are old, but the nodes that have responded cannot vouch for them. They have joined
     * later or lost their data, or the replicas have changed. The check ends early if enough others vouch.
     */
    record CheckingAsPrecaution(boolean awaitsMembers) implements FileTrust {
        @Override
        public FileTrust heardEnough() {
            return new CheckingAsPrecaution(false);
        }
    }

    /** The files are old, or an earlier start has marked them for a check. No member's word can end this check. */
    record CheckingOldFiles(boolean awaitsMembers) implements FileTrust {
        @Override
        public FileTrust heardEnough() {
            return new CheckingOldFiles(false);
        }
    }

    /** The members may have purged without this node. Its files are its latest, so the check can take shortcuts. */
    record CheckingAfterExclusion(boolean awaitsMembers) implements FileTrust {

        @Override
        public FileTrust heardEnough() {
            return new CheckingAfterExclusion(false);
        }
    }

    /** The files need no check, and this node knows whether it still holds what it once acknowledged. */
    record Confirmed() implements FileTrust {
        @Override
        public boolean awaitsMembers() {
            return false;
        }

        @Override
        public FileTrust heardEnough() {
            return this;
        }
    }

    /** The first state, given what {@link #needsCheckAfterRestart} said when the incarnations were last saved. */
    static FileTrust atStart(boolean needsCheck) {
        return needsCheck ? new CheckingOldFiles(true) : new AwaitingMembers(false);
    }

    /** The state once this node knows whether it has lost data. */
    FileTrust heardEnough();

    /** The state in which this node may save a member list with other replicas, although too few members have vouched. */
    default FileTrust withLaterList() {
        Invariant.check(this instanceof AwaitingMembers, "a node that awaits members", this);
        return new AwaitingMembers(true);
    }

    /** The state once the nodes that have responded turn out to be unable to vouch. */
    default FileTrust doubted() {
        Invariant.check(this instanceof AwaitingMembers, "a node that awaits members", this);
        return new CheckingAsPrecaution(true);
    }

    /** The state once a member remembers more than the files do, or this node rejoins with them. Legal in every state. */
    default FileTrust foundOld() {
        return new CheckingOldFiles(awaitsMembers());
    }

    /** The state once this node knows that it is excluded. Any other doubt about the files calls for the full check. */
    default FileTrust excluded() {
        return needsCheckAfterRestart() ? foundOld() : new CheckingAfterExclusion(awaitsMembers());
    }

    /** The state once the check has ended. */
    default FileTrust checked() {
        Invariant.check(isChecking(), "a running check of the files", this);
        return awaitsMembers() ? new AwaitingMembers(false) : new Confirmed();
    }

    /** Whether this node has yet to learn from the members if it has lost data. */
    boolean awaitsMembers();

    /** Whether another voucher could still change the state. */
    default boolean awaitsVouchers() {
        return awaitsMembers() || this instanceof CheckingAsPrecaution;
    }

    default boolean isChecking() {
        return this instanceof CheckingAsPrecaution
                || this instanceof CheckingOldFiles
                || this instanceof CheckingAfterExclusion;
    }

    /** Whether a check runs that an exclusion alone does not explain. */
    default boolean isCheckingInFull() {
        return isChecking() && !(this instanceof CheckingAfterExclusion);
    }

    default boolean isConfirmed() {
        return this instanceof Confirmed;
    }

    /** Whether the disk must mark the files for a check, in case this node stops in this state. */
    default boolean needsCheckAfterRestart() {
        return isCheckingInFull() || (this instanceof AwaitingMembers awaiting && awaiting.listIsLater());
    }
}
