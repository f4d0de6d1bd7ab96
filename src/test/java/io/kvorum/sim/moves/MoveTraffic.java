package io.kvorum.sim.moves;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.replication.Layout;
import io.kvorum.request.RequestOptions;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A background workload for a {@link MoveScript}. Its clients write, read, add and list through all nodes in turn, and
 * check every response. They run at full speed while the topology changes, and slowly otherwise, which keeps long waits
 * cheap.
 */
final class MoveTraffic {
    private static final int COLD_KEYS = 8;
    private static final String PLAIN_KEY = "plain";
    private static final String COUNTER_KEY = "counter";
    private static final long TICK_NANOS = 1_000_000;
    private static final long SLOWEST_TICK_NANOS = 100 * TICK_NANOS;
    /** How long the clients run at full speed after a topology change. */
    private static final long FULL_SPEED_MILLIS = 10;

    private static final long SLOW_MILLIS = 400;
    private static final long SLOWEST_MILLIS = 3_000;

    private final MoveScript script;
    private final MoveClient client;
    /**
     * Keys that are written once, to only W replicas, and not read until the end. Read repair cannot save them, so they
     * show whether a move copied its data.
     */
    private final List<String> coldKeys = new ArrayList<>();

    private final List<Worker> workers =
            List.of(new Worker(this::putAndGet), new Worker(this::add), new Worker(this::list));
    /** Requests that failed, which tests with faults may tolerate. */
    private final List<String> failures = new ArrayList<>();
    /** Responses with a wrong result, which no test tolerates. */
    private final List<String> violations = new ArrayList<>();
    /** The last value sent for {@link #PLAIN_KEY}. Values count upwards. */
    private long lastPut;
    /** The last value acknowledged for {@link #PLAIN_KEY}; at most {@link #lastPut}. */
    private long lastAcknowledged;
    /** The counter's lower bound: the last acknowledged sum. */
    private long minCount;
    /** The counter's upper bound: the number of increments sent. */
    private long maxCount;
    /** The sum of the serving nodes' epochs, which changes when any of them learns a new topology. */
    private long epochSum;
    /** When {@link #epochSum} last changed. */
    private long changedMillis;

    private long intervalMillis = SLOW_MILLIS;
    private int nextNodeIndex;
    private boolean stopped;

    /** A client with at most one request in flight. */
    private final class Worker {
        private final Supplier<Future<?>> request;
        private Future<?> last = Future.succeededFuture();
        private long lastSentMillis;

        Worker(Supplier<Future<?>> request) {
            this.request = request;
        }

        void sendIfDue(long now) {
            if (last.isComplete()
                    && (now - changedMillis < FULL_SPEED_MILLIS || now - lastSentMillis >= intervalMillis)) {
                lastSentMillis = now;
                last = request.get().onFailure(failure -> failures.add(now + " ms: " + failure.getMessage()));
            }
        }
    }

    /** Writes the initial data, and starts the clients. */
    MoveTraffic(MoveScript script) {
        this.script = script;
        this.client = script.client();
        Layout layout = script.layout(1);
        for (int i = 0; i < COLD_KEYS; i++) {
            String key = "cold" + i;
            List<String> replicas = new ArrayList<>(layout.replicas(key));
            Collections.rotate(replicas, i);
            replicas.removeIf(id -> !script.cluster().node(id).isUp());
            script.injectWrite(
                    key, key, numbers(replicas.subList(0, layout.spec().w())));
            coldKeys.add(key);
        }
        assertThat(client.put(1, PLAIN_KEY, "0")).isEqualTo(MoveClient.WRITTEN);
        tick();
    }

    private static int[] numbers(List<String> ids) {
        return ids.stream()
                .mapToInt(id -> Integer.parseInt(id.replace("node", "")))
                .toArray();
    }

    private void tick() {
        if (stopped) {
            return;
        }
        long sum = 0;
        for (int at = 1; at <= script.cluster().nodes().size(); at++) {
            sum += script.isServing(at) ? script.topology(at).epoch() : 0;
        }
        if (sum != epochSum) {
            epochSum = sum;
            changedMillis = script.nowMillis();
        }
        workers.forEach(worker -> worker.sendIfDue(script.nowMillis()));
        script.cluster().time().schedule(intervalMillis == SLOW_MILLIS ? TICK_NANOS : SLOWEST_TICK_NANOS, this::tick);
    }

    /** Runs the simulation with fewer requests, which is much cheaper. */
    void slowDownFor(long millis) {
        intervalMillis = SLOWEST_MILLIS;
        script.advance(millis);
        intervalMillis = SLOW_MILLIS;
    }

    /** Picks the serving nodes round-robin, including joining and departed ones. */
    private int nextNode() {
        int[] up = IntStream.rangeClosed(1, script.cluster().nodes().size())
                .filter(script::isServing)
                .toArray();
        return up[nextNodeIndex++ % up.length];
    }

    private Future<?> putAndGet() {
        long value = ++lastPut;
        return client.write(nextNode(), PLAIN_KEY, Long.toString(value), RequestOptions.NONE)
                .compose(written -> {
                    lastAcknowledged = value;
                    return client.read(nextNode(), PLAIN_KEY, RequestOptions.NONE)
                            .onSuccess(read ->
                                    check(read.equals(Long.toString(value)), "read " + read + " after " + value));
                });
    }

    private Future<?> add() {
        maxCount++;
        return client.add(nextNode(), COUNTER_KEY).onSuccess(sum -> {
            long count = Long.parseLong(sum);
            check(
                    count > minCount && count <= maxCount,
                    "counted " + count + " after " + minCount + ", with " + maxCount + " adds");
            minCount = count;
        });
    }

    /** Leaves out the cold keys, because listing them would trigger read repair. */
    private Future<?> list() {
        return client.list(nextNode(), PLAIN_KEY).onSuccess(keys -> check(keys.equals(PLAIN_KEY), "listed " + keys));
    }

    private void check(boolean condition, String violation) {
        if (!condition) {
            violations.add(script.nowMillis() + " ms: " + violation);
        }
    }

    /**
     * Waits until these nodes are the members, stops the clients, and asserts that no response was wrong and no
     * acknowledged write was lost.
     */
    void assertNothingLostAmong(int... members) {
        script.awaitMembers(members);
        stopped = true;
        script.await("the last answers", () -> workers.stream().allMatch(worker -> worker.last.isComplete()));
        assertThat(violations).isEmpty();
        Layout layout = script.layout(members[0]);
        for (String key : coldKeys) {
            assertThat(script.holders(key, key, numbers(layout.replicas(key))))
                    .as("the replicas that hold %s", key)
                    .hasSizeGreaterThanOrEqualTo(layout.spec().w());
        }
        int at = members[members.length - 1];
        assertThat(client.get(at, PLAIN_KEY)).asLong().isBetween(lastAcknowledged, lastPut);
        assertThat(client.get(at, COUNTER_KEY, MoveClient.LINEARIZABLE))
                .asLong()
                .isBetween(minCount, maxCount);
        assertThat(client.keys(at).split(",")).containsAll(coldKeys);
    }

    /** Like {@link #assertNothingLostAmong}, and also asserts that every request succeeded. */
    void assertNothingFailedAmong(int... members) {
        assertNothingLostAmong(members);
        assertNothingFailed();
    }

    /** Asserts that no request has failed so far. */
    void assertNothingFailed() {
        assertThat(failures).isEmpty();
        assertThat(lastAcknowledged).as("writes").isGreaterThan(2);
    }
}
