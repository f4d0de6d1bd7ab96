package io.kvorum.cli.bulk;

/** Receives the progress and problems of a bulk run, to show them to the user. */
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
     * Reports a rejected entry.
     *
     * @param reason a clause that follows "line 7: "
     */
    void refused(long line, String reason);

    /**
     * Reports that the cluster has been unavailable for a while, and that the run is retrying.
     *
     * @param reason the node's error, or why no node responded
     */
    void waiting(String reason);

    /** Reports the total number of keys processed so far. */
    void moved(long keys);
}
