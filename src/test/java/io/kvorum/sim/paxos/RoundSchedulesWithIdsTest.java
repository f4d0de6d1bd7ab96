package io.kvorum.sim.paxos;

/** The same interleavings for writes whose receipts are stored in the record. */
class RoundSchedulesWithIdsTest extends RoundSchedulesTest {
    @Override
    boolean hasIds() {
        return true;
    }
}
