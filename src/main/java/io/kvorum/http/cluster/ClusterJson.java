package io.kvorum.http.cluster;

import com.fasterxml.jackson.core.JsonGenerator;
import io.kvorum.bus.CoordinatorMessages.ClusterView;
import io.kvorum.bus.CoordinatorMessages.MemberView;
import io.kvorum.cluster.ClusterId;
import io.kvorum.cluster.LayoutChange;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.MemberEntry;
import io.kvorum.cluster.Topology;
import io.kvorum.json.JsonBytes;
import io.kvorum.ring.KeyHash;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Token;
import io.kvorum.text.NodeNames;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** The JSON responses about the cluster's members and ring. */
public final class ClusterJson {
    private ClusterJson() {}

    /**
     * Encodes the members as
     * {@code {"cluster","epoch","nodes":[{"id","address","self","reachable","lastContact","zone"}],"joining":[…]}}. The
     * zone appears only if it is known, and the joining nodes only if there are any. The same holds for two lists of
     * ids: {@code leaving} has the members that a move is to remove, and {@code receivesFrom} the nodes whose keys this
     * node is waiting for.
     */
    public static byte[] nodes(ClusterView view) {
        return JsonBytes.line(json -> {
            json.writeStringField("cluster", view.cluster());
            json.writeNumberField("epoch", view.topology().epoch());
            writeNodes(json, "nodes", view.members(), view.topology());
            if (!view.joining().isEmpty()) {
                writeNodes(json, "joining", view.joining(), view.topology());
            }
            LayoutChange wanted =
                    Objects.requireNonNullElse(view.topology().layout().wanted(), LayoutChange.NONE);
            List<String> leaving =
                    wanted.leaving().stream().filter(view.topology()::isMember).toList();
            if (!leaving.isEmpty()) {
                LayoutJson.writeTexts(json, "leaving", leaving);
            }
            if (!view.receivesFrom().isEmpty()) {
                LayoutJson.writeTexts(json, "receivesFrom", view.receivesFrom());
            }
        });
    }

    static void writeNodes(JsonGenerator json, String name, List<MemberView> nodes, Topology topology)
            throws IOException {
        json.writeArrayFieldStart(name);
        for (MemberView node : nodes) {
            json.writeStartObject();
            writeMember(json, node);
            json.writeStringField(
                    "lastContact",
                    node.lastContact() == null ? null : node.lastContact().toString());
            String zone = topology.attributesOf(node.member().id()).get(MemberEntry.ZONE);
            if (zone != null) {
                json.writeStringField("zone", zone);
            }
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    /** Encodes the ring as {@code {"epoch","vnodes","shares":{id:share},"tokens":[{"token","node"}]}}. */
    public static byte[] ring(ClusterView view) {
        return JsonBytes.line(json -> {
            json.writeNumberField("epoch", view.ring().epoch());
            json.writeNumberField("vnodes", view.ring().placement().vnodes());
            json.writeObjectFieldStart("shares");
            Map<String, Double> shares = new TreeMap<>(NodeNames.ORDER);
            shares.putAll(view.ring().shares());
            for (Map.Entry<String, Double> share : shares.entrySet()) {
                json.writeNumberField(share.getKey(), share.getValue());
            }
            json.writeEndObject();
            json.writeArrayFieldStart("tokens");
            for (Token token : view.ring().tokens()) {
                json.writeStartObject();
                json.writeNumberField("token", token.position());
                json.writeStringField("node", token.node());
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    /**
     * Encodes this node's key ranges as {@code {"ranges","first","cluster","clusterId","address","members","timeMs"}}: the ranges for which it is a
     * replica, and those for which it is first in the preference list. A node that is not a member has none. The
     * cluster id is included because a backup needs it and has only the right to read. Clients discover the cluster
     * by the addresses of the members; a node names its own only while it is one. A restore takes its start from the time.
     */
    public static byte[] ranges(ClusterView view) {
        Optional<Member> own = view.members().stream()
                .filter(MemberView::self)
                .map(MemberView::member)
                .findAny();
        Optional<String> self = own.map(Member::id);
        KeyRanges held = self.map(view.ring()::rangesOf).orElse(KeyRanges.NONE);
        KeyRanges first = self.map(view.ring()::firstRangesOf).orElse(KeyRanges.NONE);
        return JsonBytes.line(json -> {
            json.writeStringField("ranges", held.toString());
            json.writeStringField("first", first.toString());
            json.writeStringField("cluster", view.cluster());
            Optional<String> id = ClusterId.of(view.topology());
            if (id.isPresent()) {
                json.writeStringField("clusterId", id.get());
            }
            if (own.isPresent()) {
                json.writeStringField("address", own.get().address());
            }
            json.writeArrayFieldStart("members");
            for (MemberView member : view.members()) {
                json.writeString(member.member().address());
            }
            json.writeEndArray();
            if (view.timeMillis() != 0) {
                json.writeNumberField("timeMs", view.timeMillis());
            }
        });
    }

    /**
     * Encodes a key's preference list as {@code {"key","hash","n","owners":[{"id","address","self","reachable"}]}},
     * most preferred first.
     */
    static byte[] owners(ClusterView view, String key) {
        return JsonBytes.line(json -> {
            json.writeStringField("key", key);
            json.writeNumberField("hash", KeyHash.hash(key));
            json.writeNumberField("n", view.n());
            json.writeArrayFieldStart("owners");
            for (String owner : view.ring().preferenceList(key, view.n()).nodes()) {
                for (MemberView member : view.members()) {
                    if (member.member().id().equals(owner)) {
                        json.writeStartObject();
                        writeMember(json, member);
                        json.writeEndObject();
                    }
                }
            }
            json.writeEndArray();
        });
    }

    private static void writeMember(JsonGenerator json, MemberView member) throws IOException {
        json.writeStringField("id", member.member().id());
        json.writeStringField("address", member.member().address());
        json.writeBooleanField("self", member.self());
        json.writeBooleanField("reachable", member.reachable());
    }
}
