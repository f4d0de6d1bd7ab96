package io.kvorum.request;

import io.kvorum.failure.KvorumException;

/** An event that is sent to a follower. A key's events never go back in time, but may repeat or skip states. */
public sealed interface WatchEvent {
    /** The id to resume from after handling this event; null if the previous id still applies. */
    default String id() {
        return null;
    }

    /**
     * The key has a value, or siblings.
     *
     * @param etag without quotes; null for siblings
     */
    record Put(ListEntry entry, String etag) implements WatchEvent {}

    /** The key has no value. */
    record Delete(String key) implements WatchEvent {}

    /** The key's value has expired. */
    record Expire(String key, String id) implements WatchEvent {}

    /** Announces that all keys will be sent. Any key not sent before the next {@link Synced} has no value. */
    record Resync(String id) implements WatchEvent {}

    /** The follower has been told of every write that was acknowledged before the node began to check that. */
    record Synced(String id) implements WatchEvent {}

    /**
     * The node has got further with loading the keys, so the follower should keep waiting for its first event.
     *
     * @param keys how many keys it has found so far
     */
    record Loading(int keys) implements WatchEvent {}

    /** A transient failure prevents the node from sending {@link Synced}. */
    record Stale(KvorumException cause) implements WatchEvent {}

    /** A permanent failure, which ends the stream. */
    record Failed(KvorumException cause) implements WatchEvent {}
}
