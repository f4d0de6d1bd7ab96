package io.kvorum.spring.session;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.kvorum.api.Entry;
import io.kvorum.api.ListOptions;
import io.kvorum.api.Operation;
import io.kvorum.api.WriteOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.expression.ExpressionException;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.MapSession;
import org.springframework.session.PrincipalNameIndexResolver;
import org.springframework.session.ReactiveFindByIndexNameSessionRepository;

/** Finds the sessions of a principal. A key of the index holds a session's id, and only the session says whether that is still true. */
final class PrincipalIndex {
    /** Spring Session names the index, and the attribute that sets its value, differently for servlets and for WebFlux. */
    static final List<String> NAMES = List.of(
            FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME,
            ReactiveFindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME);

    private static final Logger LOG = LoggerFactory.getLogger(PrincipalIndex.class);
    private static final List<String> PRINCIPAL_ATTRIBUTES =
            Stream.concat(NAMES.stream(), Stream.of("SPRING_SECURITY_CONTEXT")).toList();
    private static final Duration LONGEST_SEARCH = Duration.ofMinutes(1);
    private static final int PAGE_SIZE = 1000;

    private final SessionClient client;
    private final SessionKeys keys;
    private final AttributeSerializer serializer;

    PrincipalIndex(SessionClient client, SessionKeys keys, AttributeSerializer serializer) {
        this.client = client;
        this.keys = keys;
        this.serializer = serializer;
    }

    /** The hash of the principal's name after a change. A server that cannot read an unchanged login still keeps it in the index. */
    Optional<String> principal(SessionData before, SessionData after) {
        boolean sameLogin = PRINCIPAL_ATTRIBUTES.stream()
                .allMatch(name -> Arrays.equals(
                        before.attributes().get(name), after.attributes().get(name)));
        return before.indexEntry()
                .filter(entry -> sameLogin)
                .map(IndexEntry::principal)
                .or(() -> resolve(after));
    }

    private Optional<String> resolve(SessionData data) {
        MapSession login = new MapSession("login");
        for (String name : PRINCIPAL_ATTRIBUTES) {
            if (data.attributes().containsKey(name)) {
                login.setAttribute(
                        name, serializer.readOrWarn(name, data.attributes().get(name)));
            }
        }
        String indexName = NAMES.stream()
                .filter(login.getAttributeNames()::contains)
                .findFirst()
                .orElse(NAMES.get(0));
        try {
            return Optional.ofNullable(new PrincipalNameIndexResolver<>(indexName).resolveIndexValueFor(login))
                    .map(SessionKeys::hash);
        } catch (ExpressionException | ClassCastException e) {
            LOG.warn(
                    "Cannot read the principal name from the session attribute {}, so findByPrincipalName() will not"
                            + " find this session. Cause: {}",
                    String.join(" or ", login.getAttributeNames()),
                    e.toString());
            return Optional.empty();
        }
    }

    /** An entry that outlives the next version of the session: the present one if it does, else a new one. */
    CompletionStage<Optional<IndexEntry>> cover(StoredSession current, Optional<String> principal, Duration timeout) {
        Instant now = Instant.now();
        Optional<IndexEntry> usable = current.data()
                .indexEntry()
                .filter(entry -> current.hasCurrentSecret())
                .filter(entry -> principal.equals(Optional.of(entry.principal())) && entry.outlives(timeout, now));
        if (principal.isEmpty() || usable.isPresent()) {
            return completedFuture(usable);
        }
        IndexEntry entry = newEntry(principal.get(), timeout);
        return keys.putId(key(entry), current.id(), insertOptions(entry)).thenApply(written -> Optional.of(entry));
    }

    /** An entry that has yet to be written. */
    static IndexEntry newEntry(String principal, Duration timeout) {
        return new IndexEntry(principal, ThreadLocalRandom.current().nextLong(), Instant.now(), timeout);
    }

    /** The write of a new entry, for a batch. */
    Operation insert(IndexEntry entry, String id) {
        return Operation.put(key(entry), keys.encodeId(key(entry), id), insertOptions(entry));
    }

    private static WriteOptions insertOptions(IndexEntry entry) {
        // A conditional write reaches a majority of the key's own replicas, whatever the default quorum is.
        WriteOptions absent = WriteOptions.DEFAULT.ifAbsent();
        return entry.ttl().map(absent::ttl).orElse(absent);
    }

    /** Lets a replaced entry expire soon. If it were deleted, a search that is under way could miss both it and its successor. */
    CompletionStage<Void> expireSoon(String id, IndexEntry entry) {
        Duration ttl = Collections.min(List.of(LONGEST_SEARCH, entry.margin()));
        return bestEffort(
                keys.putId(key(entry), id, WriteOptions.DEFAULT.ifPresent().ttl(ttl)));
    }

    CompletionStage<Void> remove(Optional<IndexEntry> entry) {
        return entry.isEmpty() ? completedFuture(null) : bestEffort(client.remove(key(entry.get())));
    }

    CompletionStage<List<StoredSession>> find(String name) {
        String principal = SessionKeys.hash(name);
        return list(ListOptions.prefix(prefix(principal)).values().limit(PAGE_SIZE), new ArrayList<>())
                .thenCompose(this::readSessions)
                .thenApply(sessions -> sessions.stream()
                        .filter(session ->
                                principal(session.data(), session.data()).equals(Optional.of(principal)))
                        .toList());
    }

    private CompletionStage<List<Entry>> list(ListOptions options, List<Entry> entries) {
        return client.list(options).thenCompose(page -> {
            entries.addAll(page.entries());
            return page.next().isEmpty()
                    ? completedFuture(entries)
                    : list(options.after(page.next().get()), entries);
        });
    }

    /** Also deletes what a crash has left of sessions without a timeout, because those entries have no TTL. */
    private CompletionStage<Collection<StoredSession>> readSessions(List<Entry> entries) {
        Map<String, String> ids = new HashMap<>();
        entries.forEach(entry -> keys.decodeId(entry).ifPresent(id -> ids.put(entry.key(), id)));
        return keys.readAll(ids.values().stream().distinct().toList()).thenCompose(sessions -> {
            List<Operation> deletes = entries.stream()
                    .filter(entry -> entry.expires().isEmpty() && ids.containsKey(entry.key()))
                    .filter(entry -> !sessions.containsKey(ids.get(entry.key())))
                    .map(entry -> Operation.delete(entry.key(), WriteOptions.DEFAULT.ifPresent()))
                    .toList();
            return bestEffort(client.batch(deletes)).thenApply(deleted -> sessions.values());
        });
    }

    private static CompletionStage<Void> bestEffort(CompletionStage<?> cleanup) {
        return cleanup.handle((result, failure) -> {
            if (failure != null) {
                LOG.debug("Failed to delete an unused key from the session index", failure);
            }
            return null;
        });
    }

    private String prefix(String principal) {
        return keys.prefix() + "principal:" + principal + ":";
    }

    private String key(IndexEntry entry) {
        return prefix(entry.principal()) + HexFormat.of().toHexDigits(entry.nonce());
    }
}
