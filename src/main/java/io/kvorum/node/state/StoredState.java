package io.kvorum.node.state;

import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.Levels;
import io.kvorum.cluster.SpokenLevels;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.VoterState;
import io.kvorum.config.KvorumConfig;
import io.kvorum.node.storage.StorageService;
import io.kvorum.port.Entropy;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the data directory says of this node before anybody was asked.
 *
 * @param directory from which it was read
 * @param topology the last known member list, with the addresses that the configuration gives; null when there is none
 * @param voter what it was as a voter; null when it is a new one
 * @param incarnations the life of its data, this start included, and what it knows of the others'
 * @param levels the levels that this node speaks and uses, and what it heard of the others'
 * @param isEmpty whether it holds no records
 * @param lostRecords whether recovery had to leave records out
 */
public record StoredState(
        StateDirectory directory,
        Topology topology,
        VoterState voter,
        Incarnations incarnations,
        Levels levels,
        boolean isEmpty,
        boolean lostRecords) {
    private static final Logger LOG = LoggerFactory.getLogger(StoredState.class);

    /**
     * Reads it from the recovered data directory, and counts this start there. Blocks.
     *
     * @param address this node's advertised address
     * @param recovered what the directory holds; not in use yet
     * @throws io.kvorum.storage.StorageException when the list on disk is damaged
     */
    public static StoredState read(
            StateDirectory directory, Entropy entropy, KvorumConfig config, String address, StorageService recovered)
            throws IOException {
        return new StoredState(
                directory,
                StartingTopology.read(directory, config, address),
                readVoter(directory, recovered.lostRecords()),
                countStart(directory, entropy),
                readLevels(directory, config, recovered.build().highest().number(), recovered.level()),
                recovered.isEmpty(),
                recovered.lostRecords());
    }

    /**
     * A node that cannot rely on its votes removes the file, and so becomes a new voter: then this is null. To be called before this
     * start is counted, for a restored copy is known by its missing {@code lives.json}.
     */
    static VoterState readVoter(StateDirectory directory, boolean lostRecords) throws IOException {
        boolean reliable = !lostRecords && directory.exists(StateFile.INCARNATIONS);
        VoterState voter = reliable ? directory.read(StateFile.VOTER).orElse(null) : null;
        if (voter == null && directory.exists(StateFile.VOTER)) {
            directory.deleteDurably(StateFile.VOTER);
        }
        return voter;
    }

    /** Counts this start on disk before anybody hears of it. Without a readable file a life begins. */
    private static Incarnations countStart(StateDirectory directory, Entropy entropy) throws IOException {
        Incarnations incarnations = directory
                .read(StateFile.INCARNATIONS)
                .map(before -> before.startedAgain(entropy))
                .orElseGet(() -> Incarnations.of(Incarnation.first(entropy)));
        directory.tryWrite(StateFile.INCARNATIONS, incarnations);
        return incarnations;
    }

    /**
     * The levels that the node begins with.
     *
     * @param build the highest level that this build knows
     * @param required the level of the data directory: no build opens it that speaks less
     */
    private static Levels readLevels(StateDirectory directory, KvorumConfig config, int build, int required)
            throws IOException {
        Long most = config.cluster().maxLevel();
        int held = most == null ? build : (int) Math.min(build, most);
        if (held < required) {
            LOG.warn(
                    "Ignoring cluster.maxLevel={}: this node is already at protocol level {}, and the level cannot be lowered",
                    held,
                    required);
        }
        Levels fresh = Levels.of(config.node().id(), new SpokenLevels(build, Math.max(held, required), required, 1));
        return directory.read(StateFile.levels(fresh)).orElse(fresh);
    }
}
