package io.kvorum.http.cluster;

import com.fasterxml.jackson.core.JsonGenerator;
import io.kvorum.bus.CoordinatorMessages.ClusterView;
import io.kvorum.cluster.LayoutChange;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.json.JsonBytes;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Layout;
import io.kvorum.replication.moves.MovePlan;
import io.kvorum.replication.moves.MovePlan.NodePlan;
import io.kvorum.ring.RingMembers;
import java.io.IOException;
import java.util.List;

/** The JSON responses about the layout and about the plan for changing it. */
public final class LayoutJson {
    private LayoutJson() {}

    /** Encodes the layout as {@code {"cluster","epoch","version","present","next","wanted","joining","waiting"}}. */
    public static byte[] layout(ClusterView view) {
        return JsonBytes.line(json -> {
            writeHead(json, view);
            write(json, "present", view.layout(), view.topology());
            write(json, "next", view.layout().next(), view.topology());
            writeWanted(json, view.topology().layout().wanted());
            ClusterJson.writeNodes(json, "joining", view.joining(), view.topology());
            if (view.move() == null) {
                json.writeNullField("waiting");
            } else {
                json.writeObjectFieldStart("waiting");
                json.writeStringField("detail", view.move().detail());
                writeTexts(json, "nodes", view.move().waitsFor());
                json.writeEndObject();
            }
        });
    }

    /**
     * Encodes a plan as
     * {@code {"cluster","epoch","version","elected","wanted","from","to","copiesMoved","fits","detail","nodes"}}.
     *
     * @param view the cluster after the request, which lets the caller check later whether its change is still wanted
     */
    static byte[] plan(MovePlan plan, boolean dryRun, ClusterView view) {
        return JsonBytes.line(json -> {
            writeHead(json, view);
            json.writeBooleanField("elected", !dryRun && !plan.nodes().isEmpty());
            writeWanted(json, view.topology().layout().wanted());
            write(json, "from", plan.from(), view.topology());
            write(json, "to", plan.to(), view.topology());
            json.writeNumberField("copiesMoved", plan.nodes().isEmpty() ? 0 : plan.shareCopied());
            json.writeBooleanField("fits", plan.misfit() == null);
            json.writeStringField("detail", plan.misfit());
            json.writeArrayFieldStart("nodes");
            for (NodePlan node : plan.nodes()) {
                json.writeStartObject();
                json.writeStringField("id", node.id());
                json.writeNumberField("shareBefore", node.shareBefore());
                json.writeNumberField("shareAfter", node.shareAfter());
                json.writeObjectField("memoryUsedBytes", node.status().memoryUsedBytes());
                json.writeNumberField("memoryPeakBytes", node.status().hasRecordsOnDisk() ? 0 : node.peakBytes());
                json.writeObjectField("memoryLimitBytes", node.status().memoryLimitBytes());
                if (node.status().hasRecordsOnDisk()) {
                    json.writeNumberField(
                            "tableUsedBytes", node.status().storage().tableBytes());
                    json.writeNumberField("tablePeakBytes", node.peakBytes());
                    json.writeObjectField("tableLimitBytes", node.limitBytes());
                }
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    private static void writeHead(JsonGenerator json, ClusterView view) throws IOException {
        json.writeStringField("cluster", view.cluster());
        json.writeNumberField("epoch", view.topology().epoch());
        json.writeNumberField("version", view.topology().layout().version());
    }

    /**
     * Writes a layout as {@code {"n","w","r","zones","members":[{"id","address","zone"}]}}, with the zones that the
     * ring uses.
     */
    static void write(JsonGenerator json, String name, Layout layoutOrNull, Topology topology) throws IOException {
        if (layoutOrNull == null) {
            json.writeNullField(name);
            return;
        }
        RingMembers members = layoutOrNull.ring().members();
        json.writeObjectFieldStart(name);
        writeQuorum(json, layoutOrNull.spec());
        json.writeBooleanField("zones", !members.zones().isEmpty());
        json.writeArrayFieldStart("members");
        for (String id : members.ids()) {
            json.writeStartObject();
            json.writeStringField("id", id);
            json.writeStringField(
                    "address", topology.lastKnown(id).map(Member::address).orElse(null));
            json.writeStringField("zone", members.zones().get(id));
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    /** Writes the wanted change, omitting the settings that it leaves unchanged. */
    private static void writeWanted(JsonGenerator json, LayoutChange changeOrNull) throws IOException {
        if (changeOrNull == null) {
            json.writeNullField("wanted");
            return;
        }
        json.writeObjectFieldStart("wanted");
        if (changeOrNull.quorum() != null) {
            writeQuorum(json, changeOrNull.quorum());
        }
        if (changeOrNull.zones() != null) {
            json.writeBooleanField("zones", changeOrNull.zones());
        }
        writeTexts(json, "joining", changeOrNull.joining());
        writeTexts(json, "leaving", changeOrNull.leaving());
        json.writeEndObject();
    }

    private static void writeQuorum(JsonGenerator json, QuorumSpec quorum) throws IOException {
        json.writeNumberField("n", quorum.n());
        json.writeNumberField("w", quorum.w());
        json.writeNumberField("r", quorum.r());
    }

    static void writeTexts(JsonGenerator json, String name, List<String> texts) throws IOException {
        json.writeArrayFieldStart(name);
        for (String text : texts) {
            json.writeString(text);
        }
        json.writeEndArray();
    }
}
