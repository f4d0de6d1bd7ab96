package io.kvorum.node;

import io.kvorum.cluster.Levels;
import io.kvorum.cluster.Lives;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.VoterState;
import io.kvorum.config.KvorumConfig;
import io.kvorum.port.Clock;
import io.kvorum.port.Disk;
import io.kvorum.port.Entropy;
import java.io.IOException;

/**
 * What the data directory says of this node before anybody was asked.
 *
 * @param ports what it was read with
 * @param files the member lists there
 * @param topology the last known member list, with the addresses that the configuration gives; null when there is none
 * @param voter what it was as a voter; null when it is a new one
 * @param lives the life of its data, this start included, and what it knows of the others'
 * @param levels the levels that this node speaks and uses, and what it heard of the others'
 * @param isEmpty whether it holds no records
 * @param lostRecords whether recovery had to leave records out
 */
public record StoredState(
        Ports ports,
        TopologyFiles files,
        Topology topology,
        VoterState voter,
        Lives lives,
        Levels levels,
        boolean isEmpty,
        boolean lostRecords) {
    /**
     * What a node reads with.
     *
     * @param salvage whether damaged lists are set aside instead of refused
     */
    public record Ports(Disk disk, Clock clock, Entropy entropy, boolean salvage) {}

    /**
     * Reads it from the recovered data directory, and counts this start there. Blocks.
     *
     * @param address this node's advertised address
     * @param recovered what the directory holds; not in use yet
     * @throws io.kvorum.storage.StorageException when the list on disk is damaged
     */
    public static StoredState read(Ports ports, KvorumConfig config, String address, StorageService recovered)
            throws IOException {
        TopologyFiles files = new TopologyFiles(ports.disk(), ports.clock(), ports.salvage());
        return new StoredState(
                ports,
                files,
                StartingTopology.read(files, config, address),
                StartingVoter.read(ports.disk(), recovered.lostRecords()),
                StartingLives.read(ports.disk(), ports.entropy()),
                StartingLevels.read(
                        ports.disk(), config, recovered.build().highest().number(), recovered.level()),
                recovered.isEmpty(),
                recovered.lostRecords());
    }
}
