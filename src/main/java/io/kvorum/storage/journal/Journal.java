package io.kvorum.storage.journal;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A numbered list of the durable changes to watched keys, in bounded memory. Each key has one entry, at the position of
 * its last change.
 *
 * <p>Nodes that serve watches subscribe to filters, and poll for the matching keys that have changed. The journal keeps
 * recording a filter for ten minutes after its last subscription, so that a client can resume its watch through any
 * node. Used by one thread at a time.
 */
public final class Journal {
    /** Serving nodes renew their subscriptions every few seconds. */
    private static final long SUBSCRIPTION_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long RECORDING_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final int MAX_SUBSCRIBERS = 4_096;
    private static final int PAGE_KEYS = 4_096;

    /** Estimates of the heap that an entry and a recording use, in addition to the text of the key or prefix. */
    private static final int ENTRY_BYTES = 240;

    private static final int RECORDING_BYTES = 360;

    private final long maxBytes;
    private final Clock clock;
    private final Consumer<String> wake;
    private final KeyFilterMap<Recording> recordings = new KeyFilterMap<>();
    private final Map<String, Subscriber> subscribers = new HashMap<>();
    private final Map<String, Entry> byKey = new HashMap<>();
    private final TreeMap<Long, Entry> byPosition = new TreeMap<>();
    private long position;
    private long entryBytes;
    private long recordingBytes;

    /**
     * The keys that changed for one subscriber.
     *
     * @param next the position at which the next poll continues; the journal's position unless more keys are left
     * @param droppedUpTo the position of the last entry that was dropped before the subscriber had polled it, or 0 if
     *     there is none
     */
    public record Page(List<String> keys, long next, long droppedUpTo) {}

    /** The last change of one key, with the subscribers that must be told of it. */
    private record Entry(String key, long position, List<Subscriber> subscribers) {}

    /**
     * One node's subscription to one filter. The position {@code since} distinguishes it from every other subscription
     * in this journal.
     */
    private record Subscription(long since, long renewedNanos) {}

    private static final class Recording {
        private final KeyFilter filter;
        private final Map<Subscriber, Subscription> subscriptions = new LinkedHashMap<>(2);
        /** Every change after this position still has its entry. */
        private long floor;

        private long renewedNanos;

        Recording(KeyFilter filter, long floor) {
            this.filter = filter;
            this.floor = floor;
        }
    }

    private static final class Subscriber {
        private final String node;
        /** The position of the last change for this subscriber. */
        private long last;
        /** The position of the last entry for this subscriber that was dropped. */
        private long floor;
        /** The subscriber has received all entries up to this position. */
        private long polled;

        private long seenNanos;

        Subscriber(String node) {
            this.node = node;
        }
    }

    /**
     * Creates a journal that records nothing until the first subscription.
     *
     * @param maxBytes the heap limit; half is for the entries, and half for the filters
     * @param wake receives the name of each subscribing node for which a key has changed
     */
    public Journal(long maxBytes, Clock clock, Consumer<String> wake) {
        this.maxBytes = maxBytes;
        this.clock = clock;
        this.wake = wake;
    }

    /** Whether any key is being recorded. */
    public boolean isRecording() {
        return !recordings.isEmpty();
    }

    /** Whether this key is being recorded. */
    public boolean isRecording(String key) {
        return !recordings.matching(key).isEmpty();
    }

    /** The position of the last change. */
    public long position() {
        return position;
    }

    /** Notes that a write of this key became durable, or that its value was removed. */
    public void changed(String key) {
        List<Recording> matching = recordings.matching(key);
        if (matching.isEmpty()) {
            return;
        }
        Entry entry = new Entry(key, ++position, new ArrayList<>(1));
        Entry before = byKey.put(key, entry);
        if (before == null) {
            entryBytes += bytes(key, ENTRY_BYTES);
        } else {
            byPosition.remove(before.position());
            before.subscribers().stream()
                    .filter(subscriber -> subscriber.polled < before.position())
                    .forEach(subscriber -> address(entry, subscriber));
        }
        byPosition.put(position, entry);
        for (Recording recording : matching) {
            recording.subscriptions.keySet().forEach(subscriber -> address(entry, subscriber));
        }
        while (entryBytes > maxBytes / 2) {
            dropOldestEntry();
        }
    }

    private void address(Entry entry, Subscriber subscriber) {
        if (subscriber.last < entry.position()) {
            subscriber.last = entry.position();
            entry.subscribers().add(subscriber);
            wake.accept(subscriber.node);
        }
    }

    private void dropOldestEntry() {
        Entry oldest = byPosition.pollFirstEntry().getValue();
        byKey.remove(oldest.key());
        entryBytes -= bytes(oldest.key(), ENTRY_BYTES);
        oldest.subscribers().forEach(subscriber -> subscriber.floor = oldest.position());
        for (Recording recording : recordings.matching(oldest.key())) {
            recording.floor = Math.max(recording.floor, oldest.position());
        }
    }

    private static long bytes(String text, int overhead) {
        return overhead + 2L * text.length();
    }

    /**
     * Begins or renews a subscription.
     *
     * @return a number that stays the same for as long as the subscription lasts without interruption
     */
    public long subscribe(String node, KeyFilter filter) {
        Subscriber subscriber = subscriber(node);
        Recording recording = recordings.get(filter);
        if (recording == null) {
            recording = new Recording(filter, ++position);
            recordingBytes += bytes(filter.prefix(), RECORDING_BYTES);
        }
        Subscription before = recording.subscriptions.get(subscriber);
        long since = before == null ? ++position : before.since();
        recording.renewedNanos = clock.nanoTime();
        recording.subscriptions.put(subscriber, new Subscription(since, recording.renewedNanos));
        recordings.put(filter, recording);
        while (recordingBytes > maxBytes / 2 && recordings.values().size() > 1) {
            drop(recordings.values().iterator().next());
        }
        return since;
    }

    private void drop(Recording recording) {
        recordings.remove(recording.filter);
        recordingBytes -= bytes(recording.filter.prefix(), RECORDING_BYTES);
    }

    private Subscriber subscriber(String node) {
        if (subscribers.size() == MAX_SUBSCRIBERS && !subscribers.containsKey(node)) {
            throw new KvorumException(
                    FailureCode.OVERLOADED,
                    "A replica has reached its limit of " + MAX_SUBSCRIBERS + " watch subscribers. Try again later");
        }
        Subscriber subscriber = subscribers.computeIfAbsent(node, Subscriber::new);
        subscriber.seenNanos = clock.nanoTime();
        return subscriber;
    }

    /** The position of the last change that matches the node's subscriptions, or 0 before the first. */
    public long lastChangeFor(String node) {
        return subscriber(node).last;
    }

    /** The position up to which the node has received its changes. */
    public long polledBy(String node) {
        return subscriber(node).polled;
    }

    /** Returns the keys that match the node's subscriptions and changed after this position. */
    public Page poll(String node, long after) {
        Subscriber subscriber = subscriber(node);
        subscriber.polled = after;
        long droppedUpTo = after < subscriber.floor ? subscriber.floor : 0;
        List<String> keys = new ArrayList<>();
        if (after < subscriber.last) {
            for (Entry entry : byPosition.tailMap(after, false).values()) {
                if (keys.size() == PAGE_KEYS) {
                    return new Page(keys, entry.position() - 1, droppedUpTo);
                }
                if (entry.subscribers().contains(subscriber)) {
                    keys.add(entry.key());
                }
            }
        }
        return new Page(keys, position, droppedUpTo);
    }

    /**
     * Returns the keys that match a filter and changed after this position, or empty if the journal does not reach back
     * that far.
     */
    public Optional<List<String>> changedSince(KeyFilter filter, long after) {
        Recording recording = recordings.get(filter);
        if (recording == null || after < recording.floor) {
            return Optional.empty();
        }
        if (filter.exact()) {
            Entry entry = byKey.get(filter.prefix());
            return Optional.of(entry != null && entry.position() > after ? List.of(entry.key()) : List.of());
        }
        return Optional.of(byPosition.tailMap(after, false).values().stream()
                .map(Entry::key)
                .filter(filter::matches)
                .toList());
    }

    /**
     * Drops the subscriptions, filters and subscribers that have not been renewed. Returns true if any remain, so that
     * another call is needed.
     */
    public boolean expire() {
        long now = clock.nanoTime();
        for (Recording recording : List.copyOf(recordings.values())) {
            recording.subscriptions.values().removeIf(one -> now - one.renewedNanos() > SUBSCRIPTION_NANOS);
            if (now - recording.renewedNanos > RECORDING_NANOS) {
                drop(recording);
            }
        }
        subscribers.values().removeIf(subscriber -> now - subscriber.seenNanos > RECORDING_NANOS);
        while (recordings.isEmpty() && !byPosition.isEmpty()) {
            dropOldestEntry();
        }
        return !recordings.isEmpty() || !subscribers.isEmpty();
    }
}
