package io.kvorum.sim.clients;

import io.kvorum.check.History;
import io.kvorum.check.Seen;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.request.ListAnswer;
import io.kvorum.request.ListEntry;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * A workload that fills and empties subdirectories, and lists them with a delimiter. Each subdirectory has one key that is written once and
 * later deleted, and some have a second, permanent key.
 *
 * <p>Pages are checked through the history. A missing prefix is recorded as a read that found none of its keys, and a listed prefix with a
 * single key as a read of that key's value.
 */
public final class SimDirectoryLister {
    private static final String DELIMITER = "::";
    private static final String FIRST = "first";
    /** A write goes to one of this many subdirectories: a new one, or the most recent ones. */
    private static final int RECENT = 3;

    private static final int MAX_THINK_NANOS = 150_000_000;

    private final SimCluster cluster;
    private final Random random;
    private final SimClient client;
    /** The keys for which a write was sent, by prefix. */
    private final Map<String, List<String>> subdirectories = new TreeMap<>();
    /** The acknowledged state of each key. */
    private final Map<String, Seen> written = new HashMap<>();
    /** The keys for which a delete was sent. */
    private final Set<String> deleted = new HashSet<>();

    /** The entry after which the next page starts, or null for the first page. */
    private String cursor;

    private boolean stopped;

    public SimDirectoryLister(SimCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
        this.client = new SimClient(cluster, "directory lister", random);
    }

    /** Schedules a random operation, which schedules the next one, until {@link #stop} is called. */
    public void scheduleNextOperation() {
        cluster.time().schedule(random.nextInt(MAX_THINK_NANOS), () -> {
            if (stopped) {
                return;
            }
            SimNode node = randomNode();
            if (random.nextBoolean()) {
                change(node, "tree" + Math.max(0, subdirectories.size() - random.nextInt(RECENT)) + DELIMITER);
            } else {
                list(node);
            }
        });
    }

    public void stop() {
        stopped = true;
    }

    private SimNode randomNode() {
        return cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    }

    private void change(SimNode node, String prefix) {
        List<String> keys = subdirectories.computeIfAbsent(prefix, unused -> new ArrayList<>());
        if (keys.isEmpty() || (keys.size() == 1 && random.nextInt(8) == 0)) {
            String key = prefix + (keys.isEmpty() ? FIRST : "second");
            keys.add(key);
            client.replace(node, key, "below-" + key, result -> {
                if (result == SimClient.Result.SUCCEEDED) {
                    written.put(key, client.lastWritten());
                }
                scheduleNextOperation();
            });
        } else if (written.containsKey(prefix + FIRST) && deleted.add(prefix + FIRST)) {
            client.replace(node, prefix + FIRST, null, result -> {
                // List this prefix immediately, while a replica may still hold the value.
                cursor = prefix.substring(0, prefix.length() - DELIMITER.length());
                list(randomNode());
            });
        } else {
            list(node);
        }
    }

    private void list(SimNode node) {
        Map<String, History.Read> reads = new HashMap<>();
        int r = cluster.settings().spec().r();
        written.keySet().forEach(key -> reads.put(key, cluster.history().read(key, r)));
        boolean strict = cluster.hasLatestTopology(node) && !cluster.mayHaveUndetectedLoss();
        client.list(node, DELIMITER, cursor, 1 + random.nextInt(random.nextInt(4) == 0 ? 3 : 100), page -> {
            if (page != null) {
                cluster.log(() -> "directory lister got " + page);
                checkPage(page, reads, strict && !cluster.mayHaveUndetectedLoss());
                cursor = page.next();
            }
            scheduleNextOperation();
        });
    }

    private void checkPage(ListAnswer page, Map<String, History.Read> reads, boolean strict) {
        Set<String> listed = checkedPrefixes(page);
        subdirectories.forEach((prefix, keys) -> {
            boolean isInPage = (cursor == null || prefix.compareTo(cursor) > 0)
                    && (page.next() == null || prefix.compareTo(page.next()) <= 0);
            if (listed.contains(prefix)) {
                cluster.coverage().count("prefix listed");
                if (keys.size() == 1 && written.containsKey(keys.get(0))) {
                    reads.get(keys.get(0)).answered(written.get(keys.get(0)), strict);
                }
            } else if (isInPage) {
                if (deleted.contains(prefix + FIRST)) {
                    cluster.coverage().count("emptied prefix left out");
                }
                keys.stream()
                        .filter(key -> written.containsKey(key) && !deleted.contains(key))
                        .forEach(key -> reads.get(key).answered(Seen.NOTHING, strict));
            }
        });
    }

    /** Checks that the page's entries are sorted and belong to the directory, and returns its prefixes. */
    private Set<String> checkedPrefixes(ListAnswer page) {
        Set<String> prefixes = new HashSet<>();
        String last = cursor;
        for (ListEntry entry : page.entries()) {
            if (last != null && entry.key().compareTo(last) <= 0) {
                cluster.reportViolation(new Violation(Promise.LISTED_ONCE, entry.key() + " stands behind " + last));
            }
            if (entry.isPrefix()
                    ? !subdirectories.containsKey(entry.key())
                    : entry.key().contains(DELIMITER)) {
                cluster.reportViolation(new Violation(Promise.NO_SURPRISE, entry + " is no entry of the directory"));
            }
            if (entry.isPrefix()) {
                prefixes.add(entry.key());
            }
            last = entry.key();
        }
        return prefixes;
    }
}
