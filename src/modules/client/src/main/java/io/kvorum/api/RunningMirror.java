package io.kvorum.api;

import io.kvorum.client.KeyEntry;
import io.kvorum.client.KvClientException;
import io.kvorum.client.KvMirror;
import io.kvorum.client.MirrorStatus;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Adapts a {@link KvMirror} to this package's types. */
final class RunningMirror implements Mirror {
    private final KvMirror mirror;
    private final Conversion conversion;

    RunningMirror(KvMirror mirror, Conversion conversion) {
        this.mirror = mirror;
        this.conversion = conversion;
    }

    @Override
    public Optional<Entry> getEntry(String key) {
        return entry(read(() -> mirror.get(key)));
    }

    private static <T> T read(Supplier<T> access) {
        try {
            return access.get();
        } catch (KvClientException failure) {
            throw ExceptionTranslator.of(failure);
        }
    }

    private Optional<Entry> entry(KeyEntry entry) {
        return Optional.ofNullable(entry).map(found -> Entry.of(found, conversion));
    }

    @Override
    public Map<String, Entry> asMap() {
        return Collections.unmodifiableMap(new View());
    }

    @Override
    public Status status() {
        return status(mirror.status());
    }

    private static Status status(MirrorStatus status) {
        boolean hasEnded = status.state() == MirrorStatus.State.ENDED;
        return new Status(status.current(), hasEnded, status.syncedAt(), Objects.toString(status.reason(), ""));
    }

    @Override
    public Mirror onChange(BiConsumer<String, Optional<Entry>> listener) {
        mirror.onChange(change -> listener.accept(change.key(), entry(change.after())));
        return this;
    }

    @Override
    public Mirror onStatus(Consumer<Status> listener) {
        mirror.onStatus(status -> listener.accept(status(status)));
        return this;
    }

    @Override
    public void close() {
        mirror.close();
    }

    /** A live view of the mirror. Its streams have no known size, because keys may be added or removed while they run. */
    private final class View extends AbstractMap<String, io.kvorum.api.Entry> {
        @Override
        public io.kvorum.api.Entry get(Object key) {
            return key instanceof String text ? getEntry(text).orElse(null) : null;
        }

        @Override
        public boolean containsKey(Object key) {
            return get(key) != null;
        }

        @Override
        public Set<String> keySet() {
            return new Converted<>(io.kvorum.api.Entry::key) {
                @Override
                public boolean contains(Object key) {
                    return containsKey(key);
                }
            };
        }

        @Override
        public Collection<io.kvorum.api.Entry> values() {
            return new Converted<>(entry -> entry);
        }

        @Override
        public Set<Map.Entry<String, io.kvorum.api.Entry>> entrySet() {
            return new Converted<>(entry -> Map.entry(entry.key(), entry));
        }
    }

    private class Converted<T> extends AbstractSet<T> {
        private final Function<Entry, T> element;

        Converted(Function<Entry, T> element) {
            this.element = element;
        }

        @Override
        public Iterator<T> iterator() {
            return read(() -> mirror.asMap().values().stream())
                    .map(entry -> element.apply(Entry.of(entry, conversion)))
                    .iterator();
        }

        @Override
        public Spliterator<T> spliterator() {
            return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED | Spliterator.CONCURRENT);
        }

        @Override
        public int size() {
            return read(() -> mirror.asMap().size());
        }
    }
}
