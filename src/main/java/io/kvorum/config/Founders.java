package io.kvorum.config;

/** How many of the nodes in {@code cluster.peers} must be running, all of them new, to found a cluster. */
public enum Founders {
    /** More than half, so that one machine that fails to start does not delay the others. */
    MAJORITY,
    /** All of them, so that new nodes never found a second cluster while the nodes with the data are down. */
    ALL
}
