package io.kvorum.sim.watch;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.failure.Outcome;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.request.ETags;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.sim.clients.SimClient;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.runtime.SimClock;
import io.kvorum.testing.Requests;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Expiry;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * Writes the watched keys, and records the history of those writes for the {@link MirrorChecker}. The value of a key's
 * n-th write is n bytes long, so an event identifies its write even if it carries only the value's length.
 */
public final class WatchedWrites {
    /** Stands for the time of something that has not happened yet. */
    public static final long NEVER = Long.MAX_VALUE;

    private final SimCluster cluster;
    private final SimClient client;
    private final Map<String, List<Write>> byKey = new TreeMap<>();
    /** Each key's state in the last successful response. */
    private final Map<String, Versioned> lastResponses = new HashMap<>();

    /**
     * The kind and options of a write.
     *
     * @param ttlMillis the TTL, or 0 for none
     * @param w the write quorum, or null for the configured one
     * @param withContext whether to send the context of the key's last response, and so replace its values
     * @param conditional whether to require that the key is present or absent as in that response, which reserves the
     *     key
     */
    public record WriteSpec(boolean deletes, long ttlMillis, QuorumLevel w, boolean withContext, boolean conditional) {
        public static final WriteSpec PUT = new WriteSpec(false, 0, null, true, false);
        public static final WriteSpec DELETE = new WriteSpec(true, 0, null, true, false);

        public WriteSpec ttl(long millis) {
            return new WriteSpec(deletes, millis, w, withContext, conditional);
        }

        WriteSpec w(QuorumLevel level) {
            return new WriteSpec(deletes, ttlMillis, level, withContext, conditional);
        }

        WriteSpec withoutContext() {
            return new WriteSpec(deletes, ttlMillis, w, false, conditional);
        }

        WriteSpec conditionally() {
            return new WriteSpec(deletes, ttlMillis, w, false, true);
        }
    }

    /** One write in the history, as its client saw it. */
    public static final class Write {
        /** The position among the key's writes, counted from 1. It is also the value's length. */
        final int number;

        final WriteSpec spec;
        final long startNanos;
        /** When the client got a response or gave up; {@link WatchedWrites#NEVER} while the write is in flight. */
        public long endNanos = NEVER;
        /** Whether the write failed definitely, so that its value must never appear. */
        boolean refused;
        /** The key's state in the response, or null unless the write was acknowledged. */
        public Versioned state;
        /**
         * Whether watches must reflect this write: W replicas of the latest member list acknowledged it, and no disk
         * was lost meanwhile.
         */
        boolean isGuaranteed;

        private Write(int number, WriteSpec spec, long startNanos) {
            this.number = number;
            this.spec = spec;
            this.startNanos = startNanos;
        }

        @Override
        public String toString() {
            return "write " + number + " (" + spec + " at " + startNanos / 1e9 + " s)";
        }
    }

    public WatchedWrites(SimCluster cluster, Random random) {
        this.cluster = cluster;
        this.client = new SimClient(cluster, "watched", random);
    }

    static int numberOf(Sibling value) {
        return value.value().bytes().length;
    }

    Set<String> keys() {
        return byKey.keySet();
    }

    /** Returns the key's writes in the order in which they started. */
    List<Write> of(String key) {
        return byKey.getOrDefault(key, List.of());
    }

    public Write start(SimNode node, String key, WriteSpec spec) {
        Write write = new Write(of(key).size() + 1, spec, cluster.time().nowNanos());
        byKey.computeIfAbsent(key, first -> new ArrayList<>()).add(write);
        cluster.log(() -> key + " at " + node.id() + ": " + write);
        boolean knewMembers = cluster.hasLatestTopology(node);
        client.call(node, new CoordinatorMessages.Write(request(key, write)), response -> {
            recordOutcome(key, write, response);
            write.isGuaranteed = write.state != null
                    && reachedWriteQuorum(spec, response.result())
                    && knewMembers
                    && cluster.hasLatestTopology(node)
                    && cluster.lastLossNanos() < write.startNanos;
        });
        return write;
    }

    private boolean reachedWriteQuorum(WriteSpec spec, WriteAnswer response) {
        return cluster.moves() == null
                ? response.quorumResult().nodes().size()
                        >= cluster.settings().spec().w()
                : spec.w() == null;
    }

    private WriteRequest request(String key, Write write) {
        WriteSpec spec = write.spec;
        Versioned last = lastResponses.getOrDefault(key, Versioned.empty());
        ContextToken context = spec.withContext() && last.wasWritten() ? ContextToken.of(last) : null;
        Value value = spec.deletes() ? null : Value.text("v".repeat(write.number));
        RequestOptions options = Requests.write(key, value, context, spec.w(), client.deadline(), false)
                .options()
                .with(RequestFields.TTL, spec.ttlMillis() == 0 ? null : Expiry.after(spec.ttlMillis()));
        if (spec.conditional()) {
            boolean isAbsent = last.shownAt(new SimClock(cluster.time()).wallMillis())
                    .values()
                    .isEmpty();
            options = options.with(
                    isAbsent && value != null ? RequestFields.IF_NONE_MATCH : RequestFields.IF_MATCH, ETags.ANY);
        }
        return Requests.write(key, value, options, client.deadline(), false);
    }

    private void recordOutcome(String key, Write write, Future<WriteAnswer> responseOrNull) {
        write.endNanos = cluster.time().nowNanos();
        if (responseOrNull != null && responseOrNull.succeeded()) {
            write.state = responseOrNull.result().versioned();
            lastResponses.put(key, write.state);
        } else if (responseOrNull != null) {
            write.refused = client.recordFailure(responseOrNull.cause()) == Outcome.NOT_APPLIED;
        }
        cluster.log(() -> key + ": write " + write.number + (write.refused ? " refused" : " came to " + write.state));
    }
}
