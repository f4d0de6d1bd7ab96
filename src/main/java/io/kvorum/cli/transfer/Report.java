package io.kvorum.cli.transfer;

/** What a person hears while keys move. */
public interface Report {
    Report IGNORED = new Report() {
        @Override
        public void refused(long line, String reason) {}

        @Override
        public void waiting(String reason) {}

        @Override
        public void moved(long keys) {}
    };

    /**
     * A part of a file was not taken.
     *
     * @param reason goes on after "line 7: "
     */
    void refused(long line, String reason);

    /**
     * The cluster has not been able to help for a while, and is asked again.
     *
     * @param reason what a node said, or why none did
     */
    void waiting(String reason);

    /** So many keys have arrived by now. */
    void moved(long keys);
}
