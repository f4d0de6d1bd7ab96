package io.kvorum.recipe;

import io.kvorum.client.ConditionFailedException;
import io.kvorum.client.GetOptions;
import io.kvorum.client.GetResult;
import io.kvorum.client.KvClient;
import io.kvorum.client.PutOptions;
import io.kvorum.client.PutResult;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.UUID;

/**
 * The key of a lock, as one contender reads and writes it. Every value has the contender's random id. So a read tells whether a write
 * of unknown outcome was applied.
 */
final class LockKey {
    private final KvClient client;
    private final String name;
    private final String key;
    private final LockOptions options;
    private final String id;

    LockKey(Loop loop, String name, LockOptions options) {
        this.client = loop.client();
        this.name = name;
        this.key = "lock:" + name;
        this.options = options;
        this.id = new UUID(loop.entropy().nextLong(), loop.entropy().nextLong()).toString();
    }

    /** Reads linearizably; a null timeout is the client's. */
    Future<GetResult> read(Duration timeout) {
        return client.get(key, GetOptions.DEFAULT.linearizable().timeout(timeout));
    }

    /** Writes the key if it still is as it was read. Fails with {@link LockHeldException} when somebody else has it. */
    Future<PutResult> take(GetResult read) {
        if (read.found() && !isOurs(read)) {
            return held(document(read).getString("holder", "a value that no lock wrote to the key \"" + key + "\""));
        }
        PutOptions condition = read.found() ? PutOptions.DEFAULT.ifMatch(read.etag()) : PutOptions.DEFAULT.ifAbsent();
        return write(false, condition)
                .recover(failure -> failure instanceof ConditionFailedException
                        ? held("somebody who just took it")
                        : Future.failedFuture(failure));
    }

    Future<PutResult> renew(String etag, Duration timeout) {
        return write(true, PutOptions.DEFAULT.ifMatch(etag).timeout(timeout));
    }

    private Future<PutResult> write(boolean renewed, PutOptions condition) {
        JsonObject document = JsonObject.of("holder", options.holder(), "id", id, "renewed", renewed);
        // One node's clock sets the end, and the clock of another may judge it. The margin covers their difference.
        Duration ttl = options.lease().plus(options.margin());
        return client.put(key, Value.json(document.encode()), condition.ttl(ttl));
    }

    /** Deletes the key if it is ours. */
    Future<Void> free() {
        return read(null).compose(read -> isOurs(read) ? free(read.etag()) : Future.succeededFuture());
    }

    /** Deletes the key if it is ours. That takes a single request unless a renewal has changed the ETag. */
    Future<Void> free(String etag) {
        return client.remove(key, etag)
                .<Void>mapEmpty()
                .recover(
                        failure -> failure instanceof ConditionFailedException ? free() : Future.failedFuture(failure));
    }

    /**
     * Whether the lock was ours without a break. Only a renewal proves that: a late attempt to take the lock may be applied after
     * somebody else has had it.
     */
    boolean isOurRenewal(GetResult read) {
        return isOurs(read) && document(read).getBoolean("renewed");
    }

    private boolean isOurs(GetResult read) {
        return id.equals(document(read).getValue("id"));
    }

    private static JsonObject document(GetResult read) {
        return read.found() && read.value().isJson() && Json.decodeValue(read.text()) instanceof JsonObject document
                ? document
                : new JsonObject();
    }

    private <T> Future<T> held(String holder) {
        return Future.failedFuture(new LockHeldException(name, holder));
    }
}
