package io.kvorum.client.failover;

import io.kvorum.client.http.HttpCall;
import io.kvorum.ring.KeyRanges;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A node's response to {@code GET /cluster/ranges}.
 *
 * @param all the key ranges of which the node is a replica
 * @param first those of which it is the first replica
 * @param clusterId empty until the cluster has one
 * @param address the node's advertised address; empty unless it is a member
 * @param members the advertised addresses of all members
 */
public record NodeRanges(KeyRanges all, KeyRanges first, String clusterId, String address, List<String> members) {
    /** The request. It yields nothing for any other response, such as a proxy's page, which is no reason to consider the endpoint down. */
    public static final HttpCall<Optional<NodeRanges>> REQUEST = new HttpCall<>(
            HttpMethod.GET,
            "/cluster/ranges",
            Map.of(),
            Map.of("Accept", "application/json"),
            null,
            false,
            NodeRanges::parse);

    private static Optional<NodeRanges> parse(HttpCall.Answer answer) {
        try {
            JsonObject json = answer.json();
            return json.getValue("ranges") instanceof String all
                    ? Optional.of(new NodeRanges(
                            KeyRanges.parse(all),
                            KeyRanges.parse(json.getString("first", "")),
                            json.getString("clusterId", ""),
                            json.getString("address", ""),
                            json.getJsonArray("members", new JsonArray()).stream()
                                    .map(String.class::cast)
                                    .toList()))
                    : Optional.empty();
        } catch (RuntimeException malformed) {
            return Optional.empty();
        }
    }

    NodeRanges withoutMembers() {
        return new NodeRanges(all, first, clusterId, address, List.of());
    }
}
