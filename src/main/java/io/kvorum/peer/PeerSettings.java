package io.kvorum.peer;

import io.kvorum.ring.Placement;
import java.util.function.LongSupplier;

/**
 * The part of the configuration that calls to other nodes need.
 *
 * @param self this node's id
 * @param address this node's advertised address
 * @param cluster the cluster's name
 * @param placement how this node finds the replicas of a key
 * @param peerTimeoutMillis the timeout of one call to one peer
 * @param batchRecords the maximum number of records or keys in one call
 * @param batchBytes the maximum size of one call's body
 * @param backlogBytes supplies the limit of one loop's {@link CallBacklog}
 */
public record PeerSettings(
        String self,
        String address,
        String cluster,
        Placement placement,
        long peerTimeoutMillis,
        int batchRecords,
        long batchBytes,
        LongSupplier backlogBytes) {}
