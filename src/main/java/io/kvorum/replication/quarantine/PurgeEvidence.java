package io.kvorum.replication.quarantine;

import io.kvorum.quorum.QuorumSpec;
import io.kvorum.storage.metadata.PurgeHorizon;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Record;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides what becomes of the values of one record from old files, by what the key's other replicas say.
 *
 * <p>A <em>witness</em> is a replica that has lost nothing. Any N - W + 1 witnesses include one that took each acknowledged write. So if
 * that many lack a value, it has either been deleted and purged, or was never acknowledged by W replicas.
 */
final class PurgeEvidence {
    private final PurgeHorizon ownHorizon;
    private final ConflictPolicy policy;
    private final int witnessesNeeded;
    private final List<PurgeHorizon> horizons = new ArrayList<>();
    private final List<Sibling> theirValues = new ArrayList<>();
    private final Set<String> awaited = new TreeSet<>();
    private Versioned merged;
    private int witnesses;

    /** What to do with a value. */
    enum Verdict {
        /** No purge can have removed the value. */
        KEEP,
        /** The value may have been purged, but too many replicas have lost data for anybody ever to tell. */
        KEEP_IN_DOUBT,
        /** A replica that has not answered yet may hold the value. */
        WAIT,
        /** The value was purged, or never reached a majority. The two look the same, so it must not be destroyed. */
        SET_ASIDE
    }

    /** @param otherReplicas how many replicas the key has besides this node */
    PurgeEvidence(Versioned own, PurgeHorizon ownHorizon, ConflictPolicy policy, QuorumSpec spec, int otherReplicas) {
        this.merged = own;
        this.ownHorizon = ownHorizon;
        this.policy = policy;
        // A client may ask for a majority where the configured W is higher.
        this.witnessesNeeded = Math.min(spec.n() - Math.min(spec.w(), spec.majority()) + 1, otherReplicas);
    }

    /** A witness holds this record, or none. */
    void witnessed(PurgeHorizon horizon, Record theirsOrNull) {
        witnesses++;
        horizons.add(horizon);
        held(theirsOrNull);
    }

    /** A replica has lost data, and cannot tell what it held. What it remembers of purges still holds. */
    void abstained(PurgeHorizon horizon) {
        horizons.add(horizon);
    }

    /** A replica holds this record. If it holds none, that proves nothing. */
    void held(Record theirsOrNull) {
        if (theirsOrNull != null) {
            theirValues.addAll(theirsOrNull.versioned().values());
            merged = merged.merge(theirsOrNull.versioned(), policy);
        }
    }

    /** A replica is silent, or will know more later. */
    void await(String node) {
        awaited.add(node);
    }

    Set<String> awaited() {
        return awaited;
    }

    /** The record together with all answers. */
    Versioned merged() {
        return merged;
    }

    Verdict verdict(Sibling value) {
        // A purge leaves behind neither the value nor an earlier one.
        if (theirValues.stream().anyMatch(theirs -> theirs.timestamp().compareTo(value.timestamp()) <= 0)) {
            return Verdict.KEEP;
        }
        if (!awaited.isEmpty()) {
            return Verdict.WAIT;
        }
        if (horizons.stream().noneMatch(horizon -> horizon.covers(value, ownHorizon))) {
            return Verdict.KEEP;
        }
        return witnesses >= witnessesNeeded ? Verdict.SET_ASIDE : Verdict.KEEP_IN_DOUBT;
    }
}
