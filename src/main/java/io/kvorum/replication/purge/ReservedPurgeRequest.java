package io.kvorum.replication.purge;

import io.kvorum.cluster.Exclusion;
import java.util.List;

/**
 * A request to a member in the purge of reserved keys; see {@link ReservedKeyPurge}. The member first raises its
 * promise floor. Its response has a boolean for each key, or is null if the member cannot take part at present.
 *
 * @param floorMillis the promise floor, in milliseconds since 1970. Only keys that have been unused since then may be
 *     removed
 * @param remove whether to remove the keys. If true, the response says which keys this request removed. If false, it
 *     says which keys may be removed
 * @param without the exclusion whose member the purge does not ask; null if it asks all holders
 */
public record ReservedPurgeRequest(long floorMillis, List<String> keys, boolean remove, Exclusion without) {
    public ReservedPurgeRequest {
        keys = List.copyOf(keys);
    }

    public ReservedPurgeRequest(long floorMillis, List<String> keys, boolean remove) {
        this(floorMillis, keys, remove, null);
    }
}
