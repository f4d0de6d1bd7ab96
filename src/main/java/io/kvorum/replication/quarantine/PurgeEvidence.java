package io.kvorum.replication.quarantine;

import io.kvorum.quorum.QuorumSpec;
import io.kvorum.storage.metadata.PurgeHorizon;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Record;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The responses of a key's other replicas about one record from old files, and the verdict on each of its values.
 *
 * <p>A <em>witness</em> is a replica that has lost no data. For each acknowledged write, any N - W + 1 witnesses
 * include one that accepted it. So if that many witnesses lack a value, the value was either deleted and purged, or
 * never acknowledged by W replicas.
 */
final class PurgeEvidence {
    private final PurgeHorizon ownHorizon;
    private final ConflictPolicy policy;
    private int witnessesNeeded;
    private final List<PurgeHorizon> horizons = new ArrayList<>();
    private final List<Sibling> theirValues = new ArrayList<>();
    private final Set<String> awaited = new TreeSet<>();
    private final Set<String> unsure = new TreeSet<>();
    private final Map<String, PurgeHorizon> unverified = new TreeMap<>();
    private boolean trustsEachHorizon;
    private Versioned merged;
    private int witnesses;

    /** What to do with a value. */
    enum Verdict {
        /** No purge can have removed the value. */
        KEEP,
        /** The value may have been purged, but too many replicas have lost data for that ever to be decided. */
        KEEP_IN_DOUBT,
        /**
         * The value was either purged, or lost with a former member. No other member has lost data, so the purged value
         * must not return, and only the operator can decide.
         */
        WAIT_FOR_OPERATOR,
        /** A replica that has not responded yet may hold the value. */
        WAIT,
        /**
         * The value was purged, or never reached a majority. The two cases look the same, so the value must not be
         * destroyed.
         */
        SET_ASIDE
    }

    /**
     * Begins with no responses.
     *
     * @param otherReplicas how many replicas the key has besides this node
     */
    PurgeEvidence(Versioned own, PurgeHorizon ownHorizon, ConflictPolicy policy, QuorumSpec spec, int otherReplicas) {
        this.merged = own;
        this.ownHorizon = ownHorizon;
        this.policy = policy;
        // A client may ask for a majority where the configured W is higher.
        this.witnessesNeeded = Math.min(spec.n() - Math.min(spec.w(), spec.majority()) + 1, otherReplicas);
    }

    /** Lets the witnesses decide that {@link CheckVariant.Shortcuts#witnesses} has named. All of them must be asked. */
    void trustComparedWitnesses() {
        witnessesNeeded = 1;
    }

    /** Adds the response of a witness, which holds the given record or none. */
    void witnessed(PurgeHorizon horizon, Record theirsOrNull) {
        witnesses++;
        horizons.add(horizon);
        held(theirsOrNull);
    }

    /**
     * Adds the response of a replica that has not heard all members since its start, so that its own files may be old. It
     * is a witness for the values that its horizon reaches, because its files are younger than those.
     */
    void unverified(String node, PurgeHorizon horizon, Record theirsOrNull) {
        unverified.put(node, horizon);
        horizons.add(horizon);
        held(theirsOrNull);
    }

    /**
     * Lets the replicas that serve the key rule out a purge without the others. Each of them has taken part in every
     * purge of the key, or has inherited the horizon of a replica that has.
     */
    void trustEachHorizon() {
        trustsEachHorizon = true;
    }

    /** Adds a replica that has lost data, and cannot tell what it held. Its purge horizon is still valid. */
    void abstained(PurgeHorizon horizon) {
        horizons.add(horizon);
    }

    /** Adds a replica that has lost nothing, but cannot get what a former member held. */
    void cannotTell(String node, PurgeHorizon horizon) {
        unsure.add(node);
        horizons.add(horizon);
    }

    /** The replicas that were added with {@link #cannotTell}. */
    Set<String> unsure() {
        return unsure;
    }

    /** Adds a replica's record without counting the replica as a witness, so a null record proves nothing. */
    void held(Record theirsOrNull) {
        if (theirsOrNull != null) {
            theirValues.addAll(theirsOrNull.versioned().values());
            merged = merged.merge(theirsOrNull.versioned(), policy);
        }
    }

    /** Adds a replica that has not responded, or that will know more later. */
    void await(String node) {
        awaited.add(node);
    }

    Set<String> awaited() {
        Set<String> all = new TreeSet<>(awaited);
        all.addAll(unverified.keySet());
        return all;
    }

    /** This node's record, merged with all responses. */
    Versioned merged() {
        return merged;
    }

    Verdict verdict(Sibling value) {
        // A purge leaves behind neither the value nor an earlier one, so a replica with such a value disproves a purge.
        if (theirValues.stream().anyMatch(theirs -> theirs.timestamp().compareTo(value.timestamp()) <= 0)) {
            return Verdict.KEEP;
        }
        boolean isCovered = horizons.stream().anyMatch(horizon -> horizon.covers(value, ownHorizon));
        if (!isCovered && (awaited.isEmpty() || (trustsEachHorizon && witnesses + unverified.size() > 0))) {
            return Verdict.KEEP;
        }
        if (!awaited.isEmpty()) {
            return Verdict.WAIT;
        }
        long younger = unverified.values().stream()
                .filter(horizon -> horizon.covers(value, ownHorizon))
                .count();
        if (witnesses + younger >= witnessesNeeded) {
            return Verdict.SET_ASIDE;
        }
        if (younger < unverified.size()) {
            return Verdict.WAIT;
        }
        return unsure.isEmpty() ? Verdict.KEEP_IN_DOUBT : Verdict.WAIT_FOR_OPERATOR;
    }
}
