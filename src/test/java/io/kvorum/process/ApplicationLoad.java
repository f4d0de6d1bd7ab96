package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.GetOptions;
import io.kvorum.client.GetResult;
import io.kvorum.client.KeyEntry;
import io.kvorum.client.KvConnection;
import io.kvorum.client.ListOptions;
import io.kvorum.client.WatchEvent;
import io.kvorum.client.WatchOptions;
import io.kvorum.testing.Load;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * An application that shares one client among its threads, and repeats no call. Each thread makes one kind of call, and checks every
 * response: plain writes and reads, conditional writes, adds, long polls, and lists. Watches follow the polled keys.
 */
final class ApplicationLoad implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    /** Of each kind that is written again and again: enough that every node is likely to replicate one. */
    private static final int KEYS = 16;

    private static final int KEPT_ITEMS = 10;
    /** Leaves the processors to the nodes. */
    private static final Duration THINK_TIME = Duration.ofMillis(200);

    private final KvConnection kv;
    private final Load load = new Load(PATIENCE);
    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
    private final Map<String, String> watched = new ConcurrentHashMap<>();
    private final AtomicLongArray added = new AtomicLongArray(KEYS);

    // Each of these belongs to one kind of call, whose turns never overlap.
    private final Map<String, String> etags = new HashMap<>();
    private final Map<String, CompletableFuture<GetResult>> polls = new HashMap<>();
    private final List<String> items = new ArrayList<>();

    ApplicationLoad(KvConnection kv) {
        this.kv = kv;
    }

    void start() {
        for (int i = 0; i < KEYS; i++) {
            var unused = kv.watch(WatchOptions.ofKey("signal/" + i).values(true), this::follow)
                    .ended()
                    .whenComplete((ended, failure) -> {
                        if (failure != null) {
                            load.fail(failure);
                        }
                    });
        }
        load.startWorker(THINK_TIME, this::writeAndRead);
        load.startWorker(THINK_TIME, this::replace);
        // Two threads, so that adds also contend.
        load.startWorker(THINK_TIME, this::add);
        load.startWorker(THINK_TIME, this::add);
        load.startWorker(THINK_TIME, this::wakeLongPoll);
        load.startWorker(THINK_TIME, this::changeAndListItems);
    }

    private void follow(WatchEvent event) {
        if (event.type() == WatchEvent.Type.PUT) {
            watched.put(event.key(), event.entry().text());
        }
    }

    /** Also reads a key from long ago, which may have changed replicas since. */
    private void writeAndRead(int turn) {
        String key = "plain/" + turn / 2;
        put(key, "turn " + turn);
        for (String written : List.of(key, "plain/" + turn / 5)) {
            assertThat(kv.get(written).text()).as(written).isEqualTo(acknowledged.get(written));
        }
    }

    private void replace(int turn) {
        String key = "guarded/" + turn % KEYS;
        String value = "turn " + turn;
        etags.put(key, (turn < KEYS ? kv.putIfAbsent(key, value) : kv.replace(key, etags.get(key), value)).etag());
        acknowledged.put(key, value);
    }

    private void add(int turn) {
        int counter = turn % KEYS;
        long before = added.get(counter);
        assertThat(kv.add("counter/" + counter, 1).value()).isGreaterThan(before);
        added.incrementAndGet(counter);
    }

    /** A poll waits until its key's next turn, so a fault finds one open on every key. */
    private void wakeLongPoll(int turn) {
        String key = "signal/" + turn % KEYS;
        String etag = put(key, "turn " + turn);
        if (turn >= KEYS) {
            assertThat(polls.get(key).join().text()).as("long poll of %s", key).isEqualTo("turn " + turn);
        }
        GetOptions changed = GetOptions.DEFAULT.waitForChange(etag, PATIENCE);
        polls.put(key, kv.async().get(key, changed).toCompletableFuture());
    }

    private void changeAndListItems(int turn) {
        String item = "item/%06d".formatted(turn);
        kv.put(item, "item");
        items.add(item);
        if (items.size() > KEPT_ITEMS) {
            kv.delete(items.remove(0));
        }
        assertItemsAreListed();
    }

    private void assertItemsAreListed() {
        assertThat(kv.list(ListOptions.of("item/")).entries())
                .extracting(KeyEntry::key)
                .isEqualTo(items);
    }

    private String put(String key, String value) {
        String etag = kv.put(key, value).etag();
        acknowledged.put(key, value);
        return etag;
    }

    /** Waits until each thread has been through its keys once more; fails if any call has failed so far. */
    void awaitProgress() {
        load.awaitIterationsPerWorker(KEYS + 1);
    }

    void assertNothingFailed() {
        load.assertNothingFailed();
    }

    /** Ends the load, and checks all that was acknowledged. */
    void assertNothingFailedOrLost() {
        awaitProgress();
        load.close();
        acknowledged.forEach(
                (key, value) -> assertThat(kv.get(key).text()).as(key).isEqualTo(value));
        assertItemsAreListed();
        for (int i = 0; i < KEYS; i++) {
            assertThat(kv.get("counter/" + i).answer().getLong("value"))
                    .as("counter %d", i)
                    .isEqualTo(added.get(i));
            String key = "signal/" + i;
            load.await("the watch of " + key, () -> acknowledged.get(key).equals(watched.get(key)));
            kv.put(key, "last");
            assertThat(polls.get(key).join().text()).isEqualTo("last");
        }
        assertNothingFailed();
        System.out.println(load.iterations() + " turns, with no call failed and no write lost");
    }

    @Override
    public void close() {
        load.stop();
    }
}
