package io.kvorum.http;

import com.fasterxml.jackson.core.JsonGenerator;
import io.kvorum.bus.StatusMessages.ClusterStatus;
import io.kvorum.bus.StatusMessages.MemberStatus;
import io.kvorum.cluster.NodeStatus;
import io.kvorum.json.JsonBytes;
import io.kvorum.protocol.StatusCodec;
import java.io.IOException;

/** How the members of the cluster are, as JSON. */
final class StatusJson {
    private StatusJson() {}

    /** {@code {"cluster","epoch","nodes":[{"id","address","self","state",…}],"withoutQuorum"}}; null of what a member did not tell. */
    static byte[] write(ClusterStatus status) {
        return JsonBytes.line(json -> {
            json.writeStringField("cluster", status.cluster());
            json.writeNumberField("epoch", status.epoch());
            json.writeArrayFieldStart("nodes");
            for (MemberStatus member : status.members()) {
                json.writeStartObject();
                write(json, member);
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeObjectFieldStart("withoutQuorum");
            json.writeNumberField("read", status.withoutQuorum().read());
            json.writeNumberField("write", status.withoutQuorum().write());
            json.writeEndObject();
        });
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
        if (told != null && told.accounts() != null) {
            json.writeStringField("accounts", told.accounts());
        }
    }
}
