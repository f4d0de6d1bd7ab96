package io.kvorum.node;

import io.kvorum.cluster.Arrival;
import io.kvorum.cluster.Levels;
import io.kvorum.cluster.Lives;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.VoterState;
import io.kvorum.config.KvorumConfig;
import java.io.IOException;
import java.util.List;

/**
 * What a node knows of itself and its cluster when it starts.
 *
 * @param topology the member list to start with
 * @param settled the last one for which this node held all its key ranges
 * @param lives the life of its data, this start included, and what it knows of the others'
 * @param levels the levels that it speaks and uses, and what it heard of the others'
 * @param foundingLevel see {@link Arrival.Start}
 * @param voter what it is as a voter; null when it is a new one
 * @param lostRecords whether recovery had to leave records out
 * @param alwaysAlone whether these data never heard of another node, which might have what they lost
 * @param forgotStarts whether there are records, but no memory of the starts that wrote them
 * @param notices what an operator should know
 */
public record StartingState(
        Topology topology,
        Topology settled,
        Lives lives,
        Levels levels,
        int foundingLevel,
        VoterState voter,
        boolean lostRecords,
        boolean alwaysAlone,
        boolean forgotStarts,
        List<String> notices) {
    /**
     * Adds to what the disk says what the others have told. Blocks.
     *
     * @throws io.kvorum.storage.StorageException when a list on disk is damaged, or the keys were spread by other settings
     */
    public static StartingState read(StoredState stored, Arrival.Start start, KvorumConfig config) throws IOException {
        TopologyFiles files = stored.files();
        Lives lives = stored.lives();
        String self = config.node().id();
        Topology settled = SettledTopology.read(files, start, self);
        // An empty node may be one that was mistaken when it started for the first time.
        boolean alone =
                settled.memberIds().stream().allMatch(self::equals) || (stored.isEmpty() && !lives.knowAnybody());
        StartingPlacement.keep(stored.ports().disk(), config.placement(), alone);
        boolean forgotStarts = lives.own().starts() == 1 && !stored.isEmpty();
        return new StartingState(
                start.topology(),
                settled,
                lives,
                stored.levels(),
                start.foundingLevel(),
                StartingVoter.under(config, stored.voter(), stored.ports().disk()),
                stored.lostRecords(),
                alwaysAlone(files, List.of(start.topology(), settled), lives, self),
                forgotStarts,
                List.copyOf(files.setAside()));
    }

    /** A member list that was damaged, or is gone, may have named others; so it must be there still. */
    static boolean alwaysAlone(TopologyFiles files, List<Topology> lists, Lives lives, String self) throws IOException {
        return files.exists(StartingTopology.FILE)
                && !lives.knowAnybody()
                && lists.stream().flatMap(list -> list.entries().stream()).allMatch(entry -> entry.id()
                        .equals(self));
    }
}
