package io.kvorum.client.transport;

/**
 * How many calls a {@link Limiter} lets be in flight. The limit starts at its maximum, so that no burst waits for it to grow. It falls
 * while calls queue at the node, where their time would run out. A long link or a slow disk delays few calls as much as many, and so
 * does not lower it.
 */
final class CallLimit {
    /** How much longer than under a light load a call may take. */
    private static final long TARGET_DELAY_MILLIS = 400;

    /** Beyond this, a slow call under a light load may have queued behind the calls of other clients. */
    private static final long MAX_LIGHT_MILLIS = 600;

    /** Many clients at the usual minimum are more than a node can even refuse. */
    private static final int MIN_IN_OVERLOAD = 2;

    private final int min;
    private final int max;
    private int limit;

    /** The latencies of plain calls, and of those that need a Paxos round. */
    private final Baseline plain = new Baseline();

    private final Baseline rounds = new Baseline();

    /** What calls take if they do not queue. */
    private static final class Baseline {
        long fastestMillis = Long.MAX_VALUE;

        /** What the latest call took that was sent under a light load. */
        long lightMillis;
    }

    CallLimit(int connections) {
        this.min = Math.max(Outbox.MAX_CALLS, connections);
        this.max = (int) Math.min(Integer.MAX_VALUE, (long) connections * Outbox.MAX_CALLS);
        this.limit = max;
    }

    int get() {
        return limit;
    }

    int max() {
        return max;
    }

    /** Whether a node's overload has lowered the limit below its usual minimum. */
    boolean isHalved() {
        return limit < min;
    }

    /** Halves the limit, because the node could not start a call in time. */
    void recordOverloaded(int inFlight) {
        limit = Math.max(MIN_IN_OVERLOAD, Math.min(limit, Math.max(min, inFlight)) / 2);
    }

    /**
     * @param inFlightBefore the calls in flight when this one was sent
     * @param inFlight those in flight now, including this one
     * @param isBinding whether calls are waiting for room
     */
    void recordServed(boolean needsRound, long tookMillis, int inFlightBefore, int inFlight, boolean isBinding) {
        Baseline baseline = needsRound ? rounds : plain;
        baseline.fastestMillis = Math.min(baseline.fastestMillis, tookMillis);
        boolean isLightLoad = inFlightBefore < min;
        if (isLightLoad) {
            baseline.lightMillis = Math.min(tookMillis, MAX_LIGHT_MILLIS);
        }
        long targetMillis = Math.max(baseline.fastestMillis, baseline.lightMillis) + TARGET_DELAY_MILLIS;
        // By Little's law, this many calls would take the target. A limit that went past it would swing, and mislead
        // the backlog.
        long fitting = (inFlightBefore + 1) * targetMillis / Math.max(1, tookMillis);
        if (isHalved()) {
            limit++;
        } else if (!isLightLoad && tookMillis >= targetMillis && limit > Math.max(min, fitting)) {
            limit = Math.max(min, Math.min(limit, inFlight) - 1);
        } else if (tookMillis < targetMillis && limit < max && (limit < fitting || !isBinding)) {
            limit++;
        }
    }
}
