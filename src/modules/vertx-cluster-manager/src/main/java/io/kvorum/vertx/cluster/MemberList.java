package io.kvorum.vertx.cluster;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The members of the cluster.
 *
 * @param version the number of joins and leaves so far
 * @param members their ids, sorted
 * @param changes the ids that joined or left most recently, oldest first
 */
record MemberList(long version, List<String> members, List<String> changes) {
    static final String KEY = "members";
    static final MemberList EMPTY = new MemberList(0, List.of(), List.of());
    static final int MAX_CHANGES = 128;

    /** A join or leave, with the members after it. */
    record Change(String id, List<String> members) {
        boolean isJoin() {
            return members.contains(id);
        }
    }

    static MemberList fromJson(JsonObject json) {
        return json == null
                ? EMPTY
                : new MemberList(
                        StoredNumbers.read(json.getValue("version")), ids(json, "members"), ids(json, "changes"));
    }

    private static List<String> ids(JsonObject json, String name) {
        return json.getJsonArray(name).stream().map(String.class::cast).toList();
    }

    JsonObject toJson() {
        return JsonObject.of("version", version, "members", new JsonArray(members), "changes", new JsonArray(changes));
    }

    MemberList with(String id) {
        return members.contains(id) ? this : changed(id);
    }

    MemberList without(Collection<String> ids) {
        MemberList list = this;
        for (String id : ids) {
            list = list.members.contains(id) ? list.changed(id) : list;
        }
        return list;
    }

    private MemberList changed(String id) {
        SortedSet<String> after = new TreeSet<>(members);
        if (!after.remove(id)) {
            after.add(id);
        }
        Stream<String> kept = changes.stream().skip(changes.size() == MAX_CHANGES ? 1 : 0);
        return new MemberList(
                version + 1,
                List.copyOf(after),
                Stream.concat(kept, Stream.of(id)).toList());
    }

    /** The changes that lead here. If they are no longer known, as after a long pause, the result is their net effect. */
    List<Change> since(MemberList earlier) {
        long missed = version - earlier.version;
        if (missed > 0 && missed <= changes.size()) {
            List<Change> replayed = earlier.replay(changes.subList(changes.size() - (int) missed, changes.size()));
            if (replayed.get(replayed.size() - 1).members().equals(members)) {
                return replayed;
            }
        }
        // Joins come first, because Vert.x fails the verticles of a member that left over to the members that it knows.
        return earlier.replay(Stream.concat(
                        members.stream().filter(id -> !earlier.members.contains(id)),
                        earlier.members.stream().filter(id -> !members.contains(id)))
                .toList());
    }

    private List<Change> replay(List<String> ids) {
        List<Change> replayed = new ArrayList<>();
        MemberList list = this;
        for (String id : ids) {
            list = list.changed(id);
            replayed.add(new Change(id, list.members));
        }
        return replayed;
    }
}
