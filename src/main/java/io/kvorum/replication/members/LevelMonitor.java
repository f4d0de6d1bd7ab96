package io.kvorum.replication.members;

import io.kvorum.cluster.Levels;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.TopologyListener;
import io.kvorum.ring.Ring;
import io.kvorum.version.Level;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Raises the level at which this node writes and speaks, together with all other members: see {@link Levels}. Whatever another
 * node told is on disk before anything follows from it, and so is what this node requires and uses before it says so.
 *
 * <p>Used on the coordinator's event loop.
 */
public final class LevelMonitor implements TopologyListener {
    private final Ports ports;
    /** What was heard and is not on disk yet, by node. */
    private final Map<String, String> news = new HashMap<>();
    /** Requests, and the level that they need. */
    private final Map<Promise<Void>, Level> waiting = new LinkedHashMap<>();

    private Topology topology;
    /** In force, and on disk. Read by scrapes of the metrics too. */
    private volatile Levels levels;

    private int foundingLevel = Level.RELEASED.number();
    private boolean busy;

    /** Keeps the levels across restarts, and shows them. */
    public interface Ports {
        /** Completes when the directory takes forms of this level, and no build any more that does not know it. */
        Future<Void> raise(int level);

        /** Completes when they are on disk. */
        Future<Void> save(Levels levels);

        /** These are in force: others may be told. */
        void publish(Levels levels);

        /** This node uses a level from now on that it did not use before. */
        void risen(int level);
    }

    /** @param levels as they are on disk */
    public LevelMonitor(Topology topology, Levels levels, Ports ports) {
        this.topology = topology;
        this.levels = levels.heardOf(topology.nodeIds());
        this.ports = ports;
    }

    /** This node has founded its cluster with others that speak this level, and rises to it without waiting for the rest. */
    public void foundedAt(int level) {
        foundingLevel = level;
        advance();
    }

    /** Those in force. Callable from any thread. */
    public Levels levels() {
        return levels;
    }

    /** Whether what a node told must be heard ({@link #hear}). Cheap, for it is asked with every call. */
    public boolean isNews(String node, String told) {
        return !levels.agree(node, told) || news.containsKey(node);
    }

    /**
     * Another node told of levels. To be called only when it goes by the same member list as this one: else it may have taken in
     * somebody of whom this node knows nothing yet, and would seem to speak for him.
     *
     * @param told null when it said nothing
     */
    public void hear(String node, String told) {
        if (isNews(node, told)) {
            news.put(node, told == null ? "" : told);
            advance();
        }
    }

    @Override
    public void changed(Topology after, Ring before, Ring now) {
        topology = after;
        levels = levels.heardOf(after.nodeIds());
        advance();
    }

    /** Whether all members know what belongs to this level. */
    public boolean isReached(Level level) {
        return level.number() <= levels.own().uses();
    }

    /**
     * Completes once all members know what belongs to this level. The levels of a cluster that has just started rise within moments,
     * and a request may wait for that.
     *
     * @return fails with LEVEL_NOT_REACHED when a member holds the cluster back, or half of the request's time is over; names the
     *     members, and why
     */
    public Future<Void> reached(Level level, ReplicationPorts ports, long deadlineNanos) {
        if (isReached(level)) {
            return Future.succeededFuture();
        }
        if (levels.isHeldBack(topology.memberIds(), level.number())) {
            return Future.failedFuture(notReached(level));
        }
        Promise<Void> reached = Promise.promise();
        waiting.put(reached, level);
        Scheduler.Cancellable alarm = ports.scheduler().after(ports.millisUntil(deadlineNanos) / 2, () -> {
            waiting.remove(reached);
            reached.tryFail(notReached(level));
        });
        return reached.future().onComplete(done -> alarm.cancel());
    }

    /**
     * As {@link #reached}, for a request whose client takes LEVEL_NOT_REACHED as final and would not come back.
     *
     * @return fails with NOT_READY instead while no member is known to hold the cluster back
     */
    public Future<Void> reachedOrNotReady(Level level, ReplicationPorts ports, long deadlineNanos) {
        return reached(level, ports, deadlineNanos)
                .recover(late -> Future.failedFuture(
                        levels.isHeldBack(topology.memberIds(), level.number())
                                ? late
                                : new KvorumException(FailureCode.NOT_READY, late.getMessage())));
    }

    private void wake() {
        for (Promise<Void> reached : List.copyOf(waiting.keySet())) {
            if (isReached(waiting.get(reached))) {
                waiting.remove(reached);
                reached.tryComplete();
            }
        }
    }

    private KvorumException notReached(Level level) {
        List<String> reasons = levels.holdingBack(topology.memberIds(), level.number());
        return new KvorumException(
                FailureCode.LEVEL_NOT_REACHED,
                "The request needs protocol level " + level.number() + ", but the cluster is at level "
                        + levels.own().uses()
                        + (reasons.isEmpty()
                                ? ". The level is about to be raised, so retry shortly"
                                : ": " + String.join("; ", reasons)
                                        + ". Make sure that all members are running, upgraded and not pinned by"
                                        + " cluster.maxLevel"),
                Map.of("level", level.number(), "holdingBack", reasons));
    }

    /** Who keeps the members from the highest level that this node speaks, and why; empty when nobody does. */
    public List<String> holdingBack() {
        int speaks = levels.own().speaks();
        return levels.own().uses() < speaks ? levels.holdingBack(topology.memberIds(), speaks) : List.of();
    }

    /** Takes the next step if one is due. To be called at the start, and now and then: a disk may have taken nothing before. */
    public void advance() {
        if (busy) {
            return;
        }
        List<String> members = topology.memberIds();
        int founded = levels.foundingLevel(foundingLevel);
        int due = Math.max(levels.due(members), founded);
        int usable = Math.max(levels.usable(members), founded);
        if (!news.isEmpty()) {
            Map<String, String> written = Map.copyOf(news);
            Levels next = levels;
            for (Map.Entry<String, String> told : written.entrySet()) {
                next = next.heard(told.getKey(), told.getValue());
            }
            step(ports.save(next), next, () -> news.entrySet().removeAll(written.entrySet()));
        } else if (due > levels.own().requires()) {
            step(ports.raise(due), levels.requiring(due), () -> {});
        } else if (usable > levels.own().uses()) {
            step(ports.save(levels.using(usable)), levels.using(usable), () -> ports.risen(usable));
        }
    }

    private void step(Future<Void> onDisk, Levels next, Runnable then) {
        busy = true;
        onDisk.onComplete(ended -> {
            busy = false;
            if (ended.succeeded()) {
                levels = next.heardOf(topology.nodeIds());
                ports.publish(levels);
                then.run();
                wake();
                advance();
            }
        });
    }
}
