package io.kvorum.check;

import io.kvorum.check.Violation.Promise;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.VectorClock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** All that happened to one key. Values are unique over all writes. */
final class KeyHistory {
    private final String key;
    private final ConflictPolicy policy;
    private final Map<String, Operation> byValue = new HashMap<>();
    private final List<Operation> operations = new ArrayList<>();
    /** In the order of their acknowledgements. */
    private final List<Operation> acknowledged = new ArrayList<>();
    /** What blocking reads have shown, in the order of their answers. */
    private final List<Seen> shown = new ArrayList<>();
    /** So many of them were forgotten. */
    private int forgotten;
    /** When each value that was acknowledged or shown had been written. */
    private final Map<String, HybridTimestamp> writtenAt = new HashMap<>();

    /** Nobody need know any more of what was written until then. */
    private long forgottenMillis = -1;
    /** Nothing that was written until then is left anywhere. */
    private long goneMillis = -1;
    /** What was written until then may return although it was purged. */
    private long mayReturnMillis = -1;

    private final History.Ends ends;
    /** Whether some values of the key end by themselves. */
    private boolean forgetful;

    /** Whether a purge may come at any time, without being reported. */
    private boolean mayLoseTombstone;

    KeyHistory(String key, ConflictPolicy policy, History.Ends ends) {
        this.key = key;
        this.policy = policy;
        this.ends = ends;
    }

    Operation begin(String value, long ttlMillis, VectorClock covered, int w, int lossesBefore) {
        Operation operation = new Operation(key, value, ttlMillis, covered, w, lossesBefore);
        forgetful |= ttlMillis > 0;
        operations.add(operation);
        if (value != null && byValue.put(value, operation) != null) {
            throw new IllegalArgumentException("The value " + value + " is written twice");
        }
        return operation;
    }

    void acknowledge(Operation operation, VectorClock clock, HybridTimestamp timestamp, List<String> holders) {
        operation.outcome = Operation.Outcome.ACKNOWLEDGED;
        operation.clock = clock;
        operation.timestamp = timestamp;
        operation.holders = List.copyOf(holders);
        acknowledged.add(operation);
        checkWrittenOnce(operation.value, timestamp);
    }

    /** The write was refused with the promise that it left no trace. */
    void refuse(Operation operation) {
        operation.outcome = Operation.Outcome.NOT_APPLIED;
        if (writtenAt.containsKey(operation.value)) {
            throw new Violation(
                    Promise.NO_REFUSED_WRITE_APPEARS,
                    "Key " + key + " showed " + operation + " before it was called not applied");
        }
    }

    private void checkWrittenOnce(String value, HybridTimestamp timestamp) {
        HybridTimestamp before = value == null ? null : writtenAt.putIfAbsent(value, timestamp);
        if (before != null && byValue.get(value).mayBeRepeated) {
            HybridTimestamp latest = writtenAt.merge(value, timestamp, HybridTimestamp::max);
            HybridTimestamp told = byValue.get(value).timestamp;
            if (told == null || told.equals(latest)) {
                return;
            }
        }
        if (before != null && !before.equals(timestamp)) {
            throw new Violation(
                    Promise.NO_WRITE_DONE_TWICE,
                    "Key " + key + " got " + value + " at " + before + " and again at " + timestamp);
        }
    }

    /** Acknowledgements so far; to be asked when a read begins. */
    int acknowledgements() {
        return acknowledged.size();
    }

    /** Blocking reads answered so far; to be asked when a read begins. */
    int readsShown() {
        return forgotten + shown.size();
    }

    /** Keeps what a read has shown, for those that begin later. */
    void remember(Seen seen) {
        shown.add(seen);
    }

    /** The node's disk is gone, or so old that nothing of the key on it counts. */
    void lostDisk(String node, int comesBackFrom) {
        acknowledged.forEach(operation -> operation.lost(node, comesBackFrom));
    }

    /** See {@link History#handedOver}. */
    void handedOver(String node, List<String> replicas) {
        acknowledged.forEach(operation -> operation.handedOver(node, replicas));
    }

    /** Every replica has told what it holds: what is held anywhere is held everywhere. */
    void broughtTogether(List<String> replicas) {
        for (Operation operation : acknowledged) {
            if (!operation.holders.isEmpty()) {
                operation.holders = List.copyOf(replicas);
                operation.weakened = false;
            }
        }
    }

    /**
     * A write that only nodes took which had been let go by then, and did not know, may have stayed with them, and so may
     * one with w=1 when its node was let go later: those who let them go gave up what nobody else had.
     */
    void forgive(Collection<String> members) {
        for (Operation operation : acknowledged) {
            boolean alone = operation.byOldMembers || operation.w == 1;
            if (alone && Collections.disjoint(operation.holders, members)) {
                operation.holders = List.of();
            }
        }
    }

    /** Nothing but what somebody wrote, once, and nothing that was refused. */
    void checkValues(Seen seen) {
        for (Seen.Item item : seen.items()) {
            if (item.value() == null) {
                continue;
            }
            Operation operation = byValue.get(item.value());
            if (operation == null) {
                throw new Violation(
                        Promise.NO_VALUE_OUT_OF_NOWHERE,
                        "Key " + key + " shows " + item + ", which nobody wrote to it");
            }
            if (operation.outcome == Operation.Outcome.NOT_APPLIED) {
                throw new Violation(
                        Promise.NO_REFUSED_WRITE_APPEARS,
                        "Key " + key + " shows " + item + ", which was called not applied");
            }
            if (item.timestamp().millis() <= goneMillis && !mayHaveReturned(item)) {
                throw new Violation(
                        Promise.NO_DELETE_UNDONE,
                        "Key " + key + " shows " + item + ", although all nodes have removed its tombstone of "
                                + goneMillis);
            }
            checkWrittenOnce(item.value(), item.timestamp());
            long endMillis = item.timestamp().millis() + operation.ttlMillis;
            if (operation.ttlMillis > 0 && endMillis + ends.slackMillis() < ends.nowMillis()) {
                throw new Violation(
                        Promise.ENDED_VALUES_STAY_AWAY,
                        "Key " + key + " shows " + item + " at " + ends.nowMillis() + " after " + operation);
            }
        }
    }

    /** Whether the nodes may have forgotten the write: it has ended, or something replaced it that has. */
    private boolean mayBeForgotten(Operation operation) {
        long now = ends.nowMillis() + ends.slackMillis();
        return forgetful
                && operations.stream()
                        .anyMatch(other ->
                                other.hasExpired(now) && (other == operation || mayHaveReplaced(other, operation)));
    }

    private boolean mayHaveReplaced(Operation later, Operation earlier) {
        if (policy == ConflictPolicy.SIBLINGS) {
            return later.mayReplace(earlier);
        }
        return later.outcome != Operation.Outcome.NOT_APPLIED
                && (later.timestamp == null || later.timestamp.compareTo(earlier.timestamp) > 0);
    }

    /** What an acknowledged write replaced stays away, also when that write has ended and is forgotten. */
    private void checkStaysReplaced(Seen seen, int acknowledgements, int missedBy) {
        List<Operation> known = acknowledged.subList(0, acknowledgements);
        for (Seen.Item item : seen.items()) {
            int shown = item.value() == null ? -1 : known.indexOf(byValue.get(item.value()));
            if (shown < 0 || !isOnEnough(known.get(shown), missedBy)) {
                continue;
            }
            for (Operation later : known.subList(shown + 1, known.size())) {
                if (isOnEnough(later, missedBy) && later.timestamp.compareTo(item.timestamp()) > 0) {
                    throw new Violation(Promise.NO_DELETE_UNDONE, "Key " + key + " shows " + item + " after " + later);
                }
            }
        }
    }

    private boolean isOnEnough(Operation operation, int missedBy) {
        return operation.w > missedBy && operation.w >= ends.w() && !operation.isGone() && !operation.weakened;
    }

    /** See {@link History#purge}. */
    void purge(long deletedMillis, boolean gone) {
        forgottenMillis = Math.max(forgottenMillis, deletedMillis);
        goneMillis = gone ? Math.max(goneMillis, deletedMillis) : goneMillis;
        forgetShown();
    }

    /** See {@link History#deletesMayBePurged}. */
    void deletesMayBePurged(long nowMillis) {
        for (Operation delete : operations) {
            if (delete.value == null && delete.outcome != Operation.Outcome.NOT_APPLIED) {
                purge(
                        delete.timestamp == null ? Math.min(nowMillis, delete.latestMillis) : delete.timestamp.millis(),
                        false);
                mayLoseTombstone = true;
            }
        }
    }

    void purgedValuesMayReturn() {
        mayReturnMillis = forgottenMillis;
    }

    private boolean mayHaveReturned(Seen.Item item) {
        return item.timestamp().millis() <= mayReturnMillis;
    }

    /** @param enough a write that waited for so many replicas must not be set aside, unless its key has been purged since */
    void checkSetAside(String value, int enough) {
        Operation operation = byValue.get(value);
        if (operation != null
                && operation.isAcknowledged()
                && operation.w >= enough
                && !operation.byOldMembers
                && operation.timestamp.millis() > forgottenMillis
                && !mayBeForgotten(operation)) {
            throw new Violation(Promise.ONLY_DELETED_VALUES_SET_ASIDE, "Key " + key + " lost " + operation);
        }
    }

    /**
     * A read that must know those of the first so many acknowledged writes whose quorums its own meets.
     *
     * @param missedBy the most replicas that the read did not hear
     * @param ended whether it is a look at all replicas at rest: then nothing but a lost disk excuses a lost write
     */
    void checkKnows(Seen seen, int acknowledgements, int missedBy, boolean ended) {
        for (Operation operation : acknowledged.subList(0, acknowledgements)) {
            if (operation.w <= missedBy || operation.isGone() || (operation.weakened && !ended)) {
                continue;
            }
            if (operation.timestamp.millis() <= forgottenMillis || mayBeForgotten(operation)) {
                continue;
            }
            Promise promise = ended ? Promise.NO_ACKNOWLEDGED_WRITE_LOST : Promise.READS_SEE_ACKNOWLEDGED_WRITES;
            if (!operation.wasReplacedAtOnce() && !Operation.includes(seen.clock(), operation.clock)) {
                throw new Violation(promise, "Key " + key + " shows " + seen + ", which knows nothing of " + operation);
            }
            if (!shows(seen, operation) && !isReplaced(seen, operation)) {
                throw new Violation(
                        promise, "Key " + key + " shows " + seen + ", and nothing rightly replaced " + operation);
            }
        }
        checkDeletes(seen, acknowledgements, missedBy);
        if (forgetful && policy == ConflictPolicy.LWW) {
            checkStaysReplaced(seen, acknowledgements, missedBy);
        }
    }

    private static boolean shows(Seen seen, Operation operation) {
        for (Seen.Item item : seen.items()) {
            if (item.timestamp().equals(operation.timestamp) && Objects.equals(item.value(), operation.value)) {
                return true;
            }
        }
        return false;
    }

    private boolean isReplaced(Seen seen, Operation operation) {
        if (policy == ConflictPolicy.LWW) {
            return !seen.items().isEmpty() && seen.items().get(0).timestamp().compareTo(operation.timestamp) >= 0;
        }
        // A tombstone need not be shown: an answer without values says as much.
        boolean hiddenTombstone =
                operation.value == null && seen.items().stream().allMatch(item -> item.value() != null);
        return hiddenTombstone || operations.stream().anyMatch(other -> other.mayReplace(operation));
    }

    /** What an acknowledged write had seen and replaced is gone for good. */
    private void checkDeletes(Seen seen, int acknowledgements, int missedBy) {
        for (Seen.Item item : seen.items()) {
            Operation shown = item.value() == null ? null : byValue.get(item.value());
            if (shown == null || !shown.isAcknowledged() || mayHaveReturned(item)) {
                continue;
            }
            for (Operation later : acknowledged.subList(0, acknowledgements)) {
                boolean replaced =
                        later != shown && later.w > missedBy && later.covered.size() > 0 && later.mayReplace(shown);
                if (replaced && !later.isGone() && !later.weakened) {
                    throw new Violation(Promise.NO_DELETE_UNDONE, "Key " + key + " shows " + item + " after " + later);
                }
            }
        }
    }

    /** A read with blocking repair that must not know less than the first so many. */
    void checkNotBack(Seen seen, int readsShown) {
        if (forgetful) {
            return;
        }
        for (Seen earlier : shown.subList(0, Math.max(0, readsShown - forgotten))) {
            boolean mayBePurged = mayLoseTombstone
                    && earlier.items().stream()
                            .allMatch(item -> item.timestamp().millis() <= forgottenMillis);
            if (!mayBePurged && !Operation.includes(seen.clock(), earlier.clock())) {
                throw new Violation(
                        Promise.READS_NEVER_GO_BACK,
                        "Key " + key + " shows " + seen + " after a read had shown " + earlier);
            }
        }
    }

    /** Reads that went before count no more: a disk was lost, and with it perhaps what they had shown. */
    void forgetShown() {
        forgotten += shown.size();
        shown.clear();
    }
}
