package io.kvorum.request.retry;

import io.kvorum.request.Attempt;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.WriteId;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Issues the ids of one client's writes. An id's timestamp, its birth, is the time that nodes report, advanced by the monotonic clock. The
 * client's own wall clock therefore never matters.
 *
 * <p>Thread-safe. This object's monitor guards the state that calls share, so a batch holds it to handle its items atomically.
 */
public final class WriteIds {
    private final LongSupplier nanoTime;
    private final LongSupplier random;
    /** The calls that have not ended, by key. */
    private final Map<String, KeyCalls> open = new HashMap<>();
    /** For each key, the end of the window in which an abandoned write can still be applied. Roughly in chronological order. */
    private final Map<String, HybridTimestamp> abandoned = new LinkedHashMap<>();

    private String name;
    private HybridTimestamp last = HybridTimestamp.ZERO;
    /** The cluster's time when the monotonic clock showed zero. */
    private long originMillis;

    private volatile boolean knowsTime;

    /** @param random must differ between processes */
    public WriteIds(LongSupplier nanoTime, LongSupplier random) {
        this.nanoTime = nanoTime;
        this.random = random;
    }

    /**
     * Takes the time from a response that has just arrived. The node read its clock at some moment since the request left, so the estimate
     * moves only as far as is needed to agree with that. A slow response therefore does no harm.
     */
    public synchronized void hear(long clusterMillis, long sentNanos) {
        long earliest = clusterMillis - millis(nanoTime.getAsLong());
        long latest = clusterMillis - millis(sentNanos);
        originMillis = knowsTime ? Math.max(earliest, Math.min(originMillis, latest)) : earliest;
        if (!knowsTime || last.millis() - nowMillis() > Attempt.MAX_AHEAD_MILLIS) {
            // After the cluster's clocks were set back, births could repeat under the old name.
            name = Long.toUnsignedString(random.getAsLong(), Character.MAX_RADIX);
            last = HybridTimestamp.ZERO;
            open.values().forEach(KeyCalls::forgetBirths);
            abandoned.clear();
        }
        knowsTime = true;
    }

    /** Whether writes get ids. */
    public boolean knowsTime() {
        return knowsTime;
    }

    /** Stops issuing ids, because the cluster does not accept them, until a node reports its time again. */
    public void forgetTime() {
        knowsTime = false;
    }

    /** Begins a call, which must be {@linkplain RetryableWrite#end ended}. It is later than all calls that have begun. */
    public synchronized RetryableWrite begin(String key, WriteKind kind) {
        return new RetryableWrite(this, key, kind, open.computeIfAbsent(key, idle -> new KeyCalls()));
    }

    synchronized long nowMillis() {
        return originMillis + millis(nanoTime.getAsLong());
    }

    private static long millis(long nanos) {
        return Math.floorDiv(nanos, 1_000_000L);
    }

    /** Returns a timestamp later than any that this client has used or {@linkplain #pass passed}. */
    synchronized HybridTimestamp tick() {
        last = last.next().max(HybridTimestamp.ofMillis(Math.max(0, nowMillis())));
        return last;
    }

    synchronized void pass(HybridTimestamp time) {
        last = last.max(time);
    }

    synchronized WriteId newId() {
        return new WriteId(tick(), name);
    }

    synchronized void forgetIfIdle(String key) {
        open.computeIfPresent(key, (same, calls) -> calls.isEmpty() ? null : calls);
    }

    synchronized void abandon(String key, HybridTimestamp windowEnd) {
        abandoned.merge(key, windowEnd, HybridTimestamp::max);
    }

    /** When a new call to the key may begin. */
    synchronized HybridTimestamp notBefore(String key) {
        if (abandoned.isEmpty()) {
            return HybridTimestamp.ZERO;
        }
        for (Iterator<HybridTimestamp> ends = abandoned.values().iterator(); ends.hasNext(); ) {
            HybridTimestamp end = ends.next();
            if (end.millis() > nowMillis()) {
                break;
            }
            pass(end);
            ends.remove();
        }
        return abandoned.getOrDefault(key, HybridTimestamp.ZERO);
    }
}
