package io.kvorum.node;

import io.kvorum.cluster.VoterState;
import io.kvorum.config.KvorumConfig;
import io.kvorum.port.Disk;
import io.kvorum.replication.voters.VoterCodec;
import io.kvorum.version.MalformedRecordException;
import java.io.IOException;
import java.io.InputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a node was as a voter when it stopped. One that cannot rely on it removes the file, and so becomes a new voter. */
final class StartingVoter {
    private static final Logger LOG = LoggerFactory.getLogger(StartingVoter.class);

    /** In the data directory. */
    static final String FILE = "voters.json";

    private StartingVoter() {}

    /**
     * Reads it. To be called before this start is counted, for a restored copy is known by its missing {@code lives.json}.
     *
     * @param lostRecords whether recovery had to leave records out
     * @return null when the node is a new voter
     */
    static VoterState read(Disk disk, boolean lostRecords) throws IOException {
        if (!disk.exists(FILE)) {
            return null;
        }
        if (!lostRecords && disk.exists(StartingLives.FILE)) {
            try (InputStream in = disk.read(FILE)) {
                return VoterCodec.state(in.readAllBytes());
            } catch (MalformedRecordException e) {
                LOG.warn("{} is damaged ({}); this node goes on as a new voter", FILE, e.getMessage());
            }
        }
        remove(disk);
        return null;
    }

    /**
     * What is left of it under these settings: nothing when its lists gave the keys to voters by others. To be called once the node may
     * start with them.
     */
    static VoterState under(KvorumConfig config, VoterState stored, Disk disk) throws IOException {
        if (stored == null
                || (stored.placement().equals(config.placement())
                        && stored.voter().id().equals(config.node().id()))) {
            return stored;
        }
        remove(disk);
        return null;
    }

    private static void remove(Disk disk) throws IOException {
        disk.delete(FILE);
        disk.syncDirectory();
    }
}
