package io.kvorum.cluster;

import com.fasterxml.jackson.core.JsonToken;
import io.kvorum.json.JsonBytes;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.StrictJson;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/**
 * What a node knows of the levels that it and the others speak, require and use, and what follows from that. A level rises in two
 * steps, so that no node which does not speak it can slip in: a node <em>requires</em> a level once every member has said that it
 * speaks it, and <em>uses</em> it once every member has said that it requires it. A node that founds a cluster does not
 * wait for members that have never run: see {@link #foundingLevel}.
 *
 * <p>On disk one line of JSON; what the node speaks and requires follows from its build and its directory:
 *
 * <pre>{"uses":1,"heard":{"node2":"build=2,speaks=2,requires=1,uses=1"},"checksum":"1c291ca3"}</pre>
 *
 * <p>Immutable; callable from any thread.
 */
public final class Levels {
    private final String node;
    private final SpokenLevels own;
    private final String ownText;
    /** The latest that each other node told. */
    private final SortedMap<String, String> heard;

    private Levels(String node, SpokenLevels own, SortedMap<String, String> heard) {
        this.node = node;
        this.own = own;
        this.ownText = own.toString();
        this.heard = Collections.unmodifiableSortedMap(heard);
    }

    /** Of a node that has heard from nobody. */
    public static Levels of(String node, SpokenLevels own) {
        return new Levels(node, own, new TreeMap<>());
    }

    public String node() {
        return node;
    }

    public SpokenLevels own() {
        return own;
    }

    /** What this node tells the others. */
    public String ownText() {
        return ownText;
    }

    /** What each other node told last, by its id; unmodifiable. */
    public SortedMap<String, String> heard() {
        return heard;
    }

    /**
     * Whether a call tells nothing new: cheap, for it is asked with every call.
     *
     * @param told null when the node said nothing of levels
     */
    public boolean agree(String other, String told) {
        String known = heard.get(other);
        return known != null && known.equals(told == null ? "" : told);
    }

    /** The same with what another node tells. */
    public Levels heard(String other, String told) {
        SortedMap<String, String> more = new TreeMap<>(heard);
        more.put(other, told == null ? "" : told);
        return new Levels(node, own, more);
    }

    /** The same without what nodes told that are no members: should they come back, they may run another build. */
    public Levels heardOf(Collection<String> members) {
        if (members.containsAll(heard.keySet())) {
            return this;
        }
        SortedMap<String, String> less = new TreeMap<>(heard);
        less.keySet().retainAll(members);
        return new Levels(node, own, less);
    }

    /** The same once the directory takes no build any more that speaks less. */
    public Levels requiring(int level) {
        return new Levels(node, new SpokenLevels(own.build(), own.speaks(), level, own.uses()), heard);
    }

    /** The same once this node writes the forms of the level. */
    public Levels using(int level) {
        return new Levels(node, new SpokenLevels(own.build(), own.speaks(), own.requires(), level), heard);
    }

    /**
     * What this node is to require: all members speak it, or one of them uses it, which proves that all did. Never less than before.
     *
     * @param members ids of all members, whether they are up or down
     */
    public int due(Collection<String> members) {
        int spoken = Math.max(least(members, SpokenLevels::speaks), mostUsed(members));
        return Math.max(own.requires(), Math.min(own.speaks(), spoken));
    }

    /** What this node may use: all members require it, or one of them uses it. Never less than before. */
    public int usable(Collection<String> members) {
        int required = Math.max(least(members, SpokenLevels::requires), mostUsed(members));
        return Math.max(own.uses(), Math.min(own.requires(), required));
    }

    /**
     * What a node that has founded its cluster may require and use, whatever the silent members speak.
     *
     * @param agreed the level that all founders spoke; a member that has come since and speaks less lowers it
     */
    public int foundingLevel(int agreed) {
        return heard.keySet().stream().mapToInt(id -> said(id).speaks()).reduce(agreed, Math::min);
    }

    /**
     * Whether a node would not understand the forms that this one writes. Cheap when it tells the same as this one, as most do.
     *
     * @param told null when it said nothing of levels
     */
    public boolean isTooLittle(String told) {
        return !ownText.equals(told) && SpokenLevels.parse(told).speaks() < own.uses();
    }

    /** What a node must speak that wants to become a member: what this node requires, and all members that it has heard. */
    public int requiredOfNewcomers(Collection<String> members) {
        return members.stream().mapToInt(id -> said(id).requires()).reduce(own.requires(), Math::max);
    }

    /** Whether a member is known to speak less than this level, so that the cluster does not reach it by itself. */
    public boolean isHeldBack(Collection<String> members, int level) {
        return members.stream().anyMatch(id -> (id.equals(node) || heard.containsKey(id)) && said(id).speaks() < level);
    }

    /** Why the members cannot use this level yet, a few words for each that holds it back. */
    public List<String> holdingBack(Collection<String> members, int level) {
        List<String> reasons = new ArrayList<>();
        List<String> following = new ArrayList<>();
        for (String id : members) {
            SpokenLevels said = said(id);
            if (!id.equals(node) && !heard.containsKey(id)) {
                reasons.add(id + " has not reported its protocol level");
            } else if (said.build() < level) {
                reasons.add(id + " runs a version that supports only level " + said.build());
            } else if (said.speaks() < level) {
                reasons.add(id + " is limited to level " + said.speaks() + " by cluster.maxLevel");
            } else if (said.requires() < level) {
                following.add(id + " is still preparing for level " + level);
            }
        }
        return reasons.isEmpty() ? following : reasons;
    }

    private SpokenLevels said(String id) {
        return id.equals(node) ? own : SpokenLevels.parse(heard.get(id));
    }

    private int least(Collection<String> members, ToIntFunction<SpokenLevels> what) {
        return members.stream().mapToInt(id -> what.applyAsInt(said(id))).reduce(what.applyAsInt(own), Math::min);
    }

    private int mostUsed(Collection<String> members) {
        return members.stream().mapToInt(id -> said(id).uses()).reduce(own.uses(), Math::max);
    }

    /** One line of JSON without its newline, closed by a checksum. */
    public byte[] toJson() {
        return JsonBytes.sealed(json -> {
            json.writeNumberField("uses", own.uses());
            json.writeObjectFieldStart("heard");
            for (var told : heard.entrySet()) {
                json.writeStringField(told.getKey(), told.getValue());
            }
            json.writeEndObject();
        });
    }

    /**
     * Reads what {@link #toJson} wrote.
     *
     * @param own what the node says of itself now, but for the level that it uses
     * @throws MalformedRecordException when the checksum fails or the content is something else
     */
    public static Levels fromJson(byte[] line, String node, SpokenLevels own) throws MalformedRecordException {
        return StrictJson.readSealed(line, "list of protocol levels", json -> {
            long uses = StrictJson.numberField(json, "uses");
            StrictJson.field(json, "heard");
            StrictJson.expect(json.nextToken(), JsonToken.START_OBJECT);
            SortedMap<String, String> heard = new TreeMap<>();
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                String other = json.currentName();
                StrictJson.expect(json.nextToken(), JsonToken.VALUE_STRING);
                heard.put(other, json.getText());
            }
            StrictJson.end(json);
            return new Levels(node, own, heard).using((int) Math.min(uses, own.requires()));
        });
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof Levels other
                && node.equals(other.node)
                && own.equals(other.own)
                && heard.equals(other.heard);
    }

    @Override
    public int hashCode() {
        return Objects.hash(node, own, heard);
    }

    @Override
    public String toString() {
        return node + " " + own + ", heard " + heard;
    }
}
