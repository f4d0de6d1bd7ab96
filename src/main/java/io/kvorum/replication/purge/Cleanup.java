package io.kvorum.replication.purge;

import io.kvorum.cluster.Topology;
import io.kvorum.port.Scheduler;
import io.kvorum.replication.Layout;
import io.kvorum.replication.ReadRepair;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.TopologyListener;
import io.kvorum.replication.walk.PacedWalk;
import io.kvorum.replication.walk.RecordWalk;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.PreferenceList;
import io.kvorum.ring.RangeKeys;
import io.kvorum.ring.Ring;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Removes the records of keys that a change of members gave to other nodes, so that a node that gets help has room again. A
 * record goes when each replica in force has answered that it has it on disk, or something that supersedes it; what one lacks is
 * sent to it first.
 *
 * <p>Two nodes that go by different member lists could each take the other for the one that keeps a record. But nodes that
 * speak with each other know the same list before they answer, and nothing is removed by a list that is not in force any more.
 *
 * <p>Used on the coordinator's loop.
 */
public final class Cleanup implements TopologyListener {
    /** Long enough for a new replica to have begun to receive its keys. */
    static final long FIRST_MILLIS = 10_000;

    static final long MAX_MILLIS = TimeUnit.HOURS.toMillis(1);

    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final RecordWalk records;
    private final Function<Replicas.Held, Future<Boolean>> remove;
    private final Supplier<Layout> layout;
    private Scheduler.Cancellable next = () -> {};
    private long delayMillis = FIRST_MILLIS;
    private PacedWalk walk;

    /**
     * @param records leads over this node's records
     * @param remove takes a record out of this node's storage unless it has changed; yields whether it did
     * @param layout the one in force
     */
    public Cleanup(
            ReplicationSettings settings,
            ReplicationPorts ports,
            RecordWalk records,
            Function<Replicas.Held, Future<Boolean>> remove,
            Supplier<Layout> layout) {
        this.settings = settings;
        this.ports = ports;
        this.records = records;
        this.remove = remove;
        this.layout = layout;
    }

    /** Begins to look for such records; to be called once. A restart may have brought some back. */
    public void start() {
        later();
    }

    /** Removes nothing more. */
    public void stop() {
        next.cancel();
        if (walk != null) {
            walk.stop();
        }
    }

    @Override
    public void changed(Topology after, Ring before, Ring now) {
        stop();
        delayMillis = FIRST_MILLIS;
        later();
    }

    private void later() {
        next = ports.scheduler().after(delayMillis, this::begin);
    }

    private void begin() {
        Ring now = layout.get().ring();
        // One that has left keeps what it has: it may be asked for it, and come back. During a move the node
        // may be a next replica, and the end of the move begins a walk.
        if (!layout.get().isMoving()
                && now.nodes().contains(settings.self())
                && now.nodes().size() > now.placement().n()) {
            walk = new PacedWalk(ports, records, new Visit(now));
            walk.start();
        }
    }

    /** One walk over all records, by one ring. */
    private final class Visit implements PacedWalk.Visitor {
        private final Ring by;
        private final ReadRepair repair = new ReadRepair(settings, ports);
        private final Set<String> absent = new TreeSet<>();
        private long removed;

        Visit(Ring by) {
            this.by = by;
        }

        private PreferenceList replicas(String key) {
            return by.replicas(key);
        }

        @Override
        public boolean wants(String key) {
            return !replicas(key).contains(settings.self());
        }

        @Override
        public Predicate<String> wanted() {
            return new RangeKeys(KeyRanges.ALL.minus(by.rangesOf(settings.self())), this::wants);
        }

        @Override
        public Future<?> visit(List<Replicas.Held> records, PacedWalk.Part part) {
            return PacedWalk.each(records, own -> visit(own, part));
        }

        private Future<Void> visit(Replicas.Held own, PacedWalk.Part part) {
            List<String> nodes = replicas(own.record().key()).nodes();
            if (nodes.stream().anyMatch(absent::contains)) {
                return Future.succeededFuture();
            }
            List<Future<Void>> all = new ArrayList<>(nodes.size());
            for (String node : nodes) {
                all.add(handOver(own, node, part).onFailure(failure -> failed(node, failure, part)));
            }
            return Future.all(all)
                    .compose(held -> layout.get().ring() == by ? remove.apply(own) : Future.succeededFuture(false))
                    .transform((gone, failure) -> {
                        if (failure == null && gone) {
                            removed++;
                            ports.listener().removed();
                        }
                        return Future.succeededFuture();
                    });
        }

        private void failed(String node, Throwable failure, PacedWalk.Part part) {
            // One that refuses this record may take others.
            if (ReplicaFailures.mayPass(failure) && !ReplicaFailures.isFull(failure)) {
                part.failed(node);
            }
        }

        /** Completes when the node has on disk what this one holds. */
        private Future<Void> handOver(Replicas.Held own, String node, PacedWalk.Part part) {
            long until = ports.nanosIn(settings.peerTimeoutMillis());
            return ports.replicas().fetch(node, own.record().key(), own, until).compose(theirs -> {
                if (theirs != null && !theirs.equals(own.record())) {
                    part.answered(theirs.line().length);
                }
                return theirs != null && covers(theirs, own.record())
                        ? Future.succeededFuture()
                        : repair.send(node, own.record());
            });
        }

        private boolean covers(Record theirs, Record own) {
            return theirs.equals(own) || theirs.versioned().covers(own.versioned(), settings.policy());
        }

        @Override
        public void giveUp(Set<String> nodes) {
            absent.addAll(nodes);
        }

        @Override
        public boolean isDone() {
            return false;
        }

        @Override
        public void ended(boolean whole) {
            if (removed > 0) {
                ports.listener().cleanedUp(removed);
            }
            // Some may be left, and others may come yet: nodes that missed a change send what they kept for this one.
            delayMillis = Math.min(MAX_MILLIS, 2 * delayMillis);
            later();
        }
    }
}
