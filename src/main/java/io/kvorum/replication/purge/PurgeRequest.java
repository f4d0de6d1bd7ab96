package io.kvorum.replication.purge;

import io.kvorum.cluster.Exclusion;
import io.kvorum.version.RecordDigest;
import java.util.List;

/**
 * A request to a member about tombstones that have been kept long enough; see {@link TombstonePurge}. The response has
 * a boolean for each tombstone. It is null while an older record may be in transit to the member, and if the member
 * keeps its tombstones forever.
 *
 * @param remove whether to remove the tombstones. If true, the response says which ones this request removed. If false,
 *     it says for which keys the member holds nothing else, neither on disk nor waiting to be written
 * @param without the exclusion whose member the purge does not ask; null if it asks all holders
 */
public record PurgeRequest(List<Tombstone> tombstones, boolean remove, Exclusion without) {
    /**
     * The identity of one tombstone.
     *
     * @param digest the digest of the tombstone's record
     * @param millis when the key was deleted, in milliseconds since 1970
     */
    public record Tombstone(String key, RecordDigest digest, long millis) {}

    public PurgeRequest {
        tombstones = List.copyOf(tombstones);
    }

    public PurgeRequest(List<Tombstone> tombstones, boolean remove) {
        this(tombstones, remove, null);
    }

    List<String> keys() {
        return tombstones.stream().map(Tombstone::key).toList();
    }
}
