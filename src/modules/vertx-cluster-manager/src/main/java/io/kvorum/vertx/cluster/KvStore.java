package io.kvorum.vertx.cluster;

import io.kvorum.client.ConditionFailedException;
import io.kvorum.client.ConflictException;
import io.kvorum.client.DeleteOptions;
import io.kvorum.client.GetOptions;
import io.kvorum.client.GetResult;
import io.kvorum.client.KvClient;
import io.kvorum.client.PutOptions;
import io.kvorum.client.RejectedException;
import io.kvorum.client.UnavailableException;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.client.UrgentCalls;
import io.kvorum.client.WatchEvent;
import io.kvorum.client.WatchOptions;
import io.kvorum.client.WatchStream;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link SharedStore} in Kvorum. It asks for majorities, whatever the nodes' default quorums are. */
final class KvStore implements SharedStore {
    private static final Logger LOG = LoggerFactory.getLogger(KvStore.class);
    private static final PutOptions MAJORITY = PutOptions.DEFAULT.w("quorum");

    private final KvClient client;

    /** For all that a renewal or release sends. It must not wait behind the application's maps and counters. */
    private final KvClient urgent;

    private final String root;
    private final String lockRoot;

    /** Of each key's last put. With its context, the next put wins even at a node whose clock is behind. */
    private final Map<String, String> contexts = new HashMap<>();

    KvStore(KvClient client, String clusterName) {
        this.client = client;
        this.urgent = client instanceof UrgentCalls calls ? calls.urgent() : client;
        this.root = "vertx/" + clusterName + "/";
        this.lockRoot = LOCK_PREFIX + clusterName + "/";
    }

    String root() {
        return root;
    }

    @Override
    public Future<Read> get(String key) {
        return get(client, key, GetOptions.DEFAULT.r("quorum"));
    }

    @Override
    public Future<Read> getLinearizable(String key) {
        return get(urgent, key, GetOptions.DEFAULT.linearizable());
    }

    private Future<Read> get(KvClient sender, String key, GetOptions options) {
        return sender.get(path(key), options)
                .map(read -> read.found() ? new Read(document(read), read.etag()) : Read.ABSENT);
    }

    private String path(String key) {
        return key.startsWith(LOCK_PREFIX) ? lockRoot + key.substring(LOCK_PREFIX.length()) : root + key;
    }

    /** Anybody may have written a lock's key. */
    private static JsonObject document(GetResult read) {
        return read.value().isJson() && ManagerJson.value(read.text()) instanceof JsonObject document
                ? document
                : new JsonObject();
    }

    @Override
    public Future<Void> put(String key, JsonObject value) {
        return client.put(
                        root + key,
                        Value.json(ManagerJson.text(value)),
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
    public Future<Written> compareAndSet(String key, String etag, JsonObject value, Duration ttl) {
        PutOptions condition = etag == null ? MAJORITY.ifAbsent() : MAJORITY.ifMatch(etag);
        KvClient sender = etag == null ? client : urgent;
        return sender.put(path(key), Value.json(ManagerJson.text(value)), ttl == null ? condition : condition.ttl(ttl))
                .map(put -> new Written(put.etag(), packed(put.timestamp())))
                .recover(failure -> ifOvertaken(failure, null));
    }

    /** The form in which every client makes a fencing token of a timestamp. */
    private static long packed(String timestamp) {
        String[] parts = timestamp.split("[^0-9]", 3);
        return Long.parseLong(parts[0]) * 65_536 + Long.parseLong(parts[1]);
    }

    @Override
    public Future<Boolean> compareAndDelete(String key, String etag) {
        return urgent.remove(path(key), etag).map(true).recover(failure -> ifOvertaken(failure, false));
    }

    private static <T> Future<T> ifOvertaken(Throwable failure, T result) {
        return failure instanceof ConditionFailedException
                ? Future.succeededFuture(result)
                : Future.failedFuture(failure);
    }

    @Override
    public Runnable watch(String prefix, BiConsumer<String, JsonObject> listener) {
        WatchStream watch = client.watch(
                        WatchOptions.ofPrefix(root + prefix).state(true).values(true))
                .exceptionHandler(lasting -> LOG.warn(
                        "The watch of {} has ended, so changes now arrive only by polling. {}",
                        root + prefix,
                        lasting.getMessage()))
                .handler(event -> {
                    if (event.key() != null) {
                        boolean hasValue = event.type() == WatchEvent.Type.PUT;
                        listener.accept(
                                event.key().substring(root.length()),
                                hasValue ? ManagerJson.object(event.entry().text()) : null);
                    }
                });
        return watch::close;
    }

    @Override
    public boolean isTransient(Throwable failure) {
        return failure instanceof UnavailableException || failure instanceof UnknownOutcomeException;
    }

    @Override
    public boolean isPermanent(Throwable failure) {
        return (failure instanceof RejectedException rejected && !rejected.retryable())
                || (failure instanceof ConflictException conflict
                        && conflict.codeText().equals("needs_lww"));
    }
}
