package io.kvorum.replication.repair;

import io.kvorum.port.Scheduler;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.ring.Ring;
import io.kvorum.ring.Sections;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.BitSet;

/**
 * Finds the sections of the ring in which another replica's records may differ from this node's own, by the digests that each
 * has of them.
 */
final class DifferingSections {
    /** So many times in a row a section has to differ: one in which a write is under way does for a moment. */
    private static final int ROUNDS = 3;

    private static final long BETWEEN_ROUNDS_MILLIS = 500;
    /** Each call has a node do a part of the work on its digests, for some milliseconds; then it serves its clients. */
    static final long COUNTING_MILLIS = 5;

    private final String other;
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final BitSet notShared;
    private final BitSet differing = new BitSet(Sections.COUNT);
    private final Promise<BitSet> found = Promise.promise();
    private Scheduler.Cancellable rest = () -> {};
    private int rounds;
    private boolean stopped;

    DifferingSections(String other, Ring ring, ReplicationSettings settings, ReplicationPorts ports) {
        this.other = other;
        this.settings = settings;
        this.ports = ports;
        this.notShared = Sections.notShared(ring, ring.placement().n(), settings.self(), other);
        differing.set(0, Sections.COUNT);
    }

    /** Yields the sections; fails when one of the two does not tell. */
    Future<BitSet> find() {
        ask();
        return found.future();
    }

    /** Asks no more; {@link #find} yields nothing then. */
    void stop() {
        stopped = true;
        rest.cancel();
    }

    private void ask() {
        if (rounds == ROUNDS || differing.equals(notShared)) {
            found.complete(differing);
            return;
        }
        long until = ports.nanosIn(settings.peerTimeoutMillis());
        Future<long[]> own = ports.replicas().digests(settings.self(), until);
        Future<long[]> others = ports.replicas().digests(other, until);
        Future.join(own, others).onComplete(answered -> compare(own.result(), others.result()), found::fail);
    }

    private void compare(long[] own, long[] others) {
        if (own == null || others == null) {
            // A node that is ready would send all its digests again with each call.
            after(
                    COUNTING_MILLIS,
                    own == null && others == null ? this::ask : () -> await(own == null ? settings.self() : other));
            return;
        }
        for (int section = differing.nextSetBit(0); section >= 0; section = differing.nextSetBit(section + 1)) {
            if (own[section] == others[section] && !notShared.get(section)) {
                differing.clear(section);
            }
        }
        rounds++;
        after(BETWEEN_ROUNDS_MILLIS, this::ask);
    }

    private void await(String node) {
        ports.replicas()
                .digests(node, ports.nanosIn(settings.peerTimeoutMillis()))
                .onComplete(
                        digests -> after(COUNTING_MILLIS, digests == null ? () -> await(node) : this::ask),
                        found::fail);
    }

    private void after(long millis, Runnable task) {
        if (!stopped) {
            rest = ports.scheduler().after(millis, task);
        }
    }
}
