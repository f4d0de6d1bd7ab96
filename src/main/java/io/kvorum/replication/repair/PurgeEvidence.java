package io.kvorum.replication.repair;

import io.kvorum.storage.metadata.PurgeHorizon;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Record;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import java.util.ArrayList;
import java.util.List;

/** What the other replicas say about one record from old files. */
final class PurgeEvidence {
    private final PurgeHorizon ownHorizon;
    private final ConflictPolicy policy;
    private final List<PurgeHorizon> horizons = new ArrayList<>();
    private final List<Sibling> theirValues = new ArrayList<>();
    private Versioned merged;

    PurgeEvidence(Versioned own, PurgeHorizon ownHorizon, ConflictPolicy policy) {
        this.merged = own;
        this.ownHorizon = ownHorizon;
        this.policy = policy;
    }

    void answered(PurgeHorizon horizon, Record theirsOrNull) {
        horizons.add(horizon);
        if (theirsOrNull != null) {
            theirValues.addAll(theirsOrNull.versioned().values());
            merged = merged.merge(theirsOrNull.versioned(), policy);
        }
    }

    /** The record together with all answers. */
    Versioned merged() {
        return merged;
    }

    /** Whether a replica holds this value or an earlier one. No purge would have left that behind. */
    boolean rulesOutPurge(Sibling value) {
        return theirValues.stream().anyMatch(theirs -> theirs.timestamp().compareTo(value.timestamp()) <= 0);
    }

    /** A write that never reached another replica looks the same, so such a value must not be destroyed. */
    boolean suggestsPurge(Sibling value) {
        return !rulesOutPurge(value) && horizons.stream().anyMatch(horizon -> horizon.covers(value, ownHorizon));
    }
}
