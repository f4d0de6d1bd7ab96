package io.kvorum.api;

import java.util.Optional;

/**
 * An event of a watch. Events for one key never go back in time, but may be repeated and may skip intermediate states.
 * Events for different keys are unordered.
 */
public final class WatchEvent {
    /** The kinds of events. */
    public enum Type {
        /** The key has a new value. */
        PUT,
        /** The key has no value. */
        DELETE,
        /** The key has expired. A watch that has switched nodes may report {@link #DELETE} instead. */
        EXPIRE,
        /** The full state follows. Any key without a {@link #PUT} before the next {@link #SYNCED} has no value. */
        RESYNC,
        /** The watch has reported all writes acknowledged up to a moment ago. Sent every 5 seconds. */
        SYNCED,
        /** The watch may be behind until the next {@link #SYNCED}. It catches up automatically. */
        STALE
    }

    private final io.kvorum.client.WatchEvent event;
    private final Conversion conversion;

    WatchEvent(io.kvorum.client.WatchEvent event, Conversion conversion) {
        this.event = event;
        this.conversion = conversion;
    }

    /** Returns the kind of event. */
    public Type type() {
        return Type.valueOf(event.type().name());
    }

    /** Returns the key of a {@code PUT}, {@code DELETE} or {@code EXPIRE}, and null for other events. */
    public String key() {
        return event.key();
    }

    /** Returns the new entry of a {@code PUT}, and empty for other events. */
    public Optional<Entry> entry() {
        return Optional.ofNullable(event.entry()).map(entry -> Entry.of(entry, conversion));
    }

    /**
     * Returns the id to pass to {@link WatchOptions#since}. It is present for {@code SYNCED}, {@code RESYNC} and
     * {@code EXPIRE}.
     */
    public Optional<String> id() {
        return Optional.ofNullable(event.id());
    }

    /** Returns why the watch is {@code STALE}, and empty for other events. */
    public Optional<KvorumException> problem() {
        return Optional.ofNullable(event.problem()).map(ExceptionTranslator::of);
    }

    @Override
    public String toString() {
        return key() == null ? type().name() : type() + " " + key();
    }
}
