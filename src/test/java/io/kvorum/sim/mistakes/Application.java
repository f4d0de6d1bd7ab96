package io.kvorum.sim.mistakes;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.check.History;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.cluster.Topology;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.request.ETags;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.testing.Requests;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The workload and checker of one {@link Site}. It writes each key once, with two siblings if the cluster keeps them, and may delete it
 * later. Every read is checked for lost writes, resurrected values and values from the other cluster. Both sites use the same keys, so each
 * value starts with the name of its site.
 */
final class Application {
    private static final long MILLI = 1_000_000;
    private static final int KEYS_PER_BATCH = 16;
    private static final int MAX_THINK_MILLIS = 1_500;
    private static final int MAX_ATTEMPTS = 20;

    private final String name;
    private final SimCluster cluster;
    private final Random random;
    private final List<Key> keys = new ArrayList<>();
    private int writes;
    private int acknowledged;
    private int reads;
    private int successfulReads;
    /** The highest acknowledged value of the counter. Every later increment must return more. */
    private long highestCount;

    /** The expected state of a key. */
    private static final class Key {
        private final String name;
        private final Set<String> acknowledged = new TreeSet<>();
        /** Whether a delete was sent, so that reads may miss the values. */
        private boolean mayBeDeleted;
        /** Whether a delete was acknowledged, so that reads must find nothing. */
        private boolean isDeleted;

        /** Whether its tombstone was already purged when two nodes were damaged. */
        private boolean wasPurgedBeforeDamage;

        /** Whether every write of the key has been acknowledged, so that none can arrive after a delete. */
        private boolean isComplete;

        Key(String name) {
            this.name = name;
        }
    }

    Application(String name, SimCluster cluster, Random random) {
        this.name = name;
        this.cluster = cluster;
        this.random = random;
    }

    History.Counts counts() {
        return new History.Counts(writes, acknowledged, reads, successfulReads);
    }

    /** Reads and writes at random intervals for the rest of the run. */
    void startBackgroundWorkload() {
        cluster.time().schedule(random.nextInt(MAX_THINK_MILLIS) * MILLI, () -> {
            if (random.nextInt(8) == 0) {
                create();
            } else {
                read(keys.get(random.nextInt(keys.size())), RequestOptions.NONE);
            }
            startBackgroundWorkload();
        });
    }

    void createKeys() {
        for (int i = 0; i < KEYS_PER_BATCH; i++) {
            retryUntilSuccess(this::create);
        }
    }

    private Future<?> create() {
        Key key = new Key("key" + keys.size());
        keys.add(key);
        boolean hasSiblings = cluster.settings().policy() == ConflictPolicy.SIBLINGS;
        RequestOptions options = !hasSiblings && random.nextInt(4) == 0
                ? RequestOptions.NONE.with(RequestFields.IF_NONE_MATCH, ETags.ANY)
                : RequestOptions.NONE;
        Future<?> first = put(key, name + " first", options);
        Future<?> all = hasSiblings ? first.compose(done -> put(key, name + " second", options)) : first;
        return all.onSuccess(done -> key.isComplete = true);
    }

    private Future<?> put(Key key, String value, RequestOptions options) {
        return write(key, Value.text(value), options).onSuccess(done -> key.acknowledged.add(value));
    }

    private Future<WriteAnswer> write(Key key, Value valueOrNull, RequestOptions options) {
        writes++;
        return request(new CoordinatorMessages.Write(Requests.write(key.name, valueOrNull, options, deadline(), false)))
                .onSuccess(done -> acknowledged++);
    }

    /** Deletes about half of the keys, and returns them. */
    List<String> deleteSome() {
        List<Key> chosen = keys.stream()
                .filter(key -> key.isComplete && !key.isDeleted && random.nextBoolean())
                .toList();
        for (Key key : chosen) {
            key.mayBeDeleted = true;
            retryUntilSuccess(() -> write(key, null, RequestOptions.NONE));
            key.isDeleted = true;
        }
        return chosen.stream().map(key -> key.name).toList();
    }

    /** Increments a counter, unless the cluster keeps siblings. */
    void incrementCounter() {
        retryUntilSuccess(this::add);
    }

    private Future<?> add() {
        if (cluster.settings().policy() == ConflictPolicy.SIBLINGS) {
            return Future.succeededFuture();
        }
        long before = highestCount;
        return write(new Key("counter"), null, RequestOptions.NONE.with(RequestFields.ADD, 1L))
                .onSuccess(response -> {
                    long sum =
                            Long.parseLong(response.versioned().last().value().asText());
                    highestCount = Math.max(highestCount, sum);
                    if (sum <= before) {
                        cluster.reportViolation(
                                new Violation(Promise.LINEARIZABLE, name + " counted " + sum + " after " + before));
                    }
                });
    }

    /** Reads every key and increments the counter, without waiting. The requests may fail, but must not return wrong results. */
    void probe() {
        keys.forEach(key -> read(key, RequestOptions.NONE));
        add();
    }

    /** Checks every key by reading all its replicas, and requires that a new key can be written. */
    void verify() {
        RequestOptions ofAll = RequestOptions.NONE.with(RequestFields.R, QuorumLevel.ALL);
        List.copyOf(keys).forEach(key -> retryUntilSuccess(() -> read(key, ofAll)));
        retryUntilSuccess(this::create);
        cluster.history().verify();
    }

    private Future<?> read(Key key, RequestOptions options) {
        reads++;
        Set<String> written = Set.copyOf(key.acknowledged);
        boolean wasDeleted = key.isDeleted;
        return request(new CoordinatorMessages.Read(new ReadRequest(key.name, options, deadline())))
                .onSuccess(response -> {
                    successfulReads++;
                    List<String> values = response.versioned().values().stream()
                            .map(one -> one.value().asText())
                            .toList();
                    String description = name + " read " + values + " under " + key.name;
                    if (values.stream().anyMatch(value -> !value.startsWith(name))) {
                        cluster.reportViolation(new Violation(Promise.NO_VALUE_OUT_OF_NOWHERE, description));
                    } else if (wasDeleted && !values.isEmpty() && !mayReturn(key)) {
                        cluster.reportViolation(new Violation(Promise.NO_DELETE_UNDONE, description));
                    } else if (!key.mayBeDeleted && !values.containsAll(written)) {
                        cluster.reportViolation(new Violation(Promise.NO_ACKNOWLEDGED_WRITE_LOST, description));
                    }
                });
    }

    /** Call this when two nodes are down and about to be damaged. */
    void notePurgedKeys() {
        for (Key key : keys) {
            key.wasPurgedBeforeDamage = key.isDeleted
                    && cluster.nodes().stream().noneMatch(node -> node.isUp() && node.storedRecord(key.name) != null);
        }
    }

    /** With two nodes on old files, a purged value looks like a write that only they acknowledged. They keep it, and warn. */
    private boolean mayReturn(Key key) {
        return key.wasPurgedBeforeDamage && cluster.coverage().times("old values kept in doubt") > 0;
    }

    /** Sends a request to a random member in node1's topology, or to any node that is up while node1 is down. */
    private <A> Future<A> request(BusMessage<A> message) {
        SimNode first = cluster.nodes().get(0);
        Topology topology = first.isUp() ? first.process().topology() : null;
        List<SimNode> up = cluster.nodes().stream()
                .filter(node -> node.isUp() && (topology == null || topology.isMember(node.id())))
                .toList();
        return up.isEmpty()
                ? Future.failedFuture("No node is up")
                : up.get(random.nextInt(up.size())).process().request(message, SimSettings.TIMEOUT_MILLIS);
    }

    private long deadline() {
        return cluster.time().nowNanos() + SimSettings.TIMEOUT_MILLIS * MILLI;
    }

    /** Retries a request until it succeeds. Running out of attempts is a liveness violation. */
    private void retryUntilSuccess(Supplier<Future<?>> call) {
        for (int attempt = 1; ; attempt++) {
            Future<?> response = call.get();
            cluster.time().runUntil(response::isComplete, 2 * SimSettings.TIMEOUT_MILLIS * MILLI);
            if (response.succeeded()) {
                return;
            }
            if (attempt == MAX_ATTEMPTS) {
                throw new Violation(
                        Promise.SERVES_AGAIN, name + " keeps failing: " + response.cause(), response.cause());
            }
            cluster.time().advance(250 * MILLI);
        }
    }
}
