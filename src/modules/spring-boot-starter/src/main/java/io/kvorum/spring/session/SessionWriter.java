package io.kvorum.spring.session;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.kvorum.api.ConditionFailedException;
import io.kvorum.api.UnknownOutcomeException;
import io.kvorum.api.WriteOptions;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** One save or delete, by the rules in {@code internals/sessions.md}. An empty result means that the session has ended meanwhile. */
final class SessionWriter {
    /** A longer chain of markers counts as an ended session. */
    private static final int MAX_MARKERS = 32;

    private final SessionKeys keys;
    private final PrincipalIndex index;
    private final StepRetries retries;
    private boolean mayHaveDeletedOldId;

    /** The id in the marker that this writer has replaced. Its request may still be the one that deletes the old id. */
    private Optional<String> rivalId = Optional.empty();

    SessionWriter(SessionKeys keys, PrincipalIndex index, StepRetries retries) {
        this.keys = keys;
        this.index = index;
        this.retries = retries;
    }

    CompletionStage<Optional<StoredSession>> create(String id, SessionData data) {
        SessionData first = data.with(new SessionData.Trailer(id, true, Optional.empty()));
        return retries.run(again -> data.attributes().isEmpty()
                ? createOrRead(id, first, again)
                : overwrite(id, first, index.principal(first, first), again));
    }

    /** For an id that nobody else knows yet. The empty session has no trailer, so the event of its creation waits for the attributes. */
    private CompletionStage<Optional<StoredSession>> overwrite(
            String id, SessionData data, Optional<String> principal, boolean again) {
        // A search deletes an entry without a TTL if its session is missing, so such an entry must follow the session.
        if (again || principal.isEmpty() || SessionData.ttl(data.timeout()).isEmpty()) {
            return ifPresent(createOrRead(id, data.timesOnly(), again), current -> replace(current, data, principal));
        }
        IndexEntry entry = PrincipalIndex.newEntry(principal.get(), data.timeout());
        CompletionStage<Optional<StoredSession>> empty =
                keys.createBeside(index.insert(entry, id), id, data.timesOnly());
        // A proxy may refuse batches and still let single writes pass.
        return empty.handle(
                        (created, failure) -> failure != null && !StepRetries.isOutage(SessionClient.unwrap(failure)))
                .thenCompose(isRefused -> isRefused
                        ? overwrite(id, data, principal, true)
                        : ifPresent(empty, current -> replaceIndexed(current, data, Optional.of(entry))));
    }

    private CompletionStage<Optional<StoredSession>> createOrRead(String id, SessionData empty, boolean again) {
        return again
                ? keys.readLinearizably(id)
                        .thenCompose(found -> found.isPresent() ? completedFuture(found) : keys.create(id, empty))
                : keys.create(id, empty);
    }

    CompletionStage<Optional<StoredSession>> update(StoredSession known, SessionChanges changes) {
        return retries.run(again -> again
                ? ifPresent(keys.readLinearizably(known.id()), current -> apply(current, changes))
                : apply(known, changes));
    }

    private CompletionStage<Optional<StoredSession>> apply(StoredSession current, SessionChanges changes) {
        if (!changes.needsWrite(current.data()) && !keys.needsEncryption(current)) {
            return completedFuture(Optional.of(current));
        }
        SessionData next = changes.applyTo(current.data());
        return replace(current, next, index.principal(current.data(), next));
    }

    private CompletionStage<Optional<StoredSession>> replace(
            StoredSession current, SessionData next, Optional<String> principal) {
        return index.cover(current, principal, next.timeout())
                .thenCompose(entry -> replaceIndexed(current, next, entry));
    }

    /** The entry, if there is one, must be in the index already. */
    private CompletionStage<Optional<StoredSession>> replaceIndexed(
            StoredSession current, SessionData next, Optional<IndexEntry> entry) {
        Optional<IndexEntry> before = current.data().indexEntry();
        SessionData.Trailer trailer = new SessionData.Trailer(current.id(), next.wasCreatedAs(current.id()), entry);
        CompletionStage<Optional<StoredSession>> write = keys.replace(current, next.with(trailer));
        if (entry.equals(before)) {
            return write;
        }
        return write.exceptionallyCompose(failure -> SessionClient.unwrap(failure) instanceof ConditionFailedException
                        ? index.remove(entry).thenCompose(removed -> write)
                        : write)
                .thenCompose(written -> before.isEmpty()
                        ? write
                        : index.expireSoon(current.id(), before.get()).thenCompose(done -> write));
    }

    /** Nobody else knows the new id before this ends, so its copy can be made anew until the old id is deleted unchanged. */
    CompletionStage<Optional<StoredSession>> changeId(StoredSession loaded, String newId, SessionChanges changes) {
        return retries.run(again -> keys.readLinearizably(loaded.id()).thenCompose(old -> {
            if (old.isPresent()) {
                SessionData next = changes.applyTo(old.get().data());
                return overwrite(newId, next, index.principal(old.get().data(), next), again)
                        .thenCompose(copy -> deleteOldId(old.get(), newId).thenApply(deleted -> copy));
            }
            return mayHaveDeletedOldId ? keys.readLinearizably(newId) : changeIdLate(loaded, newId, changes, again);
        }));
    }

    /** Another request has changed the id or ended the session, so the new id becomes a session of its own. */
    private CompletionStage<Optional<StoredSession>> changeIdLate(
            StoredSession loaded, String newId, SessionChanges changes, boolean again) {
        return successor(loaded.id(), newId, MAX_MARKERS).thenCompose(successor -> {
            Map<String, byte[]> attributes =
                    successor.map(found -> found.data().attributes()).orElse(Map.of());
            SessionData next = changes.applyToSurvivors(loaded.data(), attributes)
                    .with(new SessionData.Trailer(newId, true, Optional.empty()));
            if (successor.isPresent() || !next.attributes().isEmpty()) {
                return overwrite(newId, next, index.principal(loaded.data(), next), again);
            }
            return again ? delete(newId).thenApply(copy -> successor) : completedFuture(successor);
        });
    }

    /** The session at the end of the markers that begin at the id. Empty if it has ended. */
    private CompletionStage<Optional<StoredSession>> successor(String id, String ownId, int markersLeft) {
        return keys.readNewId(id).thenCompose(marked -> {
            Optional<String> next = marked.equals(Optional.of(ownId)) ? rivalId : marked;
            return next.isEmpty() || markersLeft == 0
                    ? completedFuture(Optional.empty())
                    : keys.readLinearizably(next.get())
                            .thenCompose(found -> found.isPresent()
                                    ? completedFuture(found)
                                    : successor(next.get(), ownId, markersLeft - 1));
        });
    }

    private CompletionStage<?> writeMarker(String oldId, String newId) {
        return keys.recordIdChange(oldId, newId, WriteOptions.DEFAULT.ifAbsent())
                .exceptionallyCompose(failure -> SessionClient.unwrap(failure) instanceof ConditionFailedException
                        ? keys.readNewId(oldId).thenCompose(marked -> {
                            if (marked.equals(Optional.of(newId))) {
                                return completedFuture(null);
                            }
                            rivalId = marked;
                            return keys.recordIdChange(oldId, newId, WriteOptions.DEFAULT.ifPresent());
                        })
                        : failedFuture(failure));
    }

    private CompletionStage<Void> deleteOldId(StoredSession old, String newId) {
        return writeMarker(old.id(), newId)
                .thenCompose(recorded -> keys.delete(old)
                        .whenComplete((deleted, failure) -> mayHaveDeletedOldId |=
                                SessionClient.unwrap(failure) instanceof UnknownOutcomeException))
                .thenCompose(deleted -> index.remove(old.data().indexEntry()));
    }

    /** The result is the session as it was just before. */
    CompletionStage<Optional<StoredSession>> delete(String id) {
        return retries.run(again -> keys.read(id)).thenCompose(last -> removeMarker(last)
                .thenCompose(removed -> retries.run(again -> keys.deleteAnyVersion(id)))
                .thenCompose(deleted ->
                        index.remove(last.flatMap(session -> session.data().indexEntry())))
                .thenApply(removed -> last));
    }

    /** The marker of an unfinished change of id would hide the logout. */
    private CompletionStage<Boolean> removeMarker(Optional<StoredSession> session) {
        return session.isEmpty()
                ? completedFuture(false)
                : retries.run(again -> keys.removeIdChange(session.get().id()));
    }

    private static CompletionStage<Optional<StoredSession>> ifPresent(
            CompletionStage<Optional<StoredSession>> session,
            Function<StoredSession, CompletionStage<Optional<StoredSession>>> next) {
        return session.thenCompose(found -> found.map(next).orElse(session));
    }
}
