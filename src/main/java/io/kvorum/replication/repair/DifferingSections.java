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
 * A search for the sections of the ring in which another replica's records may differ from this node's. It compares the
 * digest that each node has for each section.
 */
final class DifferingSections {
    /** How many times in a row a section must differ. A write in progress makes a section differ for a moment. */
    private static final int ROUNDS = 3;

    private static final long BETWEEN_ROUNDS_MILLIS = 500;
    /**
     * The pause between requests for digests that are not ready. Each request makes the node compute for a few
     * milliseconds, and in the pause the node serves its clients.
     */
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

    /** Yields the differing sections. Fails if either node does not respond. */
    Future<BitSet> find() {
        ask();
        return found.future();
    }

    /** Stops sending requests. The future of {@link #find} then never completes. */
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
            // Poll only a node that is not ready. A node that is ready would send all its digests again with each
            // response.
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
