package io.kvorum.replication.watch;

import io.kvorum.request.WatchEvent.Put;
import io.kvorum.storage.journal.Fingerprint;
import io.kvorum.version.Expiry;

/** What a view holds of one key. Only {@link ViewKeys} changes it. */
final class ViewKey {
    final String key;
    long fingerprint = Fingerprint.NO_VALUE;
    /** Its place in the view's order of changes; 0 while it never had a value. */
    long changedAt;
    /** When a read last showed more than this node's own record held, see {@link View#step}; 0 once the record has caught up. */
    long aheadAt;
    /** When its first value ends. */
    long expiresMillis = Expiry.NEVER_MILLIS;
    /** Whether it has no value because the last one ended. */
    boolean expired;
    /** The event without values; null while the key has no value. */
    Put put;
    /** The event with values; null while these are not cached. */
    Put putWithValues;

    ViewKey(String key) {
        this.key = key;
    }

    boolean hasValue() {
        return put != null;
    }
}
