package io.kvorum.spring.session;

import io.kvorum.api.Kvorum;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.session.ReactiveFindByIndexNameSessionRepository;
import org.springframework.session.ReactiveSessionRepository;
import org.springframework.session.SaveMode;
import org.springframework.session.SessionIdGenerator;
import org.springframework.util.unit.DataSize;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The non-blocking counterpart of {@link KvorumSessionRepository}, for WebFlux. The two can share a namespace. */
public final class ReactiveKvorumSessionRepository
        implements ReactiveSessionRepository<KvorumSession>,
                ReactiveFindByIndexNameSessionRepository<KvorumSession>,
                ConfigurableSessionRepository {
    private final SessionStore store;

    /** See {@link KvorumSessionRepository#KvorumSessionRepository}. */
    public ReactiveKvorumSessionRepository(
            Kvorum kv, String namespace, List<String> allowedClasses, ClassLoader classLoader) {
        this.store =
                new SessionStore(new SessionClient(kv, /* blocking= */ false), namespace, allowedClasses, classLoader);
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
    public Mono<KvorumSession> createSession() {
        // The generator of ids may wait for the system's source of randomness.
        return Mono.fromSupplier(store::create)
                .subscribeOn(Schedulers.boundedElastic())
                .publishOn(Schedulers.parallel());
    }

    @Override
    public Mono<KvorumSession> findById(String id) {
        return mono(() -> store.read(id)).flatMap(Mono::justOrEmpty).map(store::open);
    }

    @Override
    public Mono<Map<String, KvorumSession>> findByIndexNameAndIndexValue(String indexName, String indexValue) {
        return mono(() -> store.find(indexName, indexValue));
    }

    @Override
    public Mono<Void> save(KvorumSession session) {
        return mono(() -> session.afterEarlierSaves(() -> store.save(session, new RequestCache())));
    }

    @Override
    public Mono<Void> deleteById(String id) {
        return mono(() -> store.delete(id, new RequestCache()));
    }

    /** A browser that goes away cancels its request, which must not stop a login or a logout halfway. */
    private static <T> Mono<T> mono(Supplier<CompletionStage<T>> call) {
        return Mono.fromFuture(() -> call.get().toCompletableFuture(), /* suppressCancel= */ true);
    }
}
