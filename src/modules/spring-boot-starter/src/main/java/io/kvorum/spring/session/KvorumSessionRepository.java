package io.kvorum.spring.session;

import io.kvorum.api.Kvorum;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.SaveMode;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.SessionRepository;
import org.springframework.util.unit.DataSize;

/**
 * A session repository that keeps each session in a key that expires with it. This class is thread-safe once
 * configured.
 */
public final class KvorumSessionRepository
        implements SessionRepository<KvorumSession>,
                FindByIndexNameSessionRepository<KvorumSession>,
                ConfigurableSessionRepository {
    private final SessionStore store;

    /**
     * Creates a repository. The caller remains responsible for closing the client.
     *
     * @param namespace the namespace; repositories with the same one share their sessions
     * @param allowedClasses the classes that a session may contain in addition to the usual ones of the JDK and Spring
     *     Security: {@code com.shop.Cart}, {@code com.shop.*} or {@code com.shop.**}
     * @param classLoader the class loader for attributes
     */
    public KvorumSessionRepository(Kvorum kv, String namespace, List<String> allowedClasses, ClassLoader classLoader) {
        this.store =
                new SessionStore(new SessionClient(kv, /* blocking= */ true), namespace, allowedClasses, classLoader);
    }

    @Override
    public void setDefaultMaxInactiveInterval(Duration timeout) {
        store.setDefaultTimeout(timeout);
    }

    @Override
    public void setSessionIdGenerator(SessionIdGenerator generator) {
        store.setIdGenerator(generator);
    }

    @Override
    public void setSaveMode(SaveMode mode) {
        store.setSaveMode(mode);
    }

    @Override
    public void setSerializer(SessionSerializer serializer) {
        store.setSerializer(serializer);
    }

    @Override
    public void setSecrets(List<String> secrets) {
        store.setSecrets(secrets);
    }

    @Override
    public boolean hasSecrets() {
        return store.hasSecrets();
    }

    @Override
    public boolean isEncrypting() {
        return store.isEncrypting();
    }

    @Override
    public void setClientTimeout(Duration timeout) {
        store.setClientTimeout(timeout);
    }

    @Override
    public SessionEvents publishEvents(ApplicationEventPublisher publisher, DataSize maxMemory) {
        return store.publishEvents(this, publisher, maxMemory);
    }

    @Override
    public KvorumSession createSession() {
        return store.create();
    }

    /**
     * Returns the session with the given id, or null if there is none. Throws if the cluster does not respond, because
     * returning null would log the user out.
     */
    @Override
    public KvorumSession findById(String id) {
        return SessionClient.await(RequestCaches.of(store).read(id, store::read))
                .map(store::open)
                .orElse(null);
    }

    /** Finds sessions by principal name, which is the only index. For any other index, the result is empty. */
    @Override
    public Map<String, KvorumSession> findByIndexNameAndIndexValue(String indexName, String indexValue) {
        return SessionClient.await(RequestCaches.of(store).unlessDown(() -> store.find(indexName, indexValue)));
    }

    /**
     * Saves the changes made to this copy of the session. They are discarded if the session has since expired or been
     * deleted, unless the copy has a new id.
     */
    @Override
    public void save(KvorumSession session) {
        SessionClient.await(store.save(session, RequestCaches.of(store)));
    }

    @Override
    public void deleteById(String id) {
        SessionClient.await(store.delete(id, RequestCaches.of(store)));
    }
}
