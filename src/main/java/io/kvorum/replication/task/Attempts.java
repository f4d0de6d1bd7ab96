package io.kvorum.replication.task;

/**
 * Tells progress from the steps of a task that keeps failing and starting over. A step is no progress if two earlier
 * attempts have made as many, and the task's share has not risen since. One failure, such as a restart of the other
 * node, therefore never makes a task look stalled.
 */
final class Attempts {
    private double highestShare;
    private boolean hasRaisedShare;
    /** The steps of the current attempt. */
    private long steps;
    /** The steps of the two longest attempts that have failed since the share last rose. */
    private long longest;

    private long secondLongest;

    /** Notes a step, and returns whether it is progress. */
    boolean step(double share) {
        if (share > highestShare) {
            highestShare = share;
            hasRaisedShare = true;
            longest = 0;
            secondLongest = 0;
        }
        return ++steps > secondLongest;
    }

    void failed() {
        if (!hasRaisedShare) {
            secondLongest = Math.max(secondLongest, Math.min(longest, steps));
            longest = Math.max(longest, steps);
        }
        hasRaisedShare = false;
        steps = 0;
    }
}
