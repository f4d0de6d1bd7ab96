package io.kvorum.spring.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.kvorum.api.Entry;
import io.kvorum.api.Operation;
import io.kvorum.api.Outcome;
import io.kvorum.api.ReadOptions;
import io.kvorum.api.WriteOptions;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The keys of one namespace of sessions. Each stage fails as its calls of the client do. */
final class SessionKeys {
    /** Sees every finished write, whatever the default quorum is. Unlike a linearizable read, it writes nothing for an invented cookie. */
    static final ReadOptions QUORUM = ReadOptions.DEFAULT.r("quorum");

    private static final Logger LOG = LoggerFactory.getLogger(SessionKeys.class);

    /** As long as a watch can be resumed. */
    private static final Duration ID_CHANGE_TTL = Duration.ofMinutes(10);

    private final SessionClient client;
    private final String prefix;
    private volatile SessionCipher cipher = new SessionCipher(List.of());

    SessionKeys(SessionClient client, String namespace) {
        this.client = client;
        // Without the escape, an account for the namespace "a" could also write the sessions of "a:b".
        this.prefix = "spring-session:" + namespace.replace("%", "%25").replace(":", "%3A") + ":";
    }

    void setSecrets(List<String> secrets) {
        cipher = new SessionCipher(secrets);
    }

    boolean hasSecrets() {
        return cipher.hasSecrets();
    }

    boolean encrypts() {
        return cipher.encrypts();
    }

    /** Whether the session should be written even if it is unchanged, so that it no longer depends on an old secret, or on none. */
    boolean needsEncryption(StoredSession session) {
        return encrypts() && !session.hasCurrentSecret();
    }

    CompletionStage<Optional<StoredSession>> read(String id) {
        return read(id, QUORUM);
    }

    /** Also settles whether a write that is under way, or of unknown outcome, counts. */
    CompletionStage<Optional<StoredSession>> readLinearizably(String id) {
        return read(id, ReadOptions.DEFAULT.linearizable());
    }

    private CompletionStage<Optional<StoredSession>> read(String id, ReadOptions options) {
        return client.get(key(id), options).thenApply(found -> stored(id, found));
    }

    /** Those of the sessions that exist, by id. */
    CompletionStage<Map<String, StoredSession>> readAll(List<String> ids) {
        return client.batch(
                        ids.stream().map(id -> Operation.get(key(id), QUORUM)).toList())
                .thenApply(outcomes -> {
                    Map<String, StoredSession> sessions = new HashMap<>();
                    for (int i = 0; i < ids.size(); i++) {
                        stored(ids.get(i), outcomes.get(i).entry())
                                .ifPresent(session -> sessions.put(session.id(), session));
                    }
                    return sessions;
                });
    }

    private Optional<StoredSession> stored(String id, Optional<Entry> found) {
        return found.flatMap(entry -> decrypt(
                entry,
                plain -> new StoredSession(id, entry.etag(), SessionData.decode(plain.bytes()), plain.isCurrent())));
    }

    Optional<SessionData> decode(Entry entry) {
        return decrypt(entry, plain -> SessionData.decode(plain.bytes()));
    }

    /** Reads what {@link #putId} has written. */
    Optional<String> decodeId(Entry entry) {
        return decrypt(entry, plain -> new String(plain.bytes(), UTF_8));
    }

    CompletionStage<Entry> putId(String key, String id, WriteOptions options) {
        return client.put(key, encodeId(key, id), options);
    }

    Object encodeId(String key, String id) {
        SessionCipher current = cipher;
        return current.encrypts() ? current.encrypt(key, id.getBytes(UTF_8)) : id;
    }

    private interface Decoder<T> {
        T decode(SessionCipher.Plaintext plain) throws IOException;
    }

    private <T> Optional<T> decrypt(Entry entry, Decoder<T> decoder) {
        try {
            return Optional.of(
                    decoder.decode(cipher.decrypt(entry.key(), entry.value().bytes())));
        } catch (IOException e) {
            // A failure would lock the browser out for as long as it has the cookie.
            LOG.warn(
                    "The session stored under the key {} cannot be read and is treated as expired. Cause: {}",
                    entry.key(),
                    e.toString());
            return Optional.empty();
        }
    }

    CompletionStage<Optional<StoredSession>> create(String id, SessionData data) {
        return write(id, data, WriteOptions.DEFAULT.ifAbsent());
    }

    /** Sends another write in the same batch, so that both share their fsyncs. Fails if either fails. */
    CompletionStage<Optional<StoredSession>> createBeside(Operation other, String id, SessionData data) {
        String key = key(id);
        Operation create =
                Operation.put(key, cipher.encrypt(key, data.encode()), withTtl(WriteOptions.DEFAULT.ifAbsent(), data));
        return client.batch(List.of(create, other))
                .thenApply(outcomes -> outcomes.stream().map(Outcome::entry).toList())
                .thenApply(entries -> entries.get(0).flatMap(entry -> written(id, data, entry)));
    }

    CompletionStage<Optional<StoredSession>> replace(StoredSession before, SessionData data) {
        return write(before.id(), data, WriteOptions.DEFAULT.ifMatch(before.etag()));
    }

    private CompletionStage<Optional<StoredSession>> write(String id, SessionData data, WriteOptions condition) {
        String key = key(id);
        return client.put(key, cipher.encrypt(key, data.encode()), withTtl(condition, data))
                .thenApply(entry -> written(id, data, entry));
    }

    private static WriteOptions withTtl(WriteOptions condition, SessionData data) {
        return SessionData.ttl(data.timeout()).map(condition::ttl).orElse(condition);
    }

    /** Empty when the session has expired before the node answered, which leaves it no ETag. */
    private static Optional<StoredSession> written(String id, SessionData data, Entry entry) {
        return Optional.ofNullable(entry.etag()).map(etag -> new StoredSession(id, etag, data, true));
    }

    CompletionStage<Void> delete(StoredSession version) {
        return client.delete(key(version.id()), WriteOptions.DEFAULT.ifMatch(version.etag()));
    }

    CompletionStage<Boolean> deleteAnyVersion(String id) {
        return client.remove(key(id));
    }

    /**
     * Writes the marker that tells a change of id from a logout, for events and for a second change of id.
     *
     * @param condition whether the marker must be absent or present
     */
    CompletionStage<Entry> recordIdChange(String oldId, String newId, WriteOptions condition) {
        return putId(idChangeKey(oldId), newId, condition.ttl(ID_CHANGE_TTL));
    }

    /** Usually there is none, and a read costs less than a conditional delete. */
    CompletionStage<Boolean> removeIdChange(String oldId) {
        String key = idChangeKey(oldId);
        return client.get(key, QUORUM)
                .thenCompose(found -> found.isPresent() ? client.remove(key) : completedFuture(false));
    }

    CompletionStage<Optional<String>> readNewId(String oldId) {
        return client.get(idChangeKey(oldId), QUORUM).thenApply(found -> found.flatMap(this::decodeId));
    }

    private String idChangeKey(String oldId) {
        return prefix + "new-id:" + hash(oldId);
    }

    String prefix() {
        return prefix;
    }

    String key(String id) {
        return prefix + hash(id);
    }

    boolean isSession(String key) {
        return key.indexOf(':', prefix.length()) < 0;
    }

    /** An id is as good as a password, and keys show in lists and logs. The hash also makes a valid key of any cookie or user name. */
    static String hash(String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available in this JVM", e);
        }
    }
}
