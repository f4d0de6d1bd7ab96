package io.kvorum.cli.bulk;

import io.kvorum.cli.backupfile.BackupPage;
import io.kvorum.cli.backupfile.BackupWriter;
import io.kvorum.cli.backupfile.Origin;
import io.kvorum.cli.backupfile.Predecessor;
import io.kvorum.cli.entry.Pace;
import io.kvorum.client.KvClientException;
import java.io.IOException;
import java.util.function.Supplier;

/**
 * Fetches a backup's keys page by page, and prefetches the next page while writing the current one. The nodes keep no state for a backup,
 * so it can continue on any node, even after all have restarted.
 */
public final class BackupRun {
    private static final int FIRST_PAGE_KEYS = 1_000;

    /** The bytes charged to the rate limit for each listed key. Replicas read and send even the unchanged keys that the response omits. */
    private static final int LISTED_KEY_BYTES = 64;

    private final Cluster cluster;
    private final BackupPages pages;
    private final String prefix;
    private final Report report;
    private final Patience patience;
    private final Origin origin;
    private final boolean hasVersions;

    /** Asks for the cluster's identity and capabilities. Nothing has been written yet, so an outage is waited out only briefly. */
    public BackupRun(Cluster cluster, BackupPages pages, String prefix, Report report) {
        this.cluster = cluster;
        this.pages = pages;
        this.prefix = prefix;
        this.report = report;
        Patience brief = new Patience(cluster, report);
        this.origin = ask(brief, pages::origin);
        this.hasVersions = ask(brief, this::probe);
        this.patience = Patience.forRestarts(cluster, report);
        patience.moved();
    }

    /**
     * Whether the cluster serves backup pages. A proxy may hide the route.
     * None of that may prevent a backup.
     */
    private boolean probe() {
        if (servesBackupPages()) {
            return true;
        }
        // A proxy's 5xx looks like an outage. In an outage this call fails too, unless the outage has just ended.
        String unused = cluster.page(prefix, null).get();
        return servesBackupPages();
    }

    private boolean servesBackupPages() {
        try {
            byte[] unused = pages.backupPage(new BackupPages.Request(prefix, null, 1, "", ""))
                    .get();
            return true;
        } catch (KvClientException e) {
            if (Cluster.isOutage(e) && e.status() < 200) {
                throw e;
            }
            return false;
        }
    }

    private static <T> T ask(Patience patience, Supplier<T> call) {
        return patience.ask(() -> call, call);
    }

    public Origin origin() {
        return origin;
    }

    /** Whether the cluster reports key versions, which are needed to use a predecessor. */
    public boolean hasVersions() {
        return hasVersions;
    }

    /** Writes all keys, and the end of the backup. */
    public void writeTo(BackupWriter backup, Predecessor predecessor, Pace pace) throws IOException {
        if (hasVersions) {
            copy(backup, predecessor, pace);
            requireSameCluster();
            backup.end();
        } else {
            long unused = new ExportRun(cluster, new Paced(backup, pace), patience).run(prefix, null, backup);
            requireSameCluster();
        }
    }

    private void copy(BackupWriter backup, Predecessor predecessor, Pace pace) throws IOException {
        Asked asked = new Asked(predecessor, null, FIRST_PAGE_KEYS);
        while (asked != null) {
            byte[] response = asked.await();
            BackupPage page = BackupPage.read(response, asked.window.lines());
            asked = page.next() == null
                    ? null
                    : new Asked(
                            predecessor,
                            page.next(),
                            nextLimit(asked.request.limit(), page.lines().size()));
            if (page.incomplete()) {
                backup.markIncomplete();
            }
            for (byte[] line : page.lines()) {
                backup.entry(line);
            }
            report.moved(backup.keys());
            pace.advanced(
                    response.length + (long) LISTED_KEY_BYTES * page.lines().size());
        }
    }

    /** Adapts the page size to the last page. Replicas list as many keys as requested, even if only a few values fit in the page. */
    private static int nextLimit(int limit, int received) {
        return Math.min(Predecessor.WINDOW_KEYS, received == limit ? 2 * limit : received + received / 16 + 16);
    }

    /** Detects nodes that restarted empty. The file would otherwise look like a complete backup of the former cluster. */
    private void requireSameCluster() throws IOException {
        Origin now = ask(patience, pages::origin);
        if (origin.isKnown() && now.isKnown() && !origin.equals(now)) {
            throw new IOException("the cluster id changed during the backup. Check that no node has lost its data,"
                    + " and that all --server addresses belong to the same cluster");
        }
    }

    /** A page request in flight. */
    private final class Asked {
        private final Predecessor.Window window;
        private final Supplier<byte[]> coming;
        private BackupPages.Request request;

        Asked(Predecessor predecessor, String after, int limit) throws IOException {
            window = predecessor.after(after);
            request = new BackupPages.Request(prefix, after, limit, window.versions(), window.upTo());
            coming = pages.backupPage(request);
        }

        byte[] await() {
            byte[] response = patience.ask(this::askForHalf, coming);
            patience.moved();
            return response;
        }

        /**
         * Retries with half the page size. A page fails as a whole, and with a lagging replica each key needs a quorum read within one
         * deadline.
         */
        private Supplier<byte[]> askForHalf() {
            request = new BackupPages.Request(
                    prefix, request.after(), Math.max(1, request.limit() / 2), request.known(), request.upTo());
            return pages.backupPage(request);
        }
    }

    /** Makes an export keep to the rate limit. */
    private final class Paced implements Report {
        private final BackupWriter backup;
        private final Pace pace;
        private long reportedBytes;

        Paced(BackupWriter backup, Pace pace) {
            this.backup = backup;
            this.pace = pace;
        }

        @Override
        public void refused(long line, String reason) {
            report.refused(line, reason);
        }

        @Override
        public void waiting(String reason) {
            report.waiting(reason);
        }

        @Override
        public void moved(long keys) {
            report.moved(keys);
            pace.advanced(backup.bytes() - reportedBytes);
            reportedBytes = backup.bytes();
        }
    }
}
