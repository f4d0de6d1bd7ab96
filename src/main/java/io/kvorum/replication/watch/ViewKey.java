package io.kvorum.replication.watch;

import io.kvorum.request.WatchEvent.Put;
import io.kvorum.storage.journal.Fingerprint;
import io.kvorum.version.Expiry;

/** A view's state of one key. Only {@link ViewKeys} changes it. */
final class ViewKey {
    final String key;
    long fingerprint = Fingerprint.NO_VALUE;
    /** The key's position in the view's order of changes; 0 if it has never had a value. */
    long changedAt;
    /**
     * The {@link View#step} at which a read last showed more than this node's own record held; 0 once that record has
     * caught up.
     */
    long aheadAt;
    /** The earliest expiry of the key's values. */
    long expiresMillis = Expiry.NEVER_MILLIS;
    /** Whether the key has no value because its last value expired. */
    boolean expired;
    /** The event without values; null while the key has no value. */
    Put put;
    /** The event with values; null while the values are not cached. */
    Put putWithValues;

    ViewKey(String key) {
        this.key = key;
    }

    boolean hasValue() {
        return put != null;
    }

    /** Whether the key has values that are not cached. */
    boolean lacksValues() {
        return hasValue() && putWithValues == null;
    }
}
