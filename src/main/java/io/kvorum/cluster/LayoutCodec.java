package io.kvorum.cluster;

import io.kvorum.quorum.QuorumSpec;
import io.kvorum.ring.RingMembers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The text form of an {@link ElectedLayout}: its version, the last move, the next move and the requested change. These
 * are separated by {@code |}, and their parts by {@code /}. Anything absent is empty.
 * <pre>2|1/5/a:east,b:west,c:north/n=3,w=2,r=2/b=kv2:8080,c=kv3:8080/||n=1,w=1,r=1/off//b,c</pre>
 *
 * <p>A fifth part names the members that are absent from the last move and from the next, if there are
 * any, and then {@link ElectedLayout#beforeLast} unless it is 0: {@code |c/c,d/4}.
 *
 * <p>Decoding throws {@link IllegalArgumentException} for any text that encoding would not have produced.
 */
final class LayoutCodec {
    private LayoutCodec() {}

    static String encode(ElectedLayout layout) {
        String beforeLast = layout.beforeLast() == 0 ? "" : "/" + layout.beforeLast();
        String absent = layout.absentFromLast().isEmpty() && layout.absent().isEmpty()
                ? ""
                : "|" + joined(layout.absentFromLast()) + "/" + joined(layout.absent()) + beforeLast;
        return layout.version() + "|" + encode(layout.last()) + "|" + encode(layout.next()) + "|"
                + encode(layout.wanted()) + absent;
    }

    private static String encode(Move move) {
        return move == null
                ? ""
                : String.join(
                        "/",
                        Long.toString(move.number()),
                        Long.toString(move.epoch()),
                        encode(move.members()),
                        encode(move.quorum()),
                        joined(move.joining()),
                        joined(move.leaving()));
    }

    private static String encode(LayoutChange change) {
        if (change == null) {
            return "";
        }
        String zones = change.zones() == null ? "" : change.zones() ? "on" : "off";
        return String.join("/", encode(change.quorum()), zones, joined(change.joining()), joined(change.leaving()));
    }

    private static String encode(QuorumSpec quorum) {
        return quorum == null ? "" : quorum.text();
    }

    static String encode(RingMembers members) {
        return joined(members.ids().stream()
                .map(id -> members.zones().containsKey(id) ? id + ":" + members.zoneOf(id) : id)
                .toList());
    }

    static String joined(List<?> items) {
        return items.stream().map(Object::toString).collect(Collectors.joining(","));
    }

    static ElectedLayout decode(String text) {
        String[] parts = split(text, "\\|", 4);
        String[] rest = parts[3].split("\\|", 2);
        String[] absent = split(rest.length == 2 ? rest[1] : "/", "/", 2);
        String[] tail = absent[1].split("/", 2);
        ElectedLayout layout = new ElectedLayout(
                Long.parseLong(parts[0]),
                move(parts[1]),
                move(parts[2]),
                change(rest[0]),
                ids(absent[0]),
                tail.length == 2 ? Long.parseLong(tail[1]) : 0,
                ids(tail[0]));
        if (!encode(layout).equals(text)) {
            throw new IllegalArgumentException("the ring layout is malformed");
        }
        return layout;
    }

    private static Move move(String text) {
        if (text.isEmpty()) {
            return null;
        }
        String[] parts = split(text, "/", 6);
        List<Member> joining = items(parts[4]).stream()
                .map(member -> split(member, "=", 2))
                .map(member -> new Member(member[0], member[1]))
                .toList();
        return new Move(
                Long.parseLong(parts[0]),
                Long.parseLong(parts[1]),
                members(parts[2]),
                quorum(parts[3]),
                joining,
                ids(parts[5]));
    }

    private static LayoutChange change(String text) {
        if (text.isEmpty()) {
            return null;
        }
        String[] parts = split(text, "/", 4);
        Boolean zones = parts[1].isEmpty() ? null : Boolean.valueOf(parts[1].equals("on"));
        return new LayoutChange(quorum(parts[0]), zones, ids(parts[2]), ids(parts[3]));
    }

    private static QuorumSpec quorum(String text) {
        return text.isEmpty() ? null : QuorumSpec.parse(text);
    }

    static RingMembers members(String text) {
        List<String> ids = new ArrayList<>();
        Map<String, String> zones = new TreeMap<>();
        for (String item : items(text)) {
            String[] parts = item.split(":", 2);
            // Zone names follow the same rules as node ids.
            Arrays.stream(parts).forEach(Member::requireId);
            ids.add(parts[0]);
            if (parts.length == 2) {
                zones.put(parts[0], parts[1]);
            }
        }
        return new RingMembers(ids, zones);
    }

    static List<String> ids(String text) {
        List<String> ids = items(text);
        ids.forEach(Member::requireId);
        return ids;
    }

    /**
     * Splits a comma-separated list. Items beyond the maximum cluster size stay in the last item, which then fails to
     * parse.
     */
    static List<String> items(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(",", Topology.MAX_MEMBERS));
    }

    static String[] split(String text, String separator, int count) {
        String[] parts = text.split(separator, count);
        if (parts.length != count) {
            throw new IllegalArgumentException("expected " + count + " parts, got " + parts.length);
        }
        return parts;
    }
}
