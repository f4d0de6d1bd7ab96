package io.kvorum.http.health;

import io.kvorum.bus.CoordinatorMessages.ClusterView;
import io.kvorum.bus.CoordinatorMessages.GetCluster;
import io.kvorum.bus.CoordinatorMessages.MemberView;
import io.kvorum.bus.NodeBus;
import io.kvorum.bus.StorageMessages.GetStats;
import io.kvorum.bus.StorageMessages.Stats;
import io.kvorum.cluster.ClusterId;
import io.kvorum.cluster.NodeHealth;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.exchange.Answer;
import io.kvorum.http.exchange.Exchange;
import io.kvorum.http.exchange.PublishedState;
import io.kvorum.json.JsonBytes;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Layout;
import io.kvorum.replication.members.StartupGate;
import io.kvorum.replication.transfer.ReadGate;
import io.kvorum.request.Abandonment;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The routes for health probes and metrics: {@code /health…} and {@code /metrics}. */
public final class HealthRoutes {
    private static final CharSequence PROMETHEUS =
            HttpHeaders.createOptimized("text/plain; version=0.0.4; charset=utf-8");
    private static final byte[] LIVE = "{\"status\":\"up\"}\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] READY = "{\"status\":\"up\",\"ready\":true}\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SERVING = "{\"status\":\"up\",\"serving\":true}\n".getBytes(StandardCharsets.US_ASCII);
    /**
     * A component that takes longer than this to respond is left out, because a health check must not hang with what it
     * checks.
     */
    private static final long PART_TIMEOUT_MILLIS = 1_000;

    private final NodeBus bus;
    private final KvorumConfig config;
    private final HealthSource health;
    private final ReadGate readGate;
    private final ServingCheck serving;
    private final PublishedState published;
    private final Supplier<Future<String>> scrape;
    private final String version;

    public HealthRoutes(
            NodeBus bus,
            KvorumConfig config,
            HealthSource health,
            PublishedState published,
            ServingCheck serving,
            Supplier<Future<String>> scrape,
            String version) {
        this.bus = bus;
        this.config = config;
        this.health = health;
        this.readGate = published.readGate();
        this.serving = serving;
        this.published = published;
        this.scrape = scrape;
        this.version = version;
    }

    public Future<Answer> live(Exchange exchange) {
        Optional.ofNullable(published.topology())
                .flatMap(ClusterId::of)
                .ifPresent(id -> exchange.putHeader(ClusterId.HEADER, id));
        return Future.succeededFuture(Answer.json(LIVE));
    }

    public Future<Answer> ready(Exchange exchange) {
        HealthSource.Status status = health.status();
        if (status != HealthSource.Status.UP) {
            throw notReady(status.wireName(), "The node is " + status.wireName());
        }
        if (published.isExcluded()) {
            throw notReady("unconfirmed", StartupGate.EXCLUDED);
        }
        return Future.succeededFuture(Answer.json(READY));
    }

    private static KvorumException notReady(String stage, String detail) {
        return new KvorumException(FailureCode.NOT_READY, detail, Map.of("ready", false, "stage", stage));
    }

    public Future<Answer> serving(Exchange exchange) {
        HealthSource.Status status = health.status();
        if (status != HealthSource.Status.UP) {
            throw ServingCheck.refusal(status.wireName(), "The node is " + status.wireName());
        }
        if (published.isExcluded()) {
            throw ServingCheck.refusal("unconfirmed", StartupGate.EXCLUDED);
        }
        if (serving.hasServed()) {
            return Future.succeededFuture(Answer.json(SERVING));
        }
        // Check whether a write with the shortest possible timeout would have been refused in place of this request.
        Abandonment ofWrite = exchange.abandonment(0);
        return bus.ask(new GetCluster(), PART_TIMEOUT_MILLIS).transform(asked -> {
            if (asked.failed()) {
                throw ServingCheck.refusal("unreached", "The node is too busy to report which members it can reach");
            }
            serving.require(reached(asked.result()), ofWrite.isAbandoned());
            return Future.succeededFuture(Answer.json(SERVING));
        });
    }

    /** Like {@link #serving}, but also fails while the node is sick and the other nodes can take its traffic. */
    public Future<Answer> usable(Exchange exchange) {
        NodeHealth.Diagnosis diagnosis = health.node().diagnosis();
        if (diagnosis.shedsTraffic()) {
            String sickness = diagnosis.confirmed().wireName();
            throw ServingCheck.refusal(sickness, diagnosis.confirmed().describe() + " Use another node for now");
        }
        return serving(exchange);
    }

    public Future<Answer> health(Exchange exchange) {
        // A component that does not respond yields null.
        Future<Stats> stats = bus.ask(new GetStats(), PART_TIMEOUT_MILLIS).otherwiseEmpty();
        Future<ClusterView> cluster =
                bus.ask(new GetCluster(), PART_TIMEOUT_MILLIS).otherwiseEmpty();
        return Future.all(stats, cluster).map(both -> Answer.json(json(stats.result(), cluster.result())));
    }

    private byte[] json(Stats stats, ClusterView cluster) {
        HealthSource.Status status = health.status();
        Layout inForce = published.layout();
        QuorumSpec quorum = inForce == null ? config.quorum().spec() : inForce.spec();
        return JsonBytes.line(json -> {
            json.writeStringField("status", status.wireName());
            json.writeStringField("id", config.node().id());
            json.writeStringField("cluster", config.cluster().name());
            json.writeObjectField(
                    "epoch", cluster == null ? null : cluster.topology().epoch());
            json.writeObjectField("keys", stats == null ? null : stats.keys());
            json.writeNumberField("uptimeMs", health.uptimeMillis());
            json.writeStringField("version", version);
            json.writeBooleanField("ready", status == HealthSource.Status.UP && !published.isExcluded());
            json.writeStringField("reads", reads(status));
            json.writeBooleanField("transferring", readGate.isClosed() || isInMove(cluster));
            json.writeObjectFieldStart("quorum");
            json.writeNumberField("n", quorum.n());
            json.writeNumberField("w", quorum.w());
            json.writeNumberField("r", quorum.r());
            json.writeEndObject();
            json.writeObjectField(
                    "members", cluster == null ? null : cluster.members().size());
            json.writeObjectField(
                    "reachable", cluster == null ? null : reached(cluster).size());
        });
    }

    /**
     * Whether a move is in progress. It counts as a transfer, because scripts wait for transfers to end before making
     * the next change.
     */
    private boolean isInMove(ClusterView clusterOrNull) {
        return clusterOrNull != null
                && (clusterOrNull.layout().isMoving()
                        || clusterOrNull.topology().isJoining(config.node().id()));
    }

    /**
     * Says for how many of its keys this node serves reads. Even a ready node may withhold reads until another node has
     * started.
     */
    private String reads(HealthSource.Status status) {
        // While the node starts, the gate is still open because the disk's contents are not known yet.
        if (status == HealthSource.Status.STARTING || !readGate.isConfirmed()) {
            return "none";
        }
        return readGate.isClosed() ? "some" : "all";
    }

    private static List<String> reached(ClusterView cluster) {
        return cluster.members().stream()
                .filter(MemberView::reachable)
                .map(view -> view.member().id())
                .toList();
    }

    public Future<Answer> metrics(Exchange exchange) {
        return scrape.get().map(text -> Answer.of(200, PROMETHEUS, text.getBytes(StandardCharsets.UTF_8)));
    }
}
