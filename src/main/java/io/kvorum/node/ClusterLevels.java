package io.kvorum.node;

import io.kvorum.cluster.Levels;
import io.kvorum.cluster.MemberEntry;
import io.kvorum.replication.members.LevelWatch;
import io.kvorum.version.Level;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the cluster's levels on this node's disk, shows them, and tells operators when one rises or who holds it back. */
final class ClusterLevels implements LevelWatch.Ports {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterLevels.class);

    private final OwnStorage storage;
    private final NodeView view;
    private final Runnable whenRisen;

    ClusterLevels(OwnStorage storage, NodeView view, Runnable whenRisen) {
        this.storage = storage;
        this.view = view;
        this.whenRisen = whenRisen;
    }

    @Override
    public Future<Void> raise(int level) {
        return storage.raise(level);
    }

    @Override
    public Future<Void> save(Levels levels) {
        return storage.save(StateFile.levels(levels), levels);
    }

    @Override
    public void publish(Levels levels) {
        view.show(levels);
    }

    @Override
    public void risen(int level) {
        whenRisen.run();
        for (Level known : Level.values()) {
            if (known.number() == level) {
                LOG.info("All members speak level {}, and this node uses it from now on: {}", level, known.added());
            }
        }
    }

    /**
     * What the member list is to say of this node, see {@link MemberEntry}.
     *
     * @param zone null when nobody said where it stands
     * @return null while there are members that could not read it
     */
    static Map<String, String> attributes(Levels levels, String zone, boolean speaksTls) {
        if (levels.own().uses() < Level.ATTRIBUTES.number()) {
            return null;
        }
        Map<String, String> attributes = new TreeMap<>();
        attributes.put(MemberEntry.LEVEL, Integer.toString(levels.own().speaks()));
        attributes.put(MemberEntry.TLS, speaksTls ? "yes" : "no");
        if (zone != null) {
            attributes.put(MemberEntry.ZONE, zone);
        }
        return attributes;
    }

    /** Says who keeps the members from the level that this node speaks, if anybody does. */
    static void report(LevelWatch watch) {
        List<String> reasons = watch.holdingBack();
        if (!reasons.isEmpty()) {
            LOG.info(
                    "The cluster uses level {} and could use {}, but {}",
                    watch.levels().own().uses(),
                    watch.levels().own().speaks(),
                    String.join("; ", reasons));
        }
    }
}
