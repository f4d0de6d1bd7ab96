package io.kvorum.testing;

import io.kvorum.replication.ReplicationListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** A {@link ReplicationListener} that records each event as a short string, such as {@code repaired node3}. */
public final class RecordedEvents implements ReplicationListener {
    private final List<String> events = new ArrayList<>();

    @Override
    public void requestEnded(Kind kind, Result result) {
        events.add(kind + " " + result);
    }

    @Override
    public void roundEnded(boolean written) {
        events.add(written ? "round done" : "round failed");
    }

    @Override
    public void repaired(String node) {
        events.add("repaired " + node);
    }

    @Override
    public void repairFailed(String node) {
        events.add("repair failed " + node);
    }

    @Override
    public void forwarded(String node) {
        events.add("forwarded " + node);
    }

    @Override
    public void hedged(String node) {
        events.add("hedged " + node);
    }

    @Override
    public void hintsDelivered(String node) {
        events.add("redelivered " + node);
    }

    @Override
    public void hintDropped(String node) {
        events.add("dropped " + node);
    }

    @Override
    public void comparing(Set<String> nodes) {
        events.add("comparing " + new TreeSet<>(nodes));
    }

    @Override
    public void compared(Set<String> nodes, long records, long repaired) {
        events.add("compared " + records + " with " + new TreeSet<>(nodes) + ", repaired " + repaired);
    }

    @Override
    public void removed(int records) {
        events.add("removed");
    }

    @Override
    public void cleanedUp(long records) {
        events.add("cleaned up " + records);
    }

    @Override
    public void expiredRecordPurged() {
        events.add("forgotten");
    }

    @Override
    public void purged(int tombstones) {
        events.add("purged " + tombstones);
    }

    @Override
    public void purgeEnded(long removed, Set<String> silent, Set<String> down) {
        events.add("purge ended " + removed + " " + silent);
    }

    /** Returns all events so far, oldest first. */
    public List<String> all() {
        return events;
    }

    /** Returns how often exactly this event was recorded. */
    public long count(String event) {
        return events.stream().filter(event::equals).count();
    }
}
