package io.kvorum.storage.table;

import io.kvorum.request.KnownVersions;
import io.kvorum.request.ListedValue;
import java.util.List;

/**
 * One entry of a key listing.
 *
 * @param dots a hash that is equal on all replicas that hold the same version of the key; see {@link Packer#hashOfDots(Packed)}
 * @param values the siblings that are neither tombstones nor expired, latest first
 */
public record ListedKey(String key, long dots, List<ListedValue> values) {
    /** See {@link KnownVersions}. */
    public long version() {
        return KnownVersions.versionOf(key, dots, values);
    }
}
