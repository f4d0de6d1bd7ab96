package io.kvorum.replication.purge;

import io.kvorum.version.RecordDigest;
import java.util.List;

/**
 * What a node is asked of tombstones that have been kept long enough; see {@link TombstonePurge}. Answered with a list of
 * booleans, one for each; or with nothing while something older may be under way to the node, and when it keeps its tombstones
 * for ever.
 *
 * @param remove whether to remove them. The answer then tells which ones this call has removed. Otherwise it tells of which keys the node
 *     holds nothing else, neither on disk nor on its way there
 */
public record PurgeRequest(List<Tombstone> tombstones, boolean remove) {
    /**
     * A tombstone.
     *
     * @param digest of the record
     * @param millis when the key was deleted, since 1970
     */
    public record Tombstone(String key, RecordDigest digest, long millis) {}

    public PurgeRequest {
        tombstones = List.copyOf(tombstones);
    }
}
