package io.kvorum.recipe;

import io.kvorum.client.ConditionFailedException;
import io.kvorum.client.GetOptions;
import io.kvorum.client.GetResult;
import io.kvorum.client.KvClient;
import io.kvorum.client.PutResult;
import io.kvorum.runtime.PlainJson;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.Function;

/** One contender's access to a lock's key. */
class LockKey extends LeasedKey {
    static final String PREFIX = "lock:";

    LockKey(Loop loop, String name, LockOptions options) {
        super(loop, PREFIX + name, name, options);
    }

    /** The named lock's holder; empty if the lock is free or has been released. */
    static Future<Optional<Leader>> holder(KvClient client, String name) {
        return client.get(PREFIX + name, GetOptions.DEFAULT.linearizable())
                .map(LockKey::document)
                .map(document -> document.containsKey("holder") && !document.containsKey("released")
                        ? Optional.of(new Leader(document.getString("holder"), document.getString("id", "")))
                        : Optional.empty());
    }

    @Override
    LockHeldException refusal(GetResult found) {
        return held(describeState(found));
    }

    @Override
    boolean mayLapse() {
        return false;
    }

    @Override
    Future<PutResult> claim(String etag, Duration ttl) {
        return super.claim(etag, ttl).recover(this::explain);
    }

    @Override
    Future<PutResult> insert(Function<Value, Future<PutResult>> send) {
        return super.insert(send).recover(this::explain);
    }

    private Future<PutResult> explain(Throwable failure) {
        return Future.failedFuture(
                failure instanceof ConditionFailedException ? held("was just acquired by another client") : failure);
    }

    private String describeState(GetResult read) {
        JsonObject document = document(read);
        if (!document.containsKey("holder")) {
            return "cannot be acquired because the key \"" + key
                    + "\" contains a value that is not a lock. Delete the key or use another lock name";
        }
        String held = "is held by " + document.getString("holder");
        return document.containsKey("released") && read.expires() != null
                ? held + ". The holder has finished, but its minimum hold time lasts until "
                        + read.expires().truncatedTo(ChronoUnit.SECONDS)
                : held;
    }

    @Override
    boolean isOurs(GetResult read) {
        return hasId(read, id) || (detachedId != null && hasId(read, detachedId));
    }

    static boolean hasId(GetResult read, String id) {
        return id.equals(document(read).getValue("id"));
    }

    private static JsonObject document(GetResult read) {
        return read.found()
                        && read.value().isJson()
                        && PlainJson.value(Buffer.buffer(read.text())) instanceof JsonObject document
                ? document
                : new JsonObject();
    }

    private LockHeldException held(String state) {
        return new LockHeldException("The lock \"" + name + "\" " + state);
    }
}
