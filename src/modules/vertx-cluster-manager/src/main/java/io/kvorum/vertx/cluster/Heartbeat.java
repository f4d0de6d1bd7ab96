package io.kvorum.vertx.cluster;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.cluster.NodeInfo;
import java.util.List;

/**
 * What a member last said about itself.
 *
 * @param sequence grows with each write
 * @param info where its event bus listens, or null until it does
 * @param revisions for each of its segments, a revision that the store has acknowledged
 * @param timeoutMillis its member timeout, or 0 if that is not known
 * @param closing the members that it knows to be closing, which may include itself
 */
record Heartbeat(long sequence, NodeInfo info, List<Long> revisions, long timeoutMillis, List<String> closing) {
    static final String PREFIX = MemberList.KEY + "/";
    static final Heartbeat NONE = new Heartbeat(0, null, List.of(), 0, List.of());

    static Heartbeat fromJson(JsonObject json) {
        if (json == null) {
            return NONE;
        }
        NodeInfo info = json.containsKey("host")
                ? new NodeInfo(
                        json.getString("host"),
                        (int) StoredNumbers.read(json.getValue("port")),
                        json.getJsonObject("metadata"))
                : null;
        List<Long> revisions =
                json.getJsonArray("revisions").stream().map(StoredNumbers::read).toList();
        List<String> closing = json.getJsonArray("closing", new JsonArray()).stream()
                .map(String.class::cast)
                .toList();
        return new Heartbeat(
                StoredNumbers.read(json.getValue("sequence")),
                info,
                revisions,
                StoredNumbers.read(json.getValue("timeoutMs", 0L)),
                closing);
    }

    JsonObject toJson() {
        JsonObject json =
                JsonObject.of("sequence", sequence, "revisions", new JsonArray(revisions), "timeoutMs", timeoutMillis);
        if (!closing.isEmpty()) {
            json.put("closing", new JsonArray(closing));
        }
        return info == null
                ? json
                : json.put("host", info.host()).put("port", info.port()).put("metadata", plain(info.metadata()));
    }

    /** The metadata is the application's, and may hold objects that only its mapper can write. */
    private static JsonObject plain(JsonObject metadata) {
        return metadata == null ? null : ManagerJson.object(ManagerJson.applicationText(metadata));
    }
}
