package io.kvorum.replication;

import io.kvorum.replication.ListTally.Merged;
import io.kvorum.request.ListEntry;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds out whether a list would show any key with a prefix. It asks and reads as a list does, and stops at the first key that has a
 * value. Each question asks for more keys than the one before, so that a long run of stale keys takes few of them.
 */
final class KeyProbe {
    private static final int FIRST_KEYS = 4;
    /** Each of them may need a read, and these run together. */
    private static final int MAX_KEYS = 256;

    private final Supplier<Layout> layout;
    private final BiFunction<KeysRequest, Layout, Future<ListTally.Part>> members;
    private final Function<String, Future<ListEntry>> reader;

    /**
     * Asks nobody yet.
     *
     * @param layout the one in force
     * @param members asks the members of a layout for their keys
     * @param reader reads a key under a quorum; yields null when it has no value
     */
    KeyProbe(
            Supplier<Layout> layout,
            BiFunction<KeysRequest, Layout, Future<ListTally.Part>> members,
            Function<String, Future<ListEntry>> reader) {
        this.layout = layout;
        this.members = members;
        this.reader = reader;
    }

    /** Whether one of these keys has a value. */
    Future<Boolean> anyOf(Collection<String> keys) {
        List<Future<ListEntry>> reads = keys.stream().map(reader).toList();
        return Future.all(reads).map(all -> reads.stream().map(Future::result).anyMatch(Objects::nonNull));
    }

    /** Whether a key with this prefix has a value. */
    Future<Boolean> anyWith(String prefix) {
        Promise<Boolean> found = Promise.promise();
        ask(prefix, null, FIRST_KEYS, found);
        return found.future();
    }

    private void ask(String prefix, String after, int keys, Promise<Boolean> found) {
        Layout asOf = layout.get();
        members.apply(new KeysRequest(prefix, after, keys, ListCoordination.MAX_BYTES), asOf)
                .compose(part -> anyIn(part).onSuccess(hasKey -> {
                    if (layout.get().ring() != asOf.ring()) {
                        // The answers may speak of replicas that are none any more.
                        ask(prefix, after, keys, found);
                    } else if (hasKey || part.upTo() == null) {
                        found.complete(hasKey);
                    } else {
                        ask(prefix, part.upTo(), Math.min(MAX_KEYS, 2 * keys), found);
                    }
                }))
                .onFailure(found::fail);
    }

    private Future<Boolean> anyIn(ListTally.Part part) {
        return part.keys().stream().anyMatch(Merged::isAlike)
                ? Future.succeededFuture(true)
                : anyOf(part.keys().stream().map(Merged::key).toList());
    }
}
