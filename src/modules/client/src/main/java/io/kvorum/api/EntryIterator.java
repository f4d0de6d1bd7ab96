package io.kvorum.api;

import io.kvorum.client.KeyEntry;
import io.kvorum.client.KeyStream;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Supplier;

/** A blocking iterator over a {@link KeyStream}, for one thread. Between portions, the stream is paused and holds no resources. */
final class EntryIterator implements Iterator<KeyEntry> {
    private static final int PORTION_KEYS = 1000;
    private static final long PORTION_BYTES = 4 << 20;

    private record Portion(List<KeyEntry> entries, boolean isLast) {}

    private final String name;
    private final Supplier<KeyStream> open;
    private final CallRunner caller;

    private KeyStream stream;
    private Iterator<KeyEntry> portion = Collections.emptyIterator();
    private boolean isLast;
    private RuntimeException failure;

    EntryIterator(String name, Supplier<KeyStream> open, CallRunner caller) {
        this.name = name;
        this.open = open;
        this.caller = caller;
    }

    @Override
    public boolean hasNext() {
        while (!portion.hasNext() && !isLast) {
            // Continuing after an interrupt would skip the portion that was in flight.
            if (failure != null) {
                throw failure;
            }
            try {
                Portion next = caller.await(Call.read(name, this::nextPortion, read -> read));
                portion = next.entries().iterator();
                isLast = next.isLast();
            } catch (RuntimeException e) {
                failure = e;
            }
        }
        return portion.hasNext();
    }

    @Override
    public KeyEntry next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return portion.next();
    }

    private Future<Portion> nextPortion() {
        if (stream == null) {
            stream = open.get().pause();
        }
        KeyStream keys = stream;
        Promise<Portion> read = Promise.promise();
        List<KeyEntry> entries = new ArrayList<>();
        long[] bytes = {0};
        keys.handler(entry -> {
                    entries.add(entry);
                    bytes[0] += entry.siblings().isEmpty() ? 0 : entry.bytes();
                    if (entries.size() == PORTION_KEYS || bytes[0] >= PORTION_BYTES) {
                        // The next portion receives the end of the stream or its failure.
                        keys.pause().endHandler(null).exceptionHandler(null);
                        read.complete(new Portion(entries, false));
                    }
                })
                .exceptionHandler(read::fail)
                .endHandler(end -> read.complete(new Portion(entries, true)))
                .resume();
        return read.future();
    }
}
