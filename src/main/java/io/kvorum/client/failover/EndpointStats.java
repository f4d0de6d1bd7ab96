package io.kvorum.client.failover;

import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The latencies and recent events that a client has observed at one endpoint. Any thread may call it; a race loses at
 * most one sample.
 */
public final class EndpointStats {
    /** Nodes need about this long to route around an unresponsive peer. */
    public static final long MIN_PATIENCE_MILLIS = 200;

    /** How many times its usual duration a call may take before it is overdue. */
    private static final int TOLERANCE = 4;

    /** Each sample moves the average by an eighth of its difference, as in TCP. */
    private static final int SMOOTHING = 8;

    private static final long REFUSAL_MEMORY_NANOS = SECONDS.toNanos(1);

    /** A limit is forgotten after this time, because the node may have been restarted with a higher one. */
    private static final long LIMIT_MEMORY_NANOS = SECONDS.toNanos(60);

    /** How many probes are remembered. Among so many, some have met no queue, even on a busy machine. */
    private static final int PROBES = 16;

    /** A time is confirmed once this many of them took no longer. */
    private static final int CONFIRMING_PROBES = 4;

    /** The times of the latest probes, oldest first. Guarded by this. */
    private final Deque<Long> probeNanos = new ArrayDeque<>();

    /** The limit on timeouts that the node named last, which was at {@link #limitedNanos}. */
    private volatile long limitMillis;

    private volatile long limitedNanos;
    private volatile boolean saysSick;
    private volatile long readNanos;
    private volatile long writeNanos;
    private volatile long heardNanos;
    private volatile long promptNanos;
    private volatile long refusedNanos;
    private volatile long lastProbeMillis = -1;
    private volatile long roundTripMillis = -1;
    private volatile long fastestProbeNanos = -1;
    private volatile long confirmedProbeNanos = -1;

    public EndpointStats(long nowNanos) {
        long longAgo = nowNanos - DAYS.toNanos(1);
        heardNanos = longAgo;
        promptNanos = longAgo;
        refusedNanos = longAgo;
        limitedNanos = longAgo;
    }

    /** Records a response of any kind, and whether the node reported itself as sick in it. */
    public void heard(long nowNanos, boolean sick) {
        heardNanos = nowNanos;
        saysSick = sick;
    }

    /** Records that more of a response has arrived. */
    public void heard(long nowNanos) {
        heardNanos = nowNanos;
    }

    public boolean saysSick() {
        return saysSick;
    }

    public boolean wasHeardSince(long nanos) {
        return heardNanos - nanos > 0;
    }

    /** Records a call that the endpoint served before it was overdue. */
    public void servedPromptly(long nowNanos) {
        promptNanos = nowNanos;
    }

    /**
     * Adds a call's duration to the moving average. The sample is capped, so that one stall does not make long waits
     * seem normal.
     */
    public void sample(boolean write, long tookNanos) {
        long usual = write ? writeNanos : readNanos;
        long next = usual + (Math.min(tookNanos, MILLISECONDS.toNanos(2 * patienceMillis(write))) - usual) / SMOOTHING;
        if (write) {
            writeNanos = next;
        } else {
            readNanos = next;
        }
    }

    /** Records a call that the endpoint failed or refused. */
    public void refused(long nowNanos) {
        refusedNanos = nowNanos;
    }

    /** Whether the endpoint has served a call promptly since the given time, and has refused none lately. */
    public boolean hasCopedSince(long nanos, long nowNanos) {
        return promptNanos - nanos > 0 && !hasRefusedLately(nowNanos);
    }

    public boolean hasRefusedLately(long nowNanos) {
        return nowNanos - refusedNanos < REFUSAL_MEMORY_NANOS;
    }

    /**
     * Returns how long a plain write may take to get its timestamp from a node. Until a write has been measured, this
     * is based on the probe that fetched the cluster's time.
     */
    public long windowMillis() {
        return Math.max(patienceMillis(true), 2 * (writeNanos == 0 ? lastProbeMillis : roundTripMillis));
    }

    /** Returns the time after which a call is overdue, based on this endpoint's usual latency. */
    public long patienceMillis(boolean write) {
        return Math.max(MIN_PATIENCE_MILLIS, TOLERANCE * NANOSECONDS.toMillis(write ? writeNanos : readNanos));
    }

    /** Records how long a health probe took. */
    public synchronized void probed(long tookNanos) {
        long tookMillis = NANOSECONDS.toMillis(tookNanos);
        roundTripMillis = Math.min(lastProbeMillis, tookMillis);
        lastProbeMillis = tookMillis;
        probeNanos.add(tookNanos);
        if (probeNanos.size() > PROBES) {
            probeNanos.remove();
        }
        if (probeNanos.size() >= CONFIRMING_PROBES) {
            List<Long> sorted = probeNanos.stream().sorted().toList();
            fastestProbeNanos = sorted.get(0);
            confirmedProbeNanos = sorted.get(CONFIRMING_PROBES - 1);
        }
    }

    /** Returns the time of the fastest recent probe; -1 until a time is confirmed. */
    long fastestProbeNanos() {
        return fastestProbeNanos;
    }

    /** Returns the shortest time within which several recent probes have ended; -1 before there are so many. */
    long confirmedProbeNanos() {
        return confirmedProbeNanos;
    }

    /**
     * Returns the shorter of the last two probes, so that a pause is not mistaken for distance; -1 before there are
     * two.
     */
    public long roundTripMillis() {
        return roundTripMillis;
    }

    /** Returns the time after which a health probe is overdue. */
    public long probePatienceMillis() {
        return Math.max(MIN_PATIENCE_MILLIS / 2, TOLERANCE * roundTripMillis);
    }

    /** Records that the node has refused a timeout above this limit. */
    public void limited(long millis, long nowNanos) {
        limitMillis = millis;
        limitedNanos = nowNanos;
    }

    /** Shortens a timeout to the limit that the node has named lately. */
    public long withinLimit(long millis, long nowNanos) {
        return nowNanos - limitedNanos < LIMIT_MEMORY_NANOS ? Math.min(millis, limitMillis) : millis;
    }
}
