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
 * Removes the records of keys that a change of members gave to other nodes, so that adding a node frees space on the
 * existing ones. A record is removed once each current replica has confirmed that it has the record on disk, or a
 * record that supersedes it. A replica that lacks the record is sent it first.
 *
 * <p>Two nodes with different member lists could each assume that the other keeps a record. That cannot happen: nodes
 * that talk to each other agree on the list before they respond, and no record is removed under a list that is no
 * longer current.
 *
 * <p>Used on the coordinator's loop.
 */
public final class Cleanup implements TopologyListener {
    /** The delay before the first scan, long enough for a new replica to have begun receiving its keys. */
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
     * Creates the service, which does nothing before {@link #start}.
     *
     * @param records scans this node's records
     * @param remove removes a record from this node's storage unless it has changed, and yields whether it did
     * @param layout the current layout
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

    /** Schedules the first scan, because a restart may have brought removed records back. Called once. */
    public void start() {
        later();
    }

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
        // A node that has left keeps its records, because it may be asked for them, or rejoin. During a move this node
        // may be a replica in the next layout, and the end of the move triggers a new scan.
        if (!layout.get().isMoving()
                && now.nodes().contains(settings.self())
                && now.nodes().size() > now.placement().n()) {
            walk = new PacedWalk(ports, records, new Visit(now));
            walk.start();
        }
    }

    /** One scan over the records that a given ring assigns to other nodes. */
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
            // A node that refuses this record, or is full, may still accept other records, so it does not count as
            // failed.
            if (ReplicaFailures.mayPass(failure) && !ReplicaFailures.isFull(failure)) {
                part.failed(node);
            }
        }

        /** Completes when the given node has this node's record on disk, or a record that supersedes it. */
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
            // Scan again later. Some records may be left, and more may arrive as hints from nodes that missed a change
            // of members.
            delayMillis = Math.min(MAX_MILLIS, 2 * delayMillis);
            later();
        }
    }
}
