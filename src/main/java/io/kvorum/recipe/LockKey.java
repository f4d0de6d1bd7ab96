package io.kvorum.recipe;

import io.kvorum.client.ConditionFailedException;
import io.kvorum.client.GetOptions;
import io.kvorum.client.GetResult;
import io.kvorum.client.KvClient;
import io.kvorum.client.PutOptions;
import io.kvorum.client.PutResult;
import io.kvorum.runtime.PlainJson;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * One contender's access to a lock's key. Every value that it writes has its random id, so a read shows whether a write with an unknown
 * outcome was applied.
 */
final class LockKey {
    static final String PREFIX = "lock:";

    private final KvClient client;
    private final String name;
    private final String key;
    private final LockOptions options;
    private final String id;

    LockKey(Loop loop, String name, LockOptions options) {
        this.client = loop.client();
        this.name = name;
        this.key = PREFIX + name;
        this.options = options;
        this.id = new UUID(loop.entropy().nextLong(), loop.entropy().nextLong()).toString();
    }

    /** The named lock's holder; empty if the lock is free or has been released. */
    static Future<Optional<Leader>> holder(KvClient client, String name) {
        return client.get(PREFIX + name, GetOptions.DEFAULT.linearizable())
                .map(LockKey::document)
                .map(document -> document.containsKey("holder") && !document.containsKey("released")
                        ? Optional.of(new Leader(document.getString("holder"), document.getString("id", "")))
                        : Optional.empty());
    }

    /** Reads the key linearizably. A null timeout means the client's default. */
    Future<GetResult> read(Duration timeout) {
        return client.get(key, GetOptions.DEFAULT.linearizable().timeout(timeout));
    }

    /** Writes the key if it is unchanged since the read. Fails with {@link LockHeldException} if someone else holds the lock. */
    Future<PutResult> take(GetResult read) {
        if (read.found() && !isOurs(read)) {
            return held(describeState(read));
        }
        PutOptions condition = read.found() ? PutOptions.DEFAULT.ifMatch(read.etag()) : PutOptions.DEFAULT.ifAbsent();
        return write(ours(false), condition.ttl(ttl(options.lease(), options.atLeast())))
                .recover(failure -> failure instanceof ConditionFailedException
                        ? held("was just acquired by another client")
                        : Future.failedFuture(failure));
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

    /** @param kept what is left of {@link LockOptions#atLeast()} */
    Future<PutResult> renew(String etag, Duration lease, Duration kept, Duration timeout) {
        return write(
                ours(true), PutOptions.DEFAULT.ifMatch(etag).timeout(timeout).ttl(ttl(lease, kept)));
    }

    /** The key's TTL. It always covers the minimum hold time, because the holder may die before releasing the lock. */
    private Duration ttl(Duration lease, Duration kept) {
        // One node's clock sets the expiry, and another's may check it. The margin covers their skew.
        Duration leased = lease.plus(options.margin());
        return kept.compareTo(leased) > 0 ? kept : leased;
    }

    private JsonObject ours(boolean renewed) {
        return JsonObject.of("holder", options.holder(), "id", id, "renewed", renewed);
    }

    private Future<PutResult> write(JsonObject document, PutOptions how) {
        return client.put(key, Value.json(PlainJson.text(document)), how);
    }

    /** Deletes the key if it is ours. */
    Future<Void> free() {
        return readAndRelease(() -> Duration.ZERO);
    }

    /**
     * If the key is ours, deletes it or lets it expire at the end of the minimum hold time. This takes a single request unless a renewal
     * has changed the ETag.
     */
    Future<Void> release(String etag, Supplier<Duration> kept) {
        Duration left = kept.get();
        Future<?> written = left.toMillis() < 1
                ? client.remove(key, etag)
                : write(
                        ours(true).put("released", true),
                        PutOptions.DEFAULT.ifMatch(etag).ttl(left));
        return written.<Void>mapEmpty()
                .recover(failure -> failure instanceof ConditionFailedException
                        ? readAndRelease(kept)
                        : Future.failedFuture(failure));
    }

    private Future<Void> readAndRelease(Supplier<Duration> kept) {
        return read(null).compose(read -> isOurs(read) ? release(read.etag(), kept) : Future.succeededFuture());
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
        return read.found()
                        && read.value().isJson()
                        && PlainJson.value(Buffer.buffer(read.text())) instanceof JsonObject document
                ? document
                : new JsonObject();
    }

    private <T> Future<T> held(String state) {
        return Future.failedFuture(new LockHeldException("The lock \"" + name + "\" " + state));
    }
}
