package io.kvorum.vertx.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.cluster.NodeInfo;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MemberDocumentsTest {
    private static JsonObject quoted(JsonObject document) {
        return new JsonObject(document.encode().replaceAll("\\d+", "\"$0\""));
    }

    @Test
    void every_document_is_read_with_quoted_numbers() {
        MemberList members = MemberList.EMPTY.with("anna").with("ben");
        Heartbeat heartbeat = new Heartbeat(3, new NodeInfo("host", 4, null), List.of(5L), 6, List.of());
        Segment segment = new Segment(7, Set.of(new Segment.Subscription("orders", 8)));
        LockOwner owner = new LockOwner("anna", "id", 9);

        assertThat(MemberList.fromJson(quoted(members.toJson()))).isEqualTo(members);
        assertThat(Heartbeat.fromJson(quoted(heartbeat.toJson()))).isEqualTo(heartbeat);
        assertThat(Segment.fromJson(quoted(segment.toJson()))).isEqualTo(segment);
        assertThat(LockOwner.fromJson(quoted(owner.toJson()))).isEqualTo(owner);
    }

    @Test
    void metadata_may_hold_what_only_the_applications_mapper_can_write() {
        NodeInfo info = new NodeInfo("host", 4, JsonObject.of("roles", Set.of("web")));

        assertThat(ManagerJson.text(new Heartbeat(3, info, List.of(), 6, List.of()).toJson()))
                .contains("\"metadata\":{\"roles\":[\"web\"]}");
    }
}
