package io.kvorum.replication.watch;

import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Layout;
import io.kvorum.ring.KeyRanges;
import io.kvorum.storage.journal.KeyFilter;
import java.util.List;
import java.util.Map;

/**
 * The members on which a watch depends in one layout. A watch of one key depends only on that key's replicas. A watch of
 * a prefix depends on every range, because keys are hashed.
 */
record WatchScope(KeyFilter filter, Layout layout) {
    /** The members that may replicate a watched key, in both layouts during a move. */
    List<String> members() {
        return filter.exact() ? layout.replicas(filter.prefix()) : layout.nodes();
    }

    /**
     * Whether every acknowledged write of a watched key is on at least one of the given members.
     *
     * @param holding the members, each with the key ranges that it serves
     */
    boolean isCoveredBy(Map<String, KeyRanges> holding) {
        if (!filter.exact()) {
            return layout.isCoveredBy(holding, QuorumSpec::monotonicR);
        }
        String key = filter.prefix();
        return layout.quorum(key, QuorumSpec::monotonicR)
                .isReachedBy(node -> holding.getOrDefault(node, KeyRanges.NONE).contains(key));
    }

    /** How many replicas the watch needs, for error messages. */
    String required() {
        return filter.exact()
                ? layout.quorum(filter.prefix(), QuorumSpec::monotonicR).toString()
                : layout.spec().monotonicR() + " for each key";
    }
}
