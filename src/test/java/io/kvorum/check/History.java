package io.kvorum.check;

import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.VectorClock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * What all clients did and were told. A call is noted before it is sent and its answer after it came, so whatever happens
 * between the two is on the clients' side of every promise. Values must be unique. A broken promise is kept until
 * {@link #verify}, and everything after it is judged as well. Thread-safe.
 */
public final class History {
    private final ConflictPolicy policy;
    private final int n;
    /** Replicas that hold what a read with blocking repair has shown; 0 when reads do not wait for that. */
    private final int repairedTo;
    /** Replicas that a read may have missed though all answered: it asks one after the other, and members may change. */
    private int minMissed = 1;

    /** What values that end go by. */
    private Ends ends = new Ends(0, 0, () -> 0);

    private final Map<String, KeyHistory> keys = new TreeMap<>();
    private final List<Loss> losses = new ArrayList<>();
    private final List<Violation> violations = new ArrayList<>();
    private int writes;
    private int acknowledgements;
    private int reads;
    private int answers;

    /**
     * @param n replicas of each key
     * @param repairedTo W when reads bring what they show to W replicas before they answer, else 0
     */
    public History(ConflictPolicy policy, int n, int repairedTo) {
        this.policy = policy;
        this.n = n;
        this.repairedTo = repairedTo;
    }

    /** Members never change, so a read that all replicas answered knows what any of them took. */
    public synchronized History ofFixedMembers() {
        minMissed = 0;
        return this;
    }

    /** Values may end here by themselves. */
    public synchronized History ofEnding(Ends when) {
        ends = when;
        return this;
    }

    /**
     * What values that end go by.
     *
     * @param w replicas that a write must be on lest an older one comes back after its end
     * @param slackMillis by how much clocks, and the times that clients know, may be wrong
     * @param clock milliseconds since 1970
     */
    public record Ends(int w, long slackMillis, LongSupplier clock) {
        long nowMillis() {
            return clock.getAsLong();
        }
    }

    /** No w is so great. */
    public static final int NOTHING = Integer.MAX_VALUE;

    private record Loss(String node, int comesBackFrom) {}

    private KeyHistory key(String key) {
        return keys.computeIfAbsent(key, unused -> new KeyHistory(key, policy, ends));
    }

    private void judge(Runnable check) {
        try {
            check.run();
        } catch (Violation violation) {
            violations.add(violation);
        }
    }

    /** A write under way; at most one of its methods is called, none when no answer came. */
    public final class Write {
        private final KeyHistory history;
        private final Operation operation;

        private Write(KeyHistory history, Operation operation) {
            this.history = history;
            this.operation = operation;
        }

        /**
         * The client was told that it is done.
         *
         * @param clock all that the answer says was seen, the write itself included
         * @param holders the replicas that the answer says have it on disk
         * @param strict whether the write's quorum meets those of all reads: not when whoever coordinated it went by a
         *     member list that had been replaced
         */
        public void acknowledged(VectorClock clock, HybridTimestamp timestamp, List<String> holders, boolean strict) {
            synchronized (History.this) {
                acknowledgements++;
                operation.weakened = !strict;
                operation.byOldMembers = !strict;
                judge(() -> history.acknowledge(operation, clock, timestamp, holders));
                // The replica had it on disk when it said so, and that may have been before its disk was lost.
                losses.subList(operation.lossesBefore, losses.size())
                        .forEach(loss -> operation.lost(loss.node(), loss.comesBackFrom()));
            }
        }

        /** The write may be applied more than once, but never with a later timestamp than its client is told. */
        public void mayBeRepeated() {
            synchronized (History.this) {
                operation.mayBeRepeated = true;
            }
        }

        /** The client heard no outcome. If the write is applied, its timestamp is no later than this. */
        public void unknown(long latestMillis) {
            synchronized (History.this) {
                operation.latestMillis = latestMillis;
            }
        }

        /** The client was told that nothing was applied anywhere. */
        public void notApplied() {
            synchronized (History.this) {
                judge(() -> history.refuse(operation));
            }
        }
    }

    /** A read under way; {@link #answered} is called at most once. */
    public final class Read {
        private final KeyHistory history;
        private final int missedBy;
        private final int acknowledgedBefore;
        private final int shownBefore;
        private final int lossesBefore = losses.size();

        private Read(KeyHistory history, int missedBy) {
            this.history = history;
            this.missedBy = missedBy;
            this.acknowledgedBefore = history.acknowledgements();
            this.shownBefore = history.readsShown();
        }

        /**
         * The client was shown this.
         *
         * @param strict whether the read's quorum meets those of all writes: not when whoever coordinated it went by a
         *     member list that had been replaced, nor while so many disks are lost that nobody can tell
         */
        public void answered(Seen seen, boolean strict) {
            synchronized (History.this) {
                answers++;
                judge(() -> history.checkValues(seen));
                if (strict) {
                    judge(() -> history.checkKnows(seen, acknowledgedBefore, Math.max(minMissed, missedBy), false));
                }
                // A read that need not meet those replicas brings its value to none either.
                if (strict && repairedTo > missedBy) {
                    judge(() -> history.checkNotBack(seen, shownBefore));
                    // A disk that was lost meanwhile may have been one of those that the answer rests on.
                    if (lossesBefore == losses.size()) {
                        history.remember(seen);
                    }
                }
            }
        }
    }

    /**
     * A client calls for a write.
     *
     * @param value null for a delete
     * @param covered what the client says it has seen; empty when it says nothing
     * @param w acknowledgements that the call waits for
     */
    public synchronized Write write(String key, String value, VectorClock covered, int w) {
        return write(key, value, 0, covered, w);
    }

    /** The same of a value that ends so long after the write; 0 when it lasts. */
    public synchronized Write write(String key, String value, long ttlMillis, VectorClock covered, int w) {
        writes++;
        KeyHistory history = key(key);
        return new Write(history, history.begin(value, ttlMillis, covered, w, losses.size()));
    }

    /**
     * A client calls for a read.
     *
     * @param r answers that the call waits for
     */
    public synchronized Read read(String key, int r) {
        reads++;
        return new Read(key(key), n - r);
    }

    /**
     * A node's disk lost what it held, or cannot be believed any more.
     *
     * @param comesBackFrom the node receives what was written with this w or a greater one before it is a replica again;
     *     {@link #NOTHING} when it goes on as if it still held everything
     */
    public synchronized void lostDisk(String node, int comesBackFrom) {
        losses.add(new Loss(node, comesBackFrom));
        keys.values().forEach(key -> {
            key.lostDisk(node, comesBackFrom);
            key.forgetShown();
        });
    }

    /** A former replica of the key is relieved of it, because these replicas hold all that it had. Only their disks count from now on. */
    public synchronized void handedOver(String key, String node, List<String> replicas) {
        key(key).handedOver(node, replicas);
    }

    /**
     * The key was deleted at that time, and the nodes may forget that it ever was there.
     *
     * @param gone whether all of them have said that they hold nothing older
     */
    public synchronized void purge(String key, long deletedMillis, boolean gone) {
        key(key).purge(deletedMillis, gone);
    }

    /**
     * A node is short of space, so the deletes until now may be purged at any time. For real processes, whose purges nobody reports.
     *
     * @param nowMillis the latest timestamp that a delete in progress can have
     */
    public synchronized void deletesMayBePurged(long nowMillis) {
        keys.values().forEach(key -> key.deletesMayBePurged(nowMillis));
    }

    /** A node on old files has set this value of the key aside. */
    public synchronized void setAside(String key, String value) {
        judge(() -> key(key).checkSetAside(value, n / 2 + 1));
    }

    /** So many nodes lack data at once that nobody can tell a purged value from a lost one. What was purged by now may return. */
    public synchronized void purgedValuesMayReturn() {
        keys.values().forEach(KeyHistory::purgedValuesMayReturn);
    }

    /** All keys that were ever used, sorted. */
    public synchronized List<String> keys() {
        return List.copyOf(keys.keySet());
    }

    /**
     * All is quiet, and this is what every replica of the key holds.
     *
     * @param replicas the nodes that hold it
     * @param members all nodes that have not left
     */
    public synchronized void ended(String key, Seen seen, List<String> replicas, Collection<String> members) {
        KeyHistory history = key(key);
        history.forgive(members);
        judge(() -> history.checkValues(seen));
        judge(() -> history.checkKnows(seen, history.acknowledgements(), 0, true));
        history.broughtTogether(replicas);
    }

    /** Notes a promise that was seen broken elsewhere. */
    public synchronized void broken(Violation violation) {
        violations.add(violation);
    }

    /** Throws the first broken promise, if any. */
    public synchronized void verify() {
        if (!violations.isEmpty()) {
            throw violations.get(0);
        }
    }

    /** Calls so far, and how many of them were answered with 200, 300 or 404. */
    public record Counts(int writes, int acknowledged, int reads, int answered) {}

    public synchronized Counts counts() {
        return new Counts(writes, acknowledgements, reads, answers);
    }
}
