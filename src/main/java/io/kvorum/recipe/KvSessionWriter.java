package io.kvorum.recipe;

import static io.kvorum.recipe.OnceKey.is;

import io.kvorum.client.ConditionFailedException;
import io.kvorum.client.DeleteOptions;
import io.kvorum.client.GetResult;
import io.kvorum.client.KvClient;
import io.kvorum.client.PutOptions;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.failure.FailureCode;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** One save of a Vert.x session, by the rules in {@code internals/sessions.md}. Its steps run one after another. */
final class KvSessionWriter {
    /** Each lost attempt is another request that has saved the session or extended its TTL. */
    static final int MAX_ATTEMPTS = 100;

    /** A longer chain of markers counts as an ended session. */
    private static final int MAX_MARKERS = 32;

    private static final PutOptions MARKER = PutOptions.DEFAULT.ttl(Duration.ofMinutes(10));

    private final KvClient client;
    private final KvSessionKeys keys;
    private final KvSession.State base;
    private final KvSession.State state;
    private final KvSessionChanges changes;
    private final PutOptions expiring;

    /** What this writer has stored under the new id, or null. */
    private Map<String, Buffer> copied;

    /** The hash in the marker that this writer has replaced, or null. Its request may still be the one that deletes the old id. */
    private String rival;

    private boolean mayHaveDeletedOldId;

    KvSessionWriter(KvClient client, KvSessionKeys keys, KvSession.Save save, Duration ttl) {
        this.client = client;
        this.keys = keys;
        this.base = save.base().get();
        this.state = save.state();
        this.changes = new KvSessionChanges(base == null ? Map.of() : base.items(), state.items(), save.assigned());
        this.expiring = PutOptions.DEFAULT.ttl(ttl);
    }

    Future<Void> run() {
        if (base == null || base.id().equals(state.id())) {
            return Retries.whileUnapplied(() -> apply(changes, base == null, MAX_ATTEMPTS));
        }
        // After a failure the copy may have missed a logout.
        return Retries.whileUnapplied(() -> changeId(MAX_ATTEMPTS))
                .recover(failure -> client.delete(keys.of(state.id())).transform(any -> Future.failedFuture(failure)));
    }

    /** Applies changes to the session under the present id. Only a new one may be missing. */
    private Future<Void> apply(KvSessionChanges own, boolean isNew, int attemptsLeft) {
        String key = keys.of(state.id());
        Future<GetResult> reading = isNew && attemptsLeft == MAX_ATTEMPTS ? Future.succeededFuture() : client.get(key);
        return reading.compose(read -> {
            Map<String, Buffer> stored = read == null ? null : items(read);
            if (stored == null && !isNew) {
                throw new IllegalStateException(
                        "The session was not stored, because it has expired or been destroyed since it was read");
            }
            Value next = SessionCodec.encode(state.timeout(), own.applyTo(stored == null ? Map.of() : stored));
            return replace(key, read, next, expiring)
                    .recover(failure -> confirm(key, next, failure))
                    .recover(
                            failure -> afterConflict(failure, attemptsLeft, () -> apply(own, isNew, attemptsLeft - 1)));
        });
    }

    /** Null if the session has ended. */
    private static Map<String, Buffer> items(GetResult read) {
        Value value = SessionCodec.newest(read);
        return value == null ? null : SessionCodec.encodeItems(SessionCodec.decode(value));
    }

    private static Future<Void> afterConflict(Throwable failure, int attemptsLeft, Supplier<Future<Void>> again) {
        return failure instanceof ConditionFailedException && attemptsLeft > 1
                ? again.get()
                : Future.failedFuture(failure);
    }

    /**
     * Replaces only what was read, unless the cluster keeps siblings.
     *
     * @param read null for a key that is expected to be missing
     */
    private Future<Void> replace(String key, GetResult read, Value value, PutOptions options) {
        Supplier<Future<Void>> plainly =
                () -> client.put(key, value, read == null ? options : options.context(read.context()))
                        .mapEmpty();
        if (read != null && read.siblings().size() > 1) {
            return plainly.get();
        }
        return client.put(key, value, read != null && read.found() ? options.ifMatch(read.etag()) : options.ifAbsent())
                .<Void>mapEmpty()
                .recover(failure -> is(failure, FailureCode.NEEDS_LWW) ? plainly.get() : Future.failedFuture(failure));
    }

    /**
     * Succeeds if a put of unknown outcome was applied. Only the client can repeat it safely: a second put would report success while
     * the first is still under way, and could restore the session after a logout.
     */
    private Future<Void> confirm(String key, Value value, Throwable failure) {
        if (!(failure instanceof UnknownOutcomeException)) {
            return Future.failedFuture(failure);
        }
        return client.get(key)
                .transform(read -> read.succeeded() && value.equals(SessionCodec.newest(read.result()))
                        ? Future.succeededFuture()
                        : Future.failedFuture(failure));
    }

    /** The copy is made anew until the old id is deleted unchanged. */
    private Future<Void> changeId(int attemptsLeft) {
        return client.get(keys.of(base.id())).compose(old -> {
            Map<String, Buffer> stored = items(old);
            if (stored == null && mayHaveDeletedOldId) {
                return Future.succeededFuture();
            }
            if (stored == null) {
                return successor(KvSessionKeys.hash(base.id()), MAX_MARKERS)
                        .compose(items -> copy(changes.applyToSurvivors(items)));
            }
            return copy(changes.applyTo(stored))
                    .compose(done -> Retries.of(this::writeMarker))
                    .compose(done -> deleteUnchanged(old))
                    .recover(failure -> afterConflict(failure, attemptsLeft, () -> changeId(attemptsLeft - 1)));
        });
    }

    /** A later copy is merged, because the browser may already use the new id. */
    private Future<Void> copy(Map<String, Buffer> items) {
        boolean isNew = copied == null;
        return apply(new KvSessionChanges(isNew ? Map.of() : copied, items, Set.of()), isNew, MAX_ATTEMPTS)
                .andThen(written -> copied = written.succeeded() ? items : copied);
    }

    private Future<Void> writeMarker() {
        String key = keys.marker(KvSessionKeys.hash(base.id()));
        Value own = Value.text(KvSessionKeys.hash(state.id()));
        return replace(key, null, own, MARKER)
                .recover(failure -> !(failure instanceof ConditionFailedException)
                        ? Future.failedFuture(failure)
                        : client.get(key).compose(read -> {
                            Value found = SessionCodec.newest(read);
                            if (found != null && !found.equals(own)) {
                                rival = found.asText();
                            }
                            return replace(key, read, own, MARKER);
                        }));
    }

    private Future<Void> deleteUnchanged(GetResult old) {
        Supplier<Future<Void>> plainly = () -> Retries.of(() -> delete(old, DeleteOptions.DEFAULT));
        if (old.siblings().size() > 1) {
            return plainly.get();
        }
        // After an unknown outcome, a missing key would look like a logout.
        return delete(old, DeleteOptions.DEFAULT.ifMatch(old.etag()))
                .recover(failure -> is(failure, FailureCode.NEEDS_LWW) || failure instanceof UnknownOutcomeException
                        ? plainly.get()
                        : Future.failedFuture(failure));
    }

    private Future<Void> delete(GetResult old, DeleteOptions options) {
        return client.delete(old.key(), options)
                .andThen(deleted -> mayHaveDeletedOldId |= deleted.cause() instanceof UnknownOutcomeException)
                .mapEmpty();
    }

    /** The items of the session at the end of the markers that begin at this hash. None if it has ended. */
    private Future<Map<String, Buffer>> successor(String hash, int markersLeft) {
        return client.get(keys.marker(hash)).compose(read -> {
            Value marker = SessionCodec.newest(read);
            String marked = marker == null ? null : marker.asText();
            String next = KvSessionKeys.hash(state.id()).equals(marked) ? rival : marked;
            if (next == null || markersLeft == 0) {
                return Future.succeededFuture(Map.of());
            }
            return client.get(keys.ofHash(next))
                    .map(KvSessionWriter::items)
                    .compose(items -> items == null ? successor(next, markersLeft - 1) : Future.succeededFuture(items));
        });
    }
}
