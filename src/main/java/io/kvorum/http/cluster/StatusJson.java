package io.kvorum.http.cluster;

import com.fasterxml.jackson.core.JsonGenerator;
import io.kvorum.bus.StatusMessages.ClusterStatus;
import io.kvorum.bus.StatusMessages.MemberStatus;
import io.kvorum.cluster.MemberEntry;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.json.JsonBytes;
import io.kvorum.protocol.StatusCodec;
import io.kvorum.protocol.TaskCodec;
import io.kvorum.replication.status.FaultTolerance;
import io.kvorum.replication.status.MoveProgress;
import java.io.IOException;
import java.util.List;

/** The JSON response about the status of the cluster's members. */
public final class StatusJson {
    private StatusJson() {}

    /**
     * Encodes the status as
     * {@code {"cluster","epoch","nodes":[{"id","address","self","state",…}],"withoutQuorum","joining","layout",…}},
     * followed by {@code move}, {@code tolerates} and {@code warnings}. A field that a member did not report is null.
     */
    public static byte[] write(ClusterStatus status) {
        Topology topology = status.view().topology();
        return JsonBytes.line(json -> {
            json.writeStringField("cluster", status.view().cluster());
            json.writeNumberField("epoch", topology.epoch());
            write(json, "nodes", status.members(), status);
            json.writeObjectFieldStart("withoutQuorum");
            json.writeNumberField("read", status.withoutQuorum().read());
            json.writeNumberField("write", status.withoutQuorum().write());
            json.writeEndObject();
            write(json, "joining", status.joining(), status);
            LayoutJson.write(json, "layout", status.view().layout(), topology);
            write(json, status.move());
            json.writeObjectFieldStart("tolerates");
            write(json, "read", status.tolerates().read());
            write(json, "write", status.tolerates().write());
            write(json, "conditional", status.tolerates().conditional());
            json.writeEndObject();
            LayoutJson.writeTexts(json, "warnings", status.warnings());
        });
    }

    private static void write(JsonGenerator json, MoveProgress moveOrNull) throws IOException {
        if (moveOrNull == null) {
            json.writeNullField("move");
            return;
        }
        json.writeObjectFieldStart("move");
        json.writeStringField("summary", moveOrNull.summary());
        json.writeObjectField("copied", moveOrNull.copied());
        LayoutJson.writeTexts(json, "waitsFor", moveOrNull.waitsFor());
        json.writeStringField("detail", moveOrNull.detail());
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, String name, FaultTolerance toleranceOrNull) throws IOException {
        if (toleranceOrNull != null) {
            json.writeObjectFieldStart(name);
            json.writeNumberField("nodes", toleranceOrNull.nodes());
            json.writeObjectField("zone", toleranceOrNull.zone());
            json.writeEndObject();
        }
    }

    private static void write(JsonGenerator json, String name, List<MemberStatus> nodes, ClusterStatus status)
            throws IOException {
        Topology topology = status.view().topology();
        json.writeArrayFieldStart(name);
        for (MemberStatus node : nodes) {
            json.writeStartObject();
            write(json, node);
            TaskCodec.write(json, status.tasks().of(node.view().member().id()));
            String zone = topology.attributesOf(node.view().member().id()).get(MemberEntry.ZONE);
            if (zone != null) {
                json.writeStringField("zone", zone);
            }
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void write(JsonGenerator json, MemberStatus member) throws IOException {
        json.writeStringField("id", member.view().member().id());
        json.writeStringField("address", member.view().member().address());
        json.writeBooleanField("self", member.view().self());
        json.writeStringField("state", member.state());
        json.writeStringField("detail", member.detail());
        json.writeStringField(
                "lastContact",
                member.view().lastContact() == null
                        ? null
                        : member.view().lastContact().toString());
        json.writeNumberField("share", member.share());
        NodeStatus told = member.status();
        json.writeStringField("version", told == null ? null : told.version());
        json.writeObjectField("level", told == null ? null : told.level());
        json.writeObjectField("epoch", told == null ? null : told.epoch());
        json.writeObjectField("keys", told == null ? null : told.keys());
        json.writeObjectField("diskUsedBytes", told == null ? null : told.diskUsedBytes());
        json.writeObjectField("diskFreeBytes", told == null ? null : told.diskFreeBytes());
        json.writeObjectField("memoryUsedBytes", told == null ? null : told.memoryUsedBytes());
        json.writeObjectField("memoryLimitBytes", told == null ? null : told.memoryLimitBytes());
        StatusCodec.write(json, told == null ? null : told.voting());
        StatusCodec.writeClock(json, told == null ? null : told.clock());
        StatusCodec.writeStorage(json, told == null ? null : told.storage());
        StatusCodec.writeQuotas(json, told == null ? null : told.quotas());
        json.writeObjectField("staleFiles", told == null ? null : told.staleFiles());
        StatusCodec.writeOldFiles(json, told == null ? null : told.oldFiles());
        StatusCodec.writeHealing(json, told == null ? null : told.healing());
        if (told != null && told.accounts() != null) {
            json.writeStringField("accounts", told.accounts());
        }
        if (told != null && told.copied() != null) {
            json.writeNumberField("copied", told.copied());
        }
        StatusCodec.writeUnreachable(json, told == null ? null : told.unreachable());
        StatusCodec.writeRequests(json, told == null ? null : told.requests());
    }
}
