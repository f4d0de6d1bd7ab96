package io.kvorum.replication.list;

import io.kvorum.replication.KeysRequest;
import io.kvorum.replication.Layout;
import io.kvorum.replication.list.ListTally.Merged;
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
 * Determines whether a list would show any key with a given prefix. The probe queries the members and reads keys as a
 * list does, and stops at the first key that has a value. Each request asks for more keys than the previous one, so
 * that a long run of stale keys takes few requests.
 */
final class KeyProbe {
    private static final int FIRST_KEYS = 4;
    /** The maximum number of keys per request. Each key may need a quorum read, and those reads run concurrently. */
    private static final int MAX_KEYS = 256;

    private final Supplier<Layout> layout;
    private final BiFunction<KeysRequest, Layout, Future<ListTally.Part>> members;
    private final Function<String, Future<ListEntry>> reader;

    /**
     * Creates the probe without sending anything.
     *
     * @param layout supplies the current layout
     * @param members asks the members of a layout for their keys
     * @param reader does a quorum read of a key, and yields null if the key has no value
     */
    KeyProbe(
            Supplier<Layout> layout,
            BiFunction<KeysRequest, Layout, Future<ListTally.Part>> members,
            Function<String, Future<ListEntry>> reader) {
        this.layout = layout;
        this.members = members;
        this.reader = reader;
    }

    /** Whether any of these keys has a value. */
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
                        // The ring changed, so the responses may come from nodes that are no longer replicas.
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
