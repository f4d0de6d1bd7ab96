package io.kvorum.replication.purge;

import java.util.List;

/**
 * What a member is asked in the purge of reserved keys; see {@link ReservedKeyPurge}. The member first raises its promise floor. It
 * answers with a boolean for each key, or with nothing when it cannot take part at present.
 *
 * @param floorMillis the promise floor, since 1970; only keys that have been unused since then may go
 * @param remove whether to remove the keys. The answer then tells which ones this call has removed, and otherwise which may go
 */
public record ReservedPurgeRequest(long floorMillis, List<String> keys, boolean remove) {
    public ReservedPurgeRequest {
        keys = List.copyOf(keys);
    }
}
