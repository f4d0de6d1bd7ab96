package io.kvorum.replication.purge;

import java.util.List;

/**
 * A request to a member in the purge of reserved keys; see {@link ReservedKeyPurge}. The member first raises its
 * promise floor. Its response has a boolean for each key, or is null if the member cannot take part at present.
 *
 * @param floorMillis the promise floor, in milliseconds since 1970. Only keys that have been unused since then may be
 *     removed
 * @param remove whether to remove the keys. If true, the response says which keys this request removed. If false, it
 *     says which keys may be removed
 */
public record ReservedPurgeRequest(long floorMillis, List<String> keys, boolean remove) {
    public ReservedPurgeRequest {
        keys = List.copyOf(keys);
    }
}
