package io.kvorum.node.state;

import io.kvorum.cluster.CleanupReports;
import io.kvorum.cluster.CopyPositions;
import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.Levels;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.VoterState;
import io.kvorum.replication.members.CleanupReportsCodec;
import io.kvorum.replication.paxos.voters.VoterCodec;
import io.kvorum.replication.transfer.CopyPositionsFile;
import io.kvorum.ring.Placement;
import io.kvorum.storage.metadata.SealedJson;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.MalformedRecordException;
import java.util.function.Function;

/**
 * A file of cluster state in the data directory, which is always replaced as a whole. {@link StateDirectory} reads it
 * at startup, and {@code OwnStorage.save} writes it while the node runs.
 *
 * @param withoutIt a message that tells the operator how the node continues without the file
 */
public record StateFile<T>(
        String name, Function<T, byte[]> encoder, Decoder<T> decoder, OnDamage onDamage, String withoutIt) {
    /** The last known member list. */
    public static final StateFile<Topology> TOPOLOGY =
            memberList("cluster.json", "The node will then get the member list from the other members");

    /**
     * The last topology for which this node held all its key ranges. It is written before the node learns of any
     * change, so that after a crash during a transfer the node can tell which ranges are missing.
     */
    public static final StateFile<Topology> SETTLED = memberList(
            "settled.json",
            "Without the file, the node must copy its keys from the other members before it can serve reads");

    /**
     * The known incarnations. Damage is treated like a new disk: the other members remember this node, and it receives
     * its ranges again.
     */
    public static final StateFile<Incarnations> INCARNATIONS = dispensable(
            "lives.json",
            Incarnations::toJson,
            Incarnations::fromJson,
            "No action is needed: the node will rebuild the file and restore any missing data from the other members");

    /** This node's state as a Paxos voter. After damage, the node is added again as a new voter. */
    public static final StateFile<VoterState> VOTER = dispensable(
            "voters.json",
            VoterCodec::encode,
            VoterCodec::state,
            "The node will rebuild the file. No action is needed unless conditional writes fail;"
                    + " in that case, run \"kvorum cluster status\" and follow its instructions");

    /** Which keys each member may hold. Without the file, purges ask all members until the reports have arrived again. */
    public static final StateFile<CleanupReports> CLEANUP_REPORTS = dispensable(
            "cleanup.json",
            reports -> CleanupReportsCodec.write(reports, new SealedJson()).seal(),
            content -> CleanupReportsCodec.read(SealedJson.parse(content)),
            "The node will rebuild the file with data from the other members. No action is needed");

    /** How far a transfer has come. Without the file, the node finds what it still lacks by comparing digests. */
    public static final StateFile<CopyPositions> COPY_POSITIONS =
            dispensable("transfer.json", CopyPositionsFile::encode, CopyPositionsFile::decode, "No action is needed");

    /** The settings with which the keys in the directory were placed on nodes. */
    static final StateFile<Placement> PLACEMENT = dispensable(
            "placement.json",
            StateFile::encode,
            StateFile::placement,
            "The node will use quorum.n and cluster.vnodes from its configuration. Without quorum.n, it keeps its former N");

    /** Exists while the node keeps siblings. Its content is only for people, so no damage can make a node drop them. */
    public static final StateFile<ConflictPolicy> SIBLINGS = dispensable(
            "siblings.json",
            policy -> new SealedJson().put("conflicts", policy.configName()).seal(),
            content -> ConflictPolicy.SIBLINGS,
            "Start the node with --set conflicts=siblings");

    public interface Decoder<T> {
        T decode(byte[] content) throws MalformedRecordException;
    }

    public enum OnDamage {
        /** The node refuses to start, unless {@code --salvage} lets it set the file aside. Used for member lists. */
        REFUSE,
        /** The node logs a warning, and continues as if the file were missing. */
        WARN
    }

    /**
     * Returns the file that records the cluster's protocol levels.
     *
     * @param current supplies what the file does not hold: the node's id, and the levels that it supports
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
