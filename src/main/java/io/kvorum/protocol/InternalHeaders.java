package io.kvorum.protocol;

import java.util.List;

/** Headers of the calls between nodes. */
public final class InternalHeaders {
    /** The cluster's name; a node of another cluster refuses the call. */
    public static final String CLUSTER = "X-Kvorum-Cluster";
    /** How the sender finds the replicas of a key; a node that goes by something else refuses the call. */
    public static final String PLACEMENT = "X-Kvorum-Placement";
    /** The epoch of the sender's topology; 0 of a new node that belongs to no cluster yet. */
    public static final String EPOCH = "X-Kvorum-Epoch";
    /** The digest of the sender's topology, which tells two topologies of one epoch apart. */
    public static final String TOPOLOGY = "X-Kvorum-Topology";
    /** The sender's node id. */
    public static final String NODE = "X-Kvorum-Node";
    /** The id of the node that the call is for; another one at its address refuses the call. */
    public static final String RECEIVER = "X-Kvorum-Receiver";
    /** The address at which the sender can be asked for its topology. */
    public static final String ADDRESS = "X-Kvorum-Address";
    /** Milliseconds that the sender will go on waiting. */
    public static final String DEADLINE = "X-Kvorum-Deadline-Ms";

    /** The life of the sender's data. */
    public static final String INCARNATION = "X-Kvorum-Life";
    /** The latest life that the sender knows of the node it speaks to. */
    public static final String KNOWS = "X-Kvorum-Knows";
    /** What the sender says of levels, see {@link io.kvorum.cluster.SpokenLevels}; a build that knows none says nothing. */
    public static final String LEVEL = "X-Kvorum-Level";
    /** What a node that asks to join says of itself, see {@link io.kvorum.cluster.Applicant}. Earlier builds pass over it. */
    public static final String APPLICANT = "X-Kvorum-Applicant";
    /** In a new node's response to a caller that is not among its peers: how many nodes it founds a cluster with, itself included. */
    public static final String FOUNDERS = "X-Kvorum-Founders";

    /** Names one call, so that what must not be done twice is not, however often the call arrives. */
    public static final String CALL = "X-Kvorum-Call";

    /** Proves that the sender has the cluster's secret, see {@link SignedCall}. */
    public static final String SIGNATURE = "X-Kvorum-Signature";

    /** What a signature covers. A header that is added here makes it one that earlier builds refuse. */
    static final List<String> SIGNED = List.of(
            CLUSTER, PLACEMENT, EPOCH, TOPOLOGY, NODE, RECEIVER, ADDRESS, DEADLINE, INCARNATION, KNOWS, LEVEL, CALL);

    private InternalHeaders() {}
}
