package io.kvorum.cli.command;

import io.kvorum.cli.backupfile.Origin;
import io.kvorum.cli.bulk.BackupPages;
import io.kvorum.cli.bulk.Cluster;
import io.kvorum.cli.entry.Pace;
import io.kvorum.client.KeyPage;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientException;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.ListOptions;
import io.kvorum.client.QuorumLevel;
import io.kvorum.client.RawClient;
import io.kvorum.port.Clock;
import io.kvorum.replication.task.Task;
import io.kvorum.replication.task.TaskKind;
import io.kvorum.replication.task.Tasks;
import io.kvorum.runtime.SystemClock;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/** A bulk command's access to its cluster. The connections close with the session. */
public final class ClusterCalls implements Cluster, BackupPages {
    private static final int PAGE_KEYS = 1000;

    /** A member that hangs must not hold up the first batch for a whole timeout. */
    private static final long MAX_ROUTING_SECONDS = 5;

    private final CommandSession session;
    private final Tasks tasks;
    private final Clock clock = new SystemClock();
    private final long beganNanos = clock.nanoTime();
    /** 0 until a node has told its time. */
    private long beganMillis;

    private KvClientOptions options;
    private RawClient raw;
    private KvClient client;
    /** The nodes that take batches: those that the command was given, unless it {@linkplain #discover discovers} more. */
    private RawClient members;

    private boolean discovers;
    /** Null for a command that only reads. */
    private CheckedServers servers;

    /** Null until the first batch. */
    private BatchSender batches;

    private Runnable whenForwarded = () -> {};
    private QuorumLevel readQuorum;
    private boolean acceptsTooFewReplicas;
    private Runnable whenPartial = () -> {};

    public ClusterCalls(CommandSession session, KvClientOptions options) {
        this.session = session;
        this.tasks = new CommandTasks(session, options);
        connect(options);
    }

    private void connect(KvClientOptions to) {
        options = to;
        raw = RawClient.http(session.vertx(), to);
        members = discovers ? RawClient.http(session.vertx(), to.discover(true)) : raw;
        client = KvClient.http(session.vertx(), to);
        batches = null;
    }

    /** Uses only {@linkplain CheckedServers checked addresses} from now on. A command that writes calls this first. */
    public void requireOneCluster() {
        servers = new CheckedServers(session, options);
    }

    /** Starts a call on the addresses checked so far. If there are none, it fails like any call in an outage. */
    private <T> Future<T> checked(Supplier<Future<T>> call) {
        try {
            KvClientOptions usable = servers == null ? options : servers.options();
            if (!usable.endpoints().equals(options.endpoints())) {
                connect(usable);
            }
        } catch (KvClientException outage) {
            return Future.failedFuture(outage);
        }
        return call.get();
    }

    /**
     * Shows a backup or restore in the cluster's status, until it ends or the session does. The task is callable from any
     * thread.
     */
    public Task begin(TaskKind kind) {
        return tasks.begin(kind);
    }

    /** Also sends batches to the members that the command was not given. Call this before the first batch. */
    public void discover() {
        discovers = true;
        members = RawClient.http(session.vertx(), options.discover(true));
    }

    /** Sets a callback that runs before the first batch if the nodes in use must forward some keys to other members. */
    public void whenForwarded(Runnable reaction) {
        whenForwarded = reaction;
    }

    /** Reports each step to the task, and waits for its rate limit. */
    public Pace pace(Task task, DoubleSupplier share) {
        return bytes -> session.await(task.advanced(share.getAsDouble(), bytes));
    }

    /** Sets the read quorum for pages; null means the node's default. */
    public void readWith(QuorumLevel r) {
        readQuorum = r;
    }

    /** Accepts pages with whatever the available nodes hold, even if some keys have too few replicas. */
    public void acceptTooFewReplicas() {
        acceptsTooFewReplicas = true;
    }

    /**
     * Sets a callback for the first page that permissions have filtered. That may be any page, because accounts change and differ between
     * nodes.
     */
    public void whenPartial(Runnable reaction) {
        whenPartial = reaction;
    }

    @Override
    public Supplier<String> page(String prefix, String after) {
        Future<RawClient.Page> coming =
                checked(() -> raw.page(prefix, after, PAGE_KEYS, readQuorum, acceptsTooFewReplicas));
        return () -> {
            RawClient.Page page = session.await(coming);
            notePartial(page.partial());
            return page.json();
        };
    }

    @Override
    public Supplier<byte[]> backupPage(Request request) {
        JsonObject known = JsonObject.of("known", request.known(), "upTo", request.upTo());
        Future<RawClient.BackupPage> coming = raw.backupPage(
                request.prefix(), request.after(), request.limit(), readQuorum, acceptsTooFewReplicas, known);
        return () -> {
            RawClient.BackupPage page = session.await(coming);
            notePartial(page.partial());
            return page.lines().getBytes();
        };
    }

    private void notePartial(boolean isPartial) {
        if (isPartial) {
            whenPartial.run();
            whenPartial = () -> {};
        }
    }

    @Override
    public Supplier<List<String>> batch(List<String> puts) {
        Future<List<String>> outcomes = checked(() -> {
            if (batches == null) {
                learnRouting();
                batches = new BatchSender(members);
            }
            return batches.send(puts);
        });
        return () -> session.await(outcomes);
    }

    /**
     * Lets each key keep its coordinator from the first batch on. Otherwise a later write of the key could go to a node
     * whose clock is behind, and lose against the earlier one.
     */
    private void learnRouting() {
        Future<Boolean> reachesAllKeys = members.learnRouting();
        session.await(Future.any(reachesAllKeys, session.vertx().timer(MAX_ROUTING_SECONDS, TimeUnit.SECONDS)));
        if (reachesAllKeys.succeeded() && !reachesAllKeys.result()) {
            whenForwarded.run();
            whenForwarded = () -> {};
        }
    }

    /** A proxy may hide the route that tells the time. This machine's clock then stands in. */
    @Override
    public long beganMillis() {
        if (beganMillis == 0) {
            long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - beganNanos);
            beganMillis = orEmpty(checked(() -> raw.ranges())).getLong("timeMs", clock.wallMillis()) - elapsedMillis;
        }
        return beganMillis;
    }

    @Override
    public void rest(long millis) {
        session.await(session.vertx().timer(millis, TimeUnit.MILLISECONDS));
    }

    public Future<Long> count(String prefix) {
        return client.count(prefix);
    }

    /**
     * Estimates the number of keys. Counting lists them all, so this extrapolates from one node's own count where possible.
     *
     * @param mayCount whether to fall back to counting instead of failing
     */
    public Future<Long> estimateKeys(String prefix, boolean mayCount) {
        Future<Long> estimate = prefix.isEmpty() ? estimateAllKeys() : Future.failedFuture("nodes count no prefixes");
        return mayCount ? estimate.recover(unknown -> count(prefix)) : estimate;
    }

    private Future<Long> estimateAllKeys() {
        return raw.health().map(health -> {
            long members = health.getLong("members");
            long n = health.getJsonObject("quorum").getLong("n");
            return health.getLong("keys") * members / Math.min(n, members);
        });
    }

    public KeyPage firstKey(String prefix) {
        return session.await(checked(
                () -> client.listReadable(ListOptions.DEFAULT.prefix(prefix).limit(1))));
    }

    /**
     * Identifies the cluster, if possible. A proxy may hide the route, which must not prevent a backup.
     */
    @Override
    public Origin origin() {
        return origin(raw.ranges());
    }

    /** Like {@link #origin}, but asks the nodes that take the batches. */
    public Origin destination() {
        return origin(checked(() -> members.ranges()));
    }

    private Origin origin(Future<JsonObject> coming) {
        JsonObject ranges = orEmpty(coming);
        return Origin.of(ranges.getString("cluster"), ranges.getString("clusterId"));
    }

    /** Waits for the response, and returns an empty one if the request was refused. */
    private JsonObject orEmpty(Future<JsonObject> coming) {
        try {
            return session.await(coming);
        } catch (KvClientException e) {
            if (Cluster.isOutage(e)) {
                throw e;
            }
            return new JsonObject();
        }
    }
}
