package io.kvorum.replication.transfer;

/**
 * What a source says instead of sending all its records, if they fill more than one page. The receiver then asks only
 * for those that it lacks ({@link DifferencePull}).
 *
 * @param incarnation changes when the source restarts, or detects a loss of data
 * @param state how complete the source's records are
 * @param records the number of records in the source's store
 * @param inKeyOrder whether the source scans its records in key order, and can begin after a given key
 */
public record TransferOffer(String incarnation, TransferPage.State state, long records, boolean inKeyOrder) {
    /** Whether the source has neither lost nor received key ranges between the two offers. */
    boolean isContinuedBy(TransferOffer later) {
        return incarnation.equals(later.incarnation) && state == later.state;
    }
}
