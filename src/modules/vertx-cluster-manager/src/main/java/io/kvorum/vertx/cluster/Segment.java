package io.kvorum.vertx.cluster;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Some of a member's subscriptions. A change rewrites only its segment, so its cost does not depend on the others.
 *
 * @param revision grows with each change
 */
record Segment(long revision, Set<Subscription> subscriptions) {
    static final int MAX_SUBSCRIPTIONS = 64;
    /** With addresses of this length, a segment still fits the default limit on values. */
    static final int MAX_ADDRESS_LENGTH = 2_048;

    static final Segment EMPTY = new Segment(0, Set.of());

    /** @param seq the number by which Vert.x tells a member's consumers apart */
    record Subscription(String address, long seq) {}

    static String key(String member, int index) {
        return "subscriptions/" + member + "/" + index;
    }

    static Segment fromJson(JsonObject json) {
        if (json == null) {
            return EMPTY;
        }
        return new Segment(
                StoredNumbers.read(json.getValue("revision")),
                json.getJsonArray("subscriptions").stream()
                        .map(JsonArray.class::cast)
                        .map(pair -> new Subscription(pair.getString(0), StoredNumbers.read(pair.getValue(1))))
                        .collect(Collectors.toUnmodifiableSet()));
    }

    JsonObject toJson() {
        JsonArray pairs = new JsonArray();
        subscriptions.forEach(one -> pairs.add(JsonArray.of(one.address(), one.seq())));
        return JsonObject.of("revision", revision, "subscriptions", pairs);
    }
}
