package io.kvorum.replication.paxos;

/** Tells {@link PaxosWrites} that a write has left its batch to go to the key's home. No client ever gets it. */
final class PreemptedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Whether a replica may hold the write from a round of this node, so that the home gets a retry. */
    private final boolean mayBeWritten;

    PreemptedException(boolean mayBeWritten) {
        super("Another node runs rounds for the key", null, false, false);
        this.mayBeWritten = mayBeWritten;
    }

    boolean mayBeWritten() {
        return mayBeWritten;
    }
}
