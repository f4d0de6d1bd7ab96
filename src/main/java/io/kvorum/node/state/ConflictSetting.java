package io.kvorum.node.state;

import io.kvorum.cluster.MemberEntry;
import io.kvorum.cluster.StatedConflicts;
import io.kvorum.cluster.Topology;
import io.kvorum.config.KvorumConfig;
import io.kvorum.storage.ConflictSource;
import io.kvorum.version.ConflictPolicy;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The value of {@code conflicts} that is in force: the configured one, or else what the data directory records, or else
 * what an empty node adopts from its cluster. It is final before the node takes its first record. Readable from any
 * thread.
 */
public final class ConflictSetting implements ConflictSource {
    private static final Logger LOG = LoggerFactory.getLogger(ConflictSetting.class);

    private volatile KvorumConfig config;
    private volatile boolean isAssumed;

    public ConflictSetting(KvorumConfig configured) {
        this.config = configured;
    }

    /** The configuration with the policy in force. */
    public KvorumConfig config() {
        return config;
    }

    @Override
    public ConflictPolicy policy() {
        return config.conflicts();
    }

    @Override
    public boolean isAssumed() {
        return isAssumed;
    }

    /** Applies what the directory records. Call this before recovery, which merges records by the policy. Blocks. */
    public void read(StateDirectory directory) throws IOException {
        Topology list = directory.peek(StateFile.TOPOLOGY).orElse(Topology.NONE);
        if (!directory.exists(StateFile.SIBLINGS) && !statesSiblings(list)) {
            isAssumed = !config.isConflictsGiven()
                    && !list.attributesOf(config.node().id()).containsKey(MemberEntry.CONFLICTS);
            return;
        }
        if (!config.isConflictsGiven()) {
            config = config.withDefaultConflicts(ConflictPolicy.SIBLINGS);
            LOG.info("Using conflicts=siblings, which the data directory records");
        } else if (policy() == ConflictPolicy.LWW) {
            LOG.warn(
                    "conflicts has changed from siblings to lww, so only the latest of each key's values will be kept");
        }
    }

    /** A missing file alone must not select {@code lww}, which would drop the siblings on all replicas. */
    private boolean statesSiblings(Topology list) {
        return StatedConflicts.of(list)
                .toResume(config.node().id())
                .filter(ConflictPolicy.SIBLINGS::equals)
                .isPresent();
    }

    /** Takes the policy of the cluster, unless one is configured. Call this only while the node has no records. */
    public void adopt(ConflictPolicy ofCluster) {
        if (!config.isConflictsGiven() && policy() != ofCluster) {
            config = config.withDefaultConflicts(ofCluster);
            LOG.info("Using conflicts={}, like the other members", ofCluster.configName());
        }
    }

    /** Corrects what this node has stated in the list. After a change to {@code lww}, a quick restart would otherwise undo it. */
    Topology restate(Topology list) {
        String id = config.node().id();
        Map<String, String> attributes = new TreeMap<>(list.attributesOf(id));
        attributes.replace(MemberEntry.CONFLICTS, policy().configName());
        return list.isNode(id) ? list.describe(id, attributes) : list;
    }

    /** Records the policy in force. A node with a full disk still starts if its configuration names the policy. Blocks. */
    void save(StateDirectory directory) throws IOException {
        boolean hasSiblings = policy() == ConflictPolicy.SIBLINGS;
        if (hasSiblings == directory.exists(StateFile.SIBLINGS)) {
            return;
        }
        if (!hasSiblings) {
            directory.deleteDurably(StateFile.SIBLINGS);
        } else if (config.isConflictsGiven()) {
            directory.tryWrite(StateFile.SIBLINGS, policy());
        } else {
            directory.write(StateFile.SIBLINGS, policy());
        }
    }
}
