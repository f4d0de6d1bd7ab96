package io.kvorum.replication;

import io.kvorum.request.Directory;
import io.kvorum.request.KnownVersions;

/**
 * A list's request to one node for its keys that hold a value, in UTF-8 byte order.
 *
 * @param prefix the prefix of all requested keys
 * @param after only keys after this one are returned; it need not exist. Null to start at the beginning
 * @param maxKeys the maximum number of keys, at least 1
 * @param maxBytes the maximum total size of the keys. The first key is returned regardless
 * @param directory if not null, only the first key of each subdirectory is returned, and no key of the subdirectory
 *     that contains {@code after}
 * @param withRecords whether the local storage should add {@link KeysResponse#records}; not sent to peers
 * @param known the versions whose records are not wanted, or null; not sent to peers
 */
public record KeysRequest(
        String prefix,
        String after,
        int maxKeys,
        long maxBytes,
        Directory directory,
        boolean withRecords,
        KnownVersions known) {
    /** Creates a request for keys without their records. */
    public KeysRequest(String prefix, String after, int maxKeys, long maxBytes, Directory directory) {
        this(prefix, after, maxKeys, maxBytes, directory, false, null);
    }

    /** Creates a request for all keys with the prefix, regardless of subdirectories. */
    public KeysRequest(String prefix, String after, int maxKeys, long maxBytes) {
        this(prefix, after, maxKeys, maxBytes, null);
    }
}
