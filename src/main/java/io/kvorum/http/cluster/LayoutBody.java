package io.kvorum.http.cluster;

import io.kvorum.bus.CoordinatorMessages.SetLayout;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonFields;
import io.kvorum.json.JsonShape;
import io.kvorum.json.JsonShape.Kind;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.moves.LayoutRequest;
import io.kvorum.runtime.PlainJson;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The body of {@code POST /cluster/layout}. */
final class LayoutBody {
    static final JsonShape SHAPE = JsonShape.ofRequest(
            "The body",
            "{\"n\": 3, \"zones\": true, \"members\": [\"node1\", \"node2\", \"node3\"], \"dryRun\": true}",
            Map.of(
                    "n",
                    Kind.NUMBER,
                    "w",
                    Kind.NUMBER,
                    "r",
                    Kind.NUMBER,
                    "zones",
                    Kind.FLAG,
                    "members",
                    Kind.ANY,
                    "dryRun",
                    Kind.FLAG));

    private LayoutBody() {}

    /** @throws KvorumException INVALID_REQUEST or INVALID_QUORUM */
    static SetLayout read(JsonFields fields) {
        LayoutRequest request = new LayoutRequest(
                replicas(fields, "n"),
                replicas(fields, "w"),
                replicas(fields, "r"),
                (Boolean) fields.get("zones"),
                members(fields));
        if (described(request).isEmpty()) {
            throw invalid("No changes were requested. Set at least one of these fields: n, w, r, zones, members");
        }
        return new SetLayout(request, fields.flag("dryRun"));
    }

    /** Describes a request for the audit trail, for example {@code n=3;members=a,b,c}. */
    static String described(LayoutRequest request) {
        Map<String, Object> parts = new LinkedHashMap<>();
        parts.put("n", request.n());
        parts.put("w", request.w());
        parts.put("r", request.r());
        parts.put("zones", request.zones());
        parts.put("members", request.members() == null ? null : String.join(",", request.members()));
        return parts.entrySet().stream()
                .filter(part -> part.getValue() != null)
                .map(part -> part.getKey() + "=" + part.getValue())
                .collect(Collectors.joining(";"));
    }

    private static Integer replicas(JsonFields fields, String name) {
        Long number = fields.number(name);
        if (number != null && (number < 1 || number > QuorumSpec.MAX_N)) {
            throw new KvorumException(
                    FailureCode.INVALID_QUORUM,
                    "\"" + name + "\" must be between 1 and " + QuorumSpec.MAX_N + ", got " + number);
        }
        return number == null ? null : (Integer) number.intValue();
    }

    private static List<String> members(JsonFields fields) {
        byte[] document = fields.document("members");
        Object found = document == null ? fields.text("members") : PlainJson.value(Buffer.buffer(document));
        if (found == null) {
            return null;
        }
        if (!(found instanceof JsonArray ids) || ids.isEmpty() || !ids.stream().allMatch(String.class::isInstance)) {
            throw invalid("The field \"members\" must be a non-empty array of node ids, like [\"node1\", \"node2\"]");
        }
        return ids.stream().map(id -> ClusterRoutes.id((String) id)).toList();
    }

    private static KvorumException invalid(String detail) {
        return new KvorumException(FailureCode.INVALID_REQUEST, detail);
    }
}
