package io.kvorum.vertx.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.UUID;

/**
 * Says which member has a lock. Unlike the lock's own key, it outlasts an outage of the store.
 *
 * @param id that of the acquisition, as in the lock's key
 * @param silenceMillis after this much silence of its member, the lock may be taken before its key expires. With 0, it may not
 */
record LockOwner(String member, String id, long silenceMillis) {
    static final String PREFIX = "locks/";

    /** Frees the space of a dead member's lock that nobody asks for again. */
    static final Duration TTL = Duration.ofDays(7);

    /** Longer names are hashed, so that every name that fits into the lock's key fits here too. */
    private static final int MAX_PLAIN_NAME = 200;

    static String key(String name) {
        return PREFIX + (name.length() > MAX_PLAIN_NAME ? UUID.nameUUIDFromBytes(name.getBytes(UTF_8)) : name);
    }

    static LockOwner fromJson(JsonObject json) {
        return new LockOwner(
                json.getString("member", ""),
                json.getString("id", ""),
                StoredNumbers.read(json.getValue("silenceMs", 0L)));
    }

    JsonObject toJson() {
        return JsonObject.of("member", member, "id", id, "silenceMs", silenceMillis);
    }

    boolean hasExplicitLease() {
        return silenceMillis == 0;
    }
}
