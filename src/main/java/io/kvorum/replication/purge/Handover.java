package io.kvorum.replication.purge;

import io.kvorum.replication.ReadRepair;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.walk.PacedWalk;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Ring;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Makes sure, one record at a time, that a key's replicas have this node's record of it. One instance serves one scan. */
final class Handover {
    /** A replica that has had no room for so many records in a row is sent no more. */
    static final int MAX_REFUSALS = 256;

    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Ring ring;
    private final ReadRepair repair;
    private final Set<String> absent = new TreeSet<>();
    private final Map<String, Integer> refusals = new HashMap<>();
    private KeyRanges givenUp = KeyRanges.NONE;

    Handover(ReplicationSettings settings, ReplicationPorts ports, Ring ring) {
        this.settings = settings;
        this.ports = ports;
        this.ring = ring;
        this.repair = new ReadRepair(settings, ports);
    }

    /** Leaves the records of this replica to a later scan. */
    void giveUp(String node) {
        if (absent.add(node)) {
            givenUp = givenUp.plus(ring.rangesOf(node));
        }
    }

    /** The ranges of the replicas that were given up. */
    KeyRanges givenUp() {
        return givenUp;
    }

    /** Yields whether every replica has the record on disk, or a record that supersedes it. Never fails. */
    Future<Boolean> toAll(Replicas.DigestedRecord own, PacedWalk.Part part) {
        List<String> nodes = ring.replicas(own.record().key()).nodes();
        if (nodes.stream().anyMatch(absent::contains)) {
            return Future.succeededFuture(false);
        }
        List<Future<Void>> all = new ArrayList<>(nodes.size());
        for (String node : nodes) {
            all.add(to(node, own, part)
                    .onSuccess(held -> refusals.remove(node))
                    .onFailure(failure -> failed(node, failure, part)));
        }
        return Future.all(all).map(true).otherwise(false);
    }

    /** A node that refuses one record, or is full, may still accept other records, so it does not count as failed. */
    private void failed(String node, Throwable failure, PacedWalk.Part part) {
        if (ReplicaFailures.isFull(failure)) {
            if (refusals.merge(node, 1, Integer::sum) == MAX_REFUSALS) {
                giveUp(node);
            }
        } else if (ReplicaFailures.isTransient(failure)) {
            part.failed(node);
        }
    }

    /** A node that is still receiving the key refuses the fetch, so it is not sent what its own transfer will bring. */
    private Future<Void> to(String node, Replicas.DigestedRecord own, PacedWalk.Part part) {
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
}
