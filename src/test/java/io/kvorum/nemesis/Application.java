package io.kvorum.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.client.AddOptions;
import io.kvorum.client.BatchOutcome;
import io.kvorum.client.BatchRequest;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientException;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.KvConnection;
import io.kvorum.client.KvMirror;
import io.kvorum.client.ListOptions;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.process.LocalNode;
import io.kvorum.testing.Load;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/** An application without retries of its own. It makes every kind of call, checks the results, and counts the calls that fail. */
final class Application implements AutoCloseable {
    static final String PREFIX = "app/";
    private static final Duration THINK_TIME = Duration.ofMillis(30);
    private static final int KEYS = 10;

    private final Cluster cluster;
    private final List<Worker> workers = new ArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final Load load = new Load(Cluster.PATIENCE);

    /** Starts one worker with the defaults of the Vert.x client, and one with those of the Java client. */
    Application(Cluster cluster, String name, Duration timeout) {
        this.cluster = cluster;
        KvClientOptions options = KvClientOptions.of(
                        cluster.nodes().stream().map(LocalNode::address).toList())
                .timeout(timeout);
        workers.add(new Worker(name + "/single/", options));
        workers.add(new Worker(name + "/routed/", options.batching(true).routeByKey(true)));
        workers.forEach(worker -> load.startWorker(THINK_TIME, turn -> worker.callAll(turn + 1)));
    }

    List<String> failures() {
        return failures;
    }

    /** Waits until every worker has used each of its keys again, and its mirror shows that. */
    void awaitProgress() {
        for (Worker worker : workers) {
            long wanted = worker.round + KEYS;
            load.await("the mirror of " + worker.prefix, () -> worker.mirrored() >= wanted);
        }
    }

    /** Throws if a call had a wrong result. */
    @Override
    public void close() {
        load.stop();
        workers.forEach(worker -> worker.kv.close());
        load.assertNothingFailed();
    }

    private final class Worker {
        private final String prefix;
        private final KvConnection kv;
        private final KvMirror mirror;
        private volatile long round;
        private long added;
        private long maybeAdded;

        Worker(String name, KvClientOptions options) {
            prefix = PREFIX + name;
            kv = KvClient.connect(options);
            mirror = await("the level that watches need")
                    .atMost(Cluster.PATIENCE)
                    .ignoreExceptionsInstanceOf(KvClientException.class)
                    .until(() -> kv.mirror(prefix + "plain"), Objects::nonNull);
        }

        long mirrored() {
            return mirror.asMap().values().stream()
                    .mapToLong(entry -> Long.parseLong(entry.text()))
                    .max()
                    .orElse(0);
        }

        void callAll(int number) {
            round = number;
            String key = prefix + "plain" + number % KEYS;
            String token = prefix + "token" + number;
            String value = Integer.toString(number);
            // After a failed put, an older value may still win.
            if (call("put", () -> kv.put(key, value)) && failures.isEmpty()) {
                call("get", () -> assertThat(kv.get(key).text()).isEqualTo(value));
            }
            if (call("insert", () -> kv.putIfAbsent(token, value))) {
                call("list", () -> assertThat(kv.list(ListOptions.of(token)).entries())
                        .isNotEmpty());
                call("take", () -> assertThat(kv.take(token).text()).isEqualTo(value));
            }
            call("add", () -> incrementCounter(() -> kv.add(prefix + "count", 1).value()));
            call("batch", () -> {
                List<BatchOutcome> outcomes = kv.batch(List.of(
                        BatchRequest.add(prefix + "count", 1, AddOptions.DEFAULT),
                        BatchRequest.put(prefix + "batched", value)));
                incrementCounter(() -> outcomes.get(0).added().value());
                assertThat(outcomes.get(1).put().key()).endsWith("batched");
            });
        }

        private void incrementCounter(LongSupplier add) {
            try {
                long sum = add.getAsLong();
                added++;
                assertThat(sum).as("the count of " + prefix).isBetween(added, added + maybeAdded);
            } catch (UnknownOutcomeException e) {
                maybeAdded++;
                throw e;
            }
        }

        private boolean call(String kind, Runnable call) {
            cluster.coverage().count("application calls");
            try {
                call.run();
                return true;
            } catch (KvClientException e) {
                cluster.coverage()
                        .count("application calls failed: " + e.getClass().getSimpleName());
                failures.add(kind + " in " + prefix + ": " + e);
                return false;
            }
        }
    }
}
