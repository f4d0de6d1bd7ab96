package io.kvorum.vertx.cluster;

import io.kvorum.client.ConditionFailedException;
import io.kvorum.client.DeleteOptions;
import io.kvorum.client.GetOptions;
import io.kvorum.client.KvClient;
import io.kvorum.client.PutOptions;
import io.kvorum.client.RejectedException;
import io.kvorum.client.WatchEvent;
import io.kvorum.client.WatchOptions;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link Store} in Kvorum. It asks for majorities, whatever the nodes' default quorums are. */
final class KvStore implements Store {
    private static final Logger LOG = LoggerFactory.getLogger(KvStore.class);
    private static final PutOptions MAJORITY = PutOptions.DEFAULT.w("quorum");

    private final KvClient client;
    private final String root;

    /** Of each key's last put. With its context, the next put wins even at a node whose clock is behind. */
    private final Map<String, String> contexts = new HashMap<>();

    KvStore(KvClient client, String clusterName) {
        this.client = client;
        this.root = "vertx/" + clusterName + "/";
    }

    String root() {
        return root;
    }

    @Override
    public Future<Read> get(String key) {
        return get(key, GetOptions.DEFAULT.r("quorum"));
    }

    @Override
    public Future<Read> getLinearizable(String key) {
        return get(key, GetOptions.DEFAULT.linearizable());
    }

    private Future<Read> get(String key, GetOptions options) {
        return client.get(root + key, options)
                .map(read -> read.found() ? new Read(read.json(), read.etag()) : new Read(null, null));
    }

    @Override
    public Future<Void> put(String key, JsonObject value) {
        return client.put(
                        root + key,
                        Value.json(value.encode()),
                        MAJORITY.ttl(TTL).context(contexts.remove(key)))
                .onSuccess(put -> contexts.put(key, put.context()))
                .mapEmpty();
    }

    @Override
    public Future<Void> delete(String key) {
        return client.delete(root + key, DeleteOptions.DEFAULT.w("quorum").context(contexts.remove(key)))
                .mapEmpty();
    }

    @Override
    public Future<Boolean> compareAndSet(String key, String etag, JsonObject value) {
        return client.put(
                        root + key,
                        Value.json(value.encode()),
                        etag == null ? MAJORITY.ifAbsent() : MAJORITY.ifMatch(etag))
                .map(true)
                .recover(failure -> failure instanceof ConditionFailedException
                        ? Future.succeededFuture(false)
                        : Future.failedFuture(failure));
    }

    @Override
    public void watch(String prefix, BiConsumer<String, JsonObject> listener) {
        client.watch(WatchOptions.ofPrefix(root + prefix).state(true).values(true))
                .exceptionHandler(lasting -> LOG.warn(
                        "The watch of {} has ended, so changes now arrive only with each heartbeat. {}",
                        root + prefix,
                        lasting.getMessage()))
                .handler(event -> {
                    if (event.key() != null) {
                        boolean hasValue = event.type() == WatchEvent.Type.PUT;
                        listener.accept(
                                event.key().substring(root.length()),
                                hasValue ? new JsonObject(event.entry().text()) : null);
                    }
                });
    }

    @Override
    public boolean isPermanent(Throwable failure) {
        return failure instanceof RejectedException rejected && !rejected.retryable();
    }
}
