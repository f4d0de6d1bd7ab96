package io.kvorum.cli.command;

import io.kvorum.cli.transfer.Cluster;
import io.kvorum.cli.transfer.Origin;
import io.kvorum.client.KeyPage;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientException;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.ListOptions;
import io.kvorum.client.QuorumLevel;
import io.kvorum.client.RawClient;
import io.kvorum.client.RejectedException;
import io.kvorum.failure.FailureCode;
import io.kvorum.replication.task.Task;
import io.kvorum.replication.task.TaskKind;
import io.kvorum.replication.task.Tasks;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The cluster of one command that moves many keys. Its connections end with the session. */
public final class ClusterCalls implements Cluster {
    private static final int PAGE_KEYS = 1000;

    private final Session session;
    private final RawClient raw;
    private final KvClient client;
    private final Tasks tasks;
    private QuorumLevel readQuorum;
    private boolean acceptsTooFewReplicas;
    private Runnable whenPartial = () -> {};
    /** A longer batch is halved before it is sent. */
    private volatile long fittingChars = Long.MAX_VALUE;

    public ClusterCalls(Session session, KvClientOptions options) {
        this.session = session;
        this.raw = RawClient.http(session.vertx(), options);
        this.client = KvClient.http(session.vertx(), options);
        this.tasks = new CommandTasks(session, options);
    }

    /**
     * Shows a backup or restore in the cluster's status, until it ends or the session does. The task is callable from any
     * thread.
     */
    public Task begin(TaskKind kind) {
        return tasks.begin(kind);
    }

    /** So many replicas of each key must answer for a page; null leaves it to the node. */
    public void readWith(QuorumLevel r) {
        readQuorum = r;
    }

    /** Pages have what the other nodes hold when some keys have too few replicas. */
    public void acceptTooFewReplicas() {
        acceptsTooFewReplicas = true;
    }

    /** Runs at the first page that rights have narrowed. That may be any page: accounts change, and differ between nodes. */
    public void whenPartial(Runnable reaction) {
        whenPartial = reaction;
    }

    @Override
    public Supplier<String> page(String prefix, String after) {
        Future<RawClient.Page> coming = raw.page(prefix, after, PAGE_KEYS, readQuorum, acceptsTooFewReplicas);
        return () -> {
            RawClient.Page page = session.await(coming);
            if (page.partial()) {
                whenPartial.run();
                whenPartial = () -> {};
            }
            return page.json();
        };
    }

    @Override
    public Supplier<List<String>> batch(List<String> puts) {
        Future<List<String>> outcomes = inFittingParts(puts);
        return () -> session.await(outcomes);
    }

    /** Halves what is too large for a node or a proxy. A single write that is too large fails alone. */
    private Future<List<String>> inFittingParts(List<String> puts) {
        long chars = puts.stream().mapToLong(String::length).sum();
        if (puts.size() > 1 && chars > fittingChars) {
            return inHalves(puts);
        }
        return raw.batch(puts).recover(failure -> {
            if (!(failure instanceof KvClientException refusal)
                    || !refusal.codeText().equals(FailureCode.TOO_LARGE.code())) {
                return Future.failedFuture(failure);
            }
            // The next batch is about as long as this one, and would be sent in vain too.
            fittingChars = Math.min(fittingChars, chars * 3 / 4);
            return puts.size() > 1 ? inHalves(puts) : Future.succeededFuture(List.of(outcome(refusal)));
        });
    }

    private Future<List<String>> inHalves(List<String> puts) {
        int half = puts.size() / 2;
        return inFittingParts(puts.subList(0, half)).compose(first -> inFittingParts(puts.subList(half, puts.size()))
                .map(second -> Stream.concat(first.stream(), second.stream()).toList()));
    }

    /** As a node answers one item of a batch. */
    private static String outcome(KvClientException refusal) {
        return JsonObject.of("status", refusal.status(), "code", refusal.codeText(), "detail", refusal.detail())
                .encode();
    }

    @Override
    public void rest(long millis) {
        session.await(session.vertx().timer(millis, TimeUnit.MILLISECONDS));
    }

    /** How many keys there are, some time later. */
    public Future<Long> count(String prefix) {
        return client.count(prefix);
    }

    public KeyPage firstKey(String prefix) {
        return session.await(client.list(ListOptions.DEFAULT.prefix(prefix).limit(1)));
    }

    /** Which cluster answers. An older node does not say, and a proxy may hide the route; neither must cost a backup. */
    public Origin origin() {
        try {
            JsonObject ranges = session.await(raw.ranges());
            return Origin.of(ranges.getString("cluster"), ranges.getString("clusterId"));
        } catch (RejectedException e) {
            return Origin.UNKNOWN;
        }
    }
}
