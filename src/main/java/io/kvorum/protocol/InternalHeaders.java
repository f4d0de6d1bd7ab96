package io.kvorum.protocol;

import io.kvorum.cluster.ClusterId;
import io.kvorum.cluster.PeerIdentity;
import java.util.List;
import java.util.function.UnaryOperator;

/** Headers of the calls between nodes. */
public final class InternalHeaders {
    /** The cluster's name; a node of another cluster refuses the call. */
    public static final String CLUSTER = "X-Kvorum-Cluster";
    /** The sender's placement settings, which decide a key's replicas. A node with other settings refuses the call. */
    public static final String PLACEMENT = "X-Kvorum-Placement";
    /** The epoch of the sender's topology; 0 from a new node that belongs to no cluster yet. */
    public static final String EPOCH = "X-Kvorum-Epoch";
    /** The digest of the sender's topology, which tells two topologies of one epoch apart. */
    public static final String TOPOLOGY = "X-Kvorum-Topology";
    /** The sender's node id. */
    public static final String NODE = "X-Kvorum-Node";
    /** The id of the node that the call is meant for. Any other node at that address refuses the call. */
    public static final String RECEIVER = "X-Kvorum-Receiver";
    /** The address at which the sender can be asked for its topology. */
    public static final String ADDRESS = "X-Kvorum-Address";
    /** How many more milliseconds the sender will wait for the response. */
    public static final String DEADLINE = "X-Kvorum-Deadline-Ms";

    /** The sender's incarnation. */
    public static final String INCARNATION = "X-Kvorum-Life";
    /** The latest incarnation of the receiver that the sender knows. */
    public static final String KNOWS = "X-Kvorum-Knows";
    /** The sender's {@link io.kvorum.cluster.Exclusions}; absent until a member has been excluded. */
    public static final String EXCLUSIONS = "X-Kvorum-Exclusions";

    /** The sender's levels; see {@link io.kvorum.cluster.SpokenLevels}. Builds that know no levels omit this header. */
    public static final String LEVEL = "X-Kvorum-Level";
    /**
     * What a node that asks to join reports about itself; see {@link io.kvorum.cluster.Applicant}.
     */
    public static final String APPLICANT = "X-Kvorum-Applicant";
    /** In a new node's response to a caller that is not among its peers: how many nodes it founds a cluster with, itself included. */
    public static final String FOUNDERS = "X-Kvorum-Founders";

    /** In the response to a probe: the node's {@code conflicts}, unless it is new and would adopt its cluster's. */
    public static final String CONFLICTS = "X-Kvorum-Conflicts";

    /** In the response to a probe: present if the node has always run alone, and holds records. */
    public static final String OWN_RECORDS = "X-Kvorum-Own-Records";

    /** The id of a call, by which the receiver avoids executing a duplicate of a call that must run only once. */
    public static final String CALL = "X-Kvorum-Call";

    /** Proves that the sender has the cluster's secret, see {@link SignedCall}. */
    public static final String SIGNATURE = "X-Kvorum-Signature";

    /** The headers that a signature covers. Adding one here would make the last release reject the signature. */
    static final List<String> SIGNED = List.of(
            CLUSTER, PLACEMENT, EPOCH, TOPOLOGY, NODE, RECEIVER, ADDRESS, DEADLINE, INCARNATION, KNOWS, LEVEL, CALL);

    private InternalHeaders() {}

    /** What the headers of a call or a response say about the node at the address, which sent them. */
    public static PeerIdentity identity(UnaryOperator<String> header, String address) {
        return new PeerIdentity(
                header.apply(NODE),
                address,
                header.apply(ClusterId.HEADER),
                header.apply(TOPOLOGY),
                header.apply(INCARNATION),
                header.apply(KNOWS));
    }
}
