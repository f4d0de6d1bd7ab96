package io.kvorum.sim.clients;

import io.kvorum.check.History;
import io.kvorum.check.Seen;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.request.ListAnswer;
import io.kvorum.request.ListEntry;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * A workload that pages through all keys in a loop, requesting each page from a random node. Each listed key is recorded in the history as
 * a read. To detect omissions, it also writes keys that are never deleted, and records a missing one as a read that found nothing.
 */
public final class SimLister {
    /** The prefix of the keys that are never deleted. */
    private static final String KEPT = "kept";

    private static final int KEPT_KEYS = 8;
    private static final int SMALL_PAGE = 6;
    /** Exceeds what the coordinator of a larger cluster requests from each node, so that their scans end at different keys. */
    private static final int LARGE_PAGE = 60;

    private static final int MAX_THINK_NANOS = 60_000_000;

    private final SimCluster cluster;
    private final Random random;
    private final SimClient client;
    /** The key after which the next page starts, or null for the first page. */
    private String cursor;

    private int writes;
    private boolean stopped;

    public SimLister(SimCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
        this.client = new SimClient(cluster, "lister", random);
    }

    /** Schedules a random operation, which schedules the next one, until {@link #stop} is called. */
    public void scheduleNextOperation() {
        cluster.time().schedule(random.nextInt(MAX_THINK_NANOS), () -> {
            if (!stopped) {
                runRandomOperation(this::scheduleNextOperation);
            }
        });
    }

    /** Lists the next page, or writes a key. */
    public void runRandomOperation(Runnable onFinished) {
        SimNode node = cluster.randomTarget(random);
        if (writes < KEPT_KEYS || random.nextInt(4) == 0) {
            String key = KEPT + writes % KEPT_KEYS;
            client.replaceOnAllReplicas(node, key, "listed-" + writes++, result -> onFinished.run());
        } else {
            list(node, onFinished);
        }
    }

    public void stop() {
        stopped = true;
    }

    private void list(SimNode node, Runnable onFinished) {
        Map<String, History.Read> reads = new TreeMap<>();
        int r = cluster.checkedQuorum().r();
        cluster.history().keys().forEach(key -> reads.put(key, cluster.history().read(key, r)));
        boolean strict = cluster.hasLatestTopology(node) && !cluster.mayHaveUndetectedLoss();
        client.list(node, cursor, 1 + random.nextInt(random.nextBoolean() ? SMALL_PAGE : LARGE_PAGE), page -> {
            if (page != null) {
                cluster.coverage().count("page listed");
                cluster.log(() -> "lister got " + page);
                checkPage(page, reads, strict && !cluster.mayHaveUndetectedLoss());
                cursor = page.next();
                cluster.coverage().count(cursor == null ? "list ended" : "list goes on");
            }
            onFinished.run();
        });
    }

    private void checkPage(ListAnswer page, Map<String, History.Read> reads, boolean strict) {
        String last = cursor;
        for (ListEntry entry : page.entries()) {
            if (last != null && entry.key().compareTo(last) <= 0) {
                cluster.reportViolation(new Violation(Promise.LISTED_ONCE, entry.key() + " stands behind " + last));
            }
            last = entry.key();
            History.Read read = reads.remove(entry.key());
            if (read != null) {
                read.answered(Seen.of(entry.versioned()), strict);
            }
        }
        reads.forEach((key, read) -> {
            boolean isInPage = (cursor == null || key.compareTo(cursor) > 0)
                    && (page.next() == null || key.compareTo(page.next()) <= 0);
            if (key.startsWith(KEPT) && isInPage) {
                read.answered(Seen.NOTHING, strict);
            }
        });
    }
}
