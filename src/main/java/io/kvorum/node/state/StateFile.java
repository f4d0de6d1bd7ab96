package io.kvorum.node.state;

import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.Levels;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.VoterState;
import io.kvorum.replication.paxos.voters.VoterCodec;
import io.kvorum.ring.Placement;
import io.kvorum.storage.metadata.SealedJson;
import io.kvorum.version.MalformedRecordException;
import java.util.function.Function;

/**
 * A file of cluster state in the data directory, which is always replaced as a whole. {@link StateDirectory} reads it at a start, and
 * {@code OwnStorage.save} writes it while the node runs.
 *
 * @param withoutIt tells the operator how the node goes on without the file
 */
public record StateFile<T>(
        String name, Function<T, byte[]> encoder, Decoder<T> decoder, OnDamage onDamage, String withoutIt) {
    /** The last known member list. */
    public static final StateFile<Topology> TOPOLOGY = memberList(
            "cluster.json",
            "The node will then get the member list from its peers. If no peers are configured, use --join <member>");

    /**
     * The last topology for which this node held all its key ranges. Written before the node hears of any change, so that a crash
     * while it receives ranges finds out what is missing.
     */
    public static final StateFile<Topology> SETTLED = memberList(
            "settled.json",
            "Without the file, the node must copy its keys from the other members before it can serve reads");

    /** Damage is as a new disk: the others remember this node, and it receives its ranges anew. */
    public static final StateFile<Incarnations> INCARNATIONS = dispensable(
            "lives.json",
            Incarnations::toJson,
            Incarnations::fromJson,
            "No action is needed: the node will rebuild the file and restore any missing data from the other members");

    /** After damage the node is added again as a new voter. */
    public static final StateFile<VoterState> VOTER = dispensable(
            "voters.json",
            VoterCodec::encode,
            VoterCodec::state,
            "The node will rebuild the file. No action is needed unless conditional writes fail;"
                    + " in that case, run \"kvorum cluster status\" and follow its instructions");

    /** The settings by which the keys in the directory were spread over the cluster. */
    static final StateFile<Placement> PLACEMENT = dispensable(
            "placement.json",
            StateFile::encode,
            StateFile::placement,
            "The node will use quorum.n and cluster.vnodes from its configuration");

    public interface Decoder<T> {
        T decode(byte[] content) throws MalformedRecordException;
    }

    public enum OnDamage {
        /** The node does not start, unless {@code --salvage} lets it set the file aside. For member lists. */
        REFUSE,
        /** The node warns, and goes on as if the file were missing. */
        WARN
    }

    /**
     * The file that records the cluster's levels.
     *
     * @param current gives what the file does not hold: the node's id, and the levels that it speaks
     */
    public static StateFile<Levels> levels(Levels current) {
        return dispensable(
                "levels.json",
                Levels::toJson,
                content -> Levels.fromJson(content, current.node(), current.own()),
                "The node will rebuild the file with data from the other members. No action is needed");
    }

    private static StateFile<Topology> memberList(String name, String withoutIt) {
        return new StateFile<>(name, Topology::toJson, Topology::fromJson, OnDamage.REFUSE, withoutIt);
    }

    private static <T> StateFile<T> dispensable(
            String name, Function<T, byte[]> encoder, Decoder<T> decoder, String withoutIt) {
        return new StateFile<>(name, encoder, decoder, OnDamage.WARN, withoutIt);
    }

    private static byte[] encode(Placement placement) {
        return new SealedJson()
                .put("n", placement.n())
                .put("vnodes", placement.vnodes())
                .seal();
    }

    private static Placement placement(byte[] content) throws MalformedRecordException {
        SealedJson json = SealedJson.parse(content);
        try {
            return new Placement(Math.toIntExact(json.number("n")), Math.toIntExact(json.number("vnodes")));
        } catch (ArithmeticException e) {
            throw MalformedRecordException.content(e.getMessage());
        }
    }
}
