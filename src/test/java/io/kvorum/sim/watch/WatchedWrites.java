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
 * Writes the watched keys, and records the history of those writes for the {@link MirrorJudge}. The value of a key's
 * n-th write is n bytes long, so an event identifies its write even if it carries only the value's length.
 */
public final class WatchedWrites {
    /** Stands for the time of something that has not happened yet. */
    public static final long NEVER = Long.MAX_VALUE;

    private final SimCluster cluster;
    private final SimClient client;
    private final Map<String, List<Write>> byKey = new TreeMap<>();
    /** Each key's state in the last successful response. */
    private final Map<String, Versioned> lastAnswers = new HashMap<>();

    /**
     * The kind and options of a write.
     *
     * @param ttlMillis the TTL, or 0 for none
     * @param w the write quorum, or null for the configured one
     * @param withContext whether to send the context of the key's last response, and so replace its values
     * @param conditional whether to require that the key is present or absent as in that response, which reserves the
     *     key
     */
    public record How(boolean deletes, long ttlMillis, QuorumLevel w, boolean withContext, boolean conditional) {
        public static final How PUT = new How(false, 0, null, true, false);
        public static final How DELETE = new How(true, 0, null, true, false);

        public How ttl(long millis) {
            return new How(deletes, millis, w, withContext, conditional);
        }

        How w(QuorumLevel level) {
            return new How(deletes, ttlMillis, level, withContext, conditional);
        }

        How blindly() {
            return new How(deletes, ttlMillis, w, false, conditional);
        }

        How conditionally() {
            return new How(deletes, ttlMillis, w, false, true);
        }
    }

    /** One write in the history, as its client saw it. */
    public static final class Write {
        /** The position among the key's writes, counted from 1. It is also the value's length. */
        final int number;
        final How how;
        final long beganNanos;
        /** When the client got a response or gave up; {@link WatchedWrites#NEVER} while the write is in flight. */
        public long endedNanos = NEVER;
        /** Whether the write failed definitely, so that its value must never appear. */
        boolean refused;
        /** The key's state in the response, or null unless the write was acknowledged. */
        public Versioned state;
        /**
         * Whether watches must reflect this write: W replicas of the latest member list acknowledged it, and no disk
         * was lost meanwhile.
         */
        boolean promised;

        private Write(int number, How how, long beganNanos) {
            this.number = number;
            this.how = how;
            this.beganNanos = beganNanos;
        }

        @Override
        public String toString() {
            return "write " + number + " (" + how + " at " + beganNanos / 1e9 + " s)";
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

    public Write begin(SimNode node, String key, How how) {
        Write write = new Write(of(key).size() + 1, how, cluster.time().nowNanos());
        byKey.computeIfAbsent(key, first -> new ArrayList<>()).add(write);
        cluster.log(() -> key + " at " + node.id() + ": " + write);
        boolean knewMembers = cluster.knowsNewestMembers(node);
        client.call(node, new CoordinatorMessages.Write(request(key, write)), answer -> {
            ended(key, write, answer);
            write.promised = write.state != null
                    && hasMetW(how, answer.result())
                    && knewMembers
                    && cluster.knowsNewestMembers(node)
                    && cluster.lastLossNanos() < write.beganNanos;
        });
        return write;
    }

    private boolean hasMetW(How how, WriteAnswer answer) {
        return cluster.moves() == null
                ? answer.quorumResult().nodes().size()
                        >= cluster.settings().spec().w()
                : how.w() == null;
    }

    private WriteRequest request(String key, Write write) {
        How how = write.how;
        Versioned last = lastAnswers.getOrDefault(key, Versioned.empty());
        ContextToken context = how.withContext() && last.wasWritten() ? ContextToken.of(last) : null;
        Value value = how.deletes() ? null : Value.text("v".repeat(write.number));
        RequestOptions options = Requests.write(key, value, context, how.w(), client.deadline(), false)
                .options()
                .with(RequestFields.TTL, how.ttlMillis() == 0 ? null : Expiry.after(how.ttlMillis()));
        if (how.conditional()) {
            boolean isFree = last.shownAt(new SimClock(cluster.time()).wallMillis())
                    .values()
                    .isEmpty();
            options = options.with(
                    isFree && value != null ? RequestFields.IF_NONE_MATCH : RequestFields.IF_MATCH, ETags.ANY);
        }
        return Requests.write(key, value, options, client.deadline(), false);
    }

    private void ended(String key, Write write, Future<WriteAnswer> answerOrNull) {
        write.endedNanos = cluster.time().nowNanos();
        if (answerOrNull != null && answerOrNull.succeeded()) {
            write.state = answerOrNull.result().versioned();
            lastAnswers.put(key, write.state);
        } else if (answerOrNull != null) {
            write.refused = client.foreseen(answerOrNull.cause()) == Outcome.NOT_APPLIED;
        }
        cluster.log(() -> key + ": write " + write.number + (write.refused ? " refused" : " came to " + write.state));
    }
}
