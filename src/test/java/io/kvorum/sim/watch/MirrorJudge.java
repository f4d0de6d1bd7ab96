package io.kvorum.sim.watch;

import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.replication.watch.WatchId;
import io.kvorum.request.ListedValue;
import io.kvorum.request.WatchEvent;
import io.kvorum.request.retry.RetryableWrite;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.runtime.SimClock;
import io.kvorum.sim.watch.WatchedWrites.Write;
import io.kvorum.storage.journal.KeyFilter;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks the events that one follower receives. It applies them to a <em>mirror</em>, the copy of the watched keys that
 * a real client would keep, and compares that with the history in {@link WatchedWrites}:
 *
 * <ul>
 *   <li>Every value comes from a write that was not refused.
 *   <li>Events never go back to an older value.
 *   <li>At each {@code synced}, the mirror reflects all writes acknowledged before the event's mark began.
 *   <li>Once the cluster is quiescent, the mirror equals the replicas.
 * </ul>
 *
 * <p>A <em>mark</em> is the barrier with which a node proves that it has seen all acknowledged writes. A value's length
 * is the number of the write that stored it.
 */
public final class MirrorJudge {
    private static final long MILLI = 1_000_000;
    /** A mark takes at most 10 seconds, and is reported for less than 5 seconds after that. */
    private static final long OLDEST_MARK_NANOS = 15_000 * MILLI;

    private final SimCluster cluster;
    private final WatchedWrites writes;
    private final String name;
    private final KeyFilter filter;
    private final Map<String, List<ListedValue>> mirror = new TreeMap<>();
    private final Map<String, Past> pasts = new HashMap<>();
    /** The mirrored keys that the current resync has not sent yet. Those that remain at {@code synced} are removed. */
    private final Set<String> unnamed = new TreeSet<>();
    /**
     * The follower must receive all writes that start at or after this time. Zero once it has been sent the full state.
     */
    private long startNanos = WatchedWrites.NEVER;

    /** What the follower has received for one key, kept to detect events that go back in time. */
    private static final class Past {
        /** When this history began. A later loss of data invalidates it. */
        private final long sinceNanos;
        /** When the follower learned that a value was gone, by write number. */
        private final Map<Integer, Long> gone = new HashMap<>();

        /** The timestamp with which each value was last received, by write number. */
        private final Map<Integer, HybridTimestamp> timestamps = new HashMap<>();

        /** The value received last, or null before the first. */
        private ListedValue latest;

        Past(long sinceNanos) {
            this.sinceNanos = sinceNanos;
        }
    }

    MirrorJudge(SimCluster cluster, WatchedWrites writes, String name, KeyFilter filter) {
        this.cluster = cluster;
        this.writes = writes;
        this.name = name;
        this.filter = filter;
    }

    /** Returns the numbers of the writes whose values the mirror holds for the key. */
    public Set<Integer> shown(String key) {
        Set<Integer> numbers = new TreeSet<>();
        mirror.getOrDefault(key, List.of()).forEach(value -> numbers.add(value.bytes()));
        return numbers;
    }

    /** Forgets earlier events, for when the store itself may legitimately go back to older values. */
    void forgetPast() {
        pasts.clear();
    }

    void resync() {
        unnamed.addAll(mirror.keySet());
        startNanos = 0;
    }

    /** Applies and checks a change. The values are empty for a delete or an expiry. */
    void changed(String key, List<ListedValue> values) {
        require(filter.matches(key), Promise.NO_VALUE_OUT_OF_NOWHERE, "does not follow " + key);
        Past past = pasts.get(key);
        boolean isFresh = past == null || past.sinceNanos <= cluster.lastLossNanos();
        if (isFresh) {
            past = new Past(cluster.time().nowNanos());
            pasts.put(key, past);
        }
        List<ListedValue> before = isFresh ? List.of() : mirror.getOrDefault(key, List.of());
        unnamed.remove(key);
        mirror.put(key, values);
        for (ListedValue value : values) {
            judge(key, value, past);
        }
        for (ListedValue value : before) {
            // The put event that reports a sibling's expiry carries no time, so a node with a slower clock may send
            // that sibling again.
            boolean mayReturn = !isLww()
                    && !values.isEmpty()
                    && mayHaveExpired(writes.of(key).get(value.bytes() - 1));
            if (!shown(key).contains(value.bytes()) && !(mayReturn && skewMillis() > 0)) {
                past.gone.put(value.bytes(), cluster.time().nowNanos());
            }
        }
    }

    private void judge(String key, ListedValue value, Past past) {
        Write write = writes.of(key).get(value.bytes() - 1);
        require(!write.refused, Promise.NO_REFUSED_WRITE_APPEARS, "is shown " + write + " of " + key);
        Long goneNanos = past.gone.remove(write.number);
        // A forwarding node that retries a plain write may apply it twice. That is a new version, not a regression.
        HybridTimestamp shownBefore = past.timestamps.put(write.number, value.timestamp());
        boolean isRepeat = cluster.tuning().repeatsWrites()
                && isLww()
                && !write.how.conditional()
                && shownBefore != null
                && value.timestamp().compareTo(shownBefore) > 0
                && write.endedNanos - write.beganNanos >= RetryableWrite.MIN_WINDOW_MILLIS / 2 * MILLI;
        require(
                goneNanos == null || isRepeat || (mayHaveExpired(write) && wasClockSetBackSince(write.beganNanos)),
                Promise.EVENTS_NEVER_GO_BACK,
                "is shown " + write + " of " + key + " again");
        // A later Paxos round gives a value a new timestamp but keeps its ETag, and watches detect changes only by
        // ETag.
        boolean repeatsEarlierRound = write.how.conditional()
                && past.latest != null
                && past.latest.bytes() == value.bytes()
                && value.timestamp().compareTo(past.latest.timestamp()) < 0;
        if (repeatsEarlierRound) {
            return;
        }
        if (isLww() && past.latest != null && !mayBeForgotten(past.latest.timestamp())) {
            require(
                    value.timestamp().compareTo(past.latest.timestamp()) >= 0,
                    Promise.EVENTS_NEVER_GO_BACK,
                    "is shown " + write + " of " + key + " after write " + past.latest.bytes());
        }
        past.latest = value;
    }

    /** After a clock is set back, reads may return an expired value again, and so may watches. */
    private boolean wasClockSetBackSince(long nanos) {
        return cluster.nodes().stream().anyMatch(node -> node.clock().wasSetBackSince(nanos));
    }

    /**
     * Whether a write of this age may have been purged, after which an older write that nobody had seen can surface.
     */
    private boolean mayBeForgotten(HybridTimestamp written) {
        int keepSeconds = cluster.settings().keepSeconds();
        return keepSeconds > 0 && nowMillis() - written.millis() > keepSeconds * 500L;
    }

    /**
     * Removes the keys that a resync left out. Their values may legitimately return, because a resync can omit a key
     * whose delete had an unknown outcome.
     */
    void synced() {
        unnamed.forEach(mirror::remove);
        unnamed.clear();
        startNanos = Math.min(startNanos, cluster.time().nowNanos());
    }

    /**
     * Checks that the mirror is as current as a {@code synced} event claims.
     *
     * @param cameNanos when the follower connected; the event's mark began later
     * @param sentNanos when the follower polled; the event was created later
     */
    void requireSynced(WatchEvent.Synced synced, long cameNanos, long sentNanos) {
        long endsMillis = WatchId.decode(synced.id(), filter).endsMillis();
        long byIdNanos = cluster.time().nowNanos() - (nowMillis() - endsMillis + skewMillis() + 1) * MILLI;
        long beganNanos = Math.max(Math.max(cameNanos, sentNanos - OLDEST_MARK_NANOS), byIdNanos);
        long beganMillis = nowMillis() - (cluster.time().nowNanos() - beganNanos) / MILLI - 1;
        for (String key : writes.keys()) {
            List<ListedValue> values = mirror.getOrDefault(key, List.of());
            for (ListedValue value : values) {
                require(
                        value.expiresMillis() > Math.max(endsMillis, beganMillis - 2 * skewMillis()),
                        Promise.SYNCED_IS_TRUE,
                        "still has write " + value.bytes() + " of " + key + ", which has ended");
            }
            for (Write write : filter.matches(key) ? writes.of(key) : List.<Write>of()) {
                if (write.promised && write.endedNanos < beganNanos && isOwed(key, write)) {
                    require(
                            values.stream().noneMatch(value -> isReplaced(key, value, write)) && has(key, write),
                            Promise.SYNCED_IS_TRUE,
                            "has " + shown(key) + " of " + key + " and lacks " + write);
                }
            }
        }
    }

    private boolean isOwed(String key, Write write) {
        return write.beganNanos >= startNanos || mirror.containsKey(key);
    }

    private boolean isReplaced(String key, ListedValue value, Write by) {
        if (value.bytes() == by.number || (!lasts(by) && mayBeForgotten(by.state.maxTimestamp()))) {
            return false;
        }
        if (isLww()) {
            return value.timestamp().compareTo(by.state.maxTimestamp()) < 0;
        }
        Write shown = writes.of(key).get(value.bytes() - 1);
        return shown.state != null && replaces(by.state, shown);
    }

    /** Whether the mirror has the write's value, or may lack it because it was deleted, replaced or has expired. */
    private boolean has(String key, Write write) {
        if (write.how.deletes() || shown(key).contains(write.number) || mayHaveExpired(write)) {
            return true;
        }
        return writes.of(key).stream()
                .filter(other -> other != write && !other.refused)
                .filter(other -> !isLww()
                        || other.how.deletes()
                        || mayHaveExpired(other)
                        || shown(key).contains(other.number))
                .anyMatch(other -> other.state == null ? mayBeLater(other, write) : replaces(other.state, write));
    }

    private boolean mayBeLater(Write unknown, Write write) {
        return write.beganNanos - 3 * SimSettings.MAX_SKEW_MILLIS * MILLI < unknown.endedNanos;
    }

    /**
     * Whether the state supersedes the write. Compares dots, because a response shows an expired value as a tombstone.
     */
    private boolean replaces(Versioned state, Write write) {
        Versioned both = write.state.merge(state, cluster.settings().policy());
        return write.state.values().stream()
                .filter(value -> WatchedWrites.numberOf(value) == write.number)
                .anyMatch(value -> both.hasReplaced(value.dot()) || hasLostTie(value, state));
    }

    /** A retry that finds another write with the same timestamp is not stored, and is reported as already replaced. */
    private static boolean hasLostTie(Sibling reported, Versioned other) {
        return reported.dot().equals(Dot.NONE) && reported.timestamp().equals(other.maxTimestamp());
    }

    private static boolean lasts(Write write) {
        return !write.how.deletes() && write.how.ttlMillis() == 0;
    }

    private boolean mayHaveExpired(Write write) {
        long ageMillis = (cluster.time().nowNanos() - write.beganNanos) / MILLI;
        return write.how.ttlMillis() > 0 && ageMillis + 2 * skewMillis() + 2 >= write.how.ttlMillis();
    }

    /** Checks that the mirror equals the merged values of the key's replicas. The cluster must be quiescent. */
    void requireEqual(String key, List<Sibling> values) {
        Set<Integer> held = new TreeSet<>();
        values.forEach(value -> held.add(WatchedWrites.numberOf(value)));
        boolean isOwed =
                held.stream().anyMatch(number -> isOwed(key, writes.of(key).get(number - 1)));
        if (filter.matches(key) && (isOwed || held.isEmpty())) {
            require(
                    shown(key).equals(held),
                    Promise.MIRROR_BECOMES_EQUAL,
                    "has " + shown(key) + " of " + key + ", and the replicas have " + held);
        }
    }

    private boolean isLww() {
        return cluster.settings().policy() == ConflictPolicy.LWW;
    }

    private long nowMillis() {
        return new SimClock(cluster.time()).wallMillis();
    }

    private long skewMillis() {
        return cluster.nodes().stream()
                .mapToLong(node -> node.clock().largestSkewMillis())
                .max()
                .orElseThrow();
    }

    private void require(boolean kept, Promise promise, String found) {
        if (!kept) {
            cluster.broken(new Violation(promise, name + " " + found));
        }
    }
}
