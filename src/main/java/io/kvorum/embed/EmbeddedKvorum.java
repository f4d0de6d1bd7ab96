package io.kvorum.embed;

import io.kvorum.client.KvClient;
import io.kvorum.config.ConfigLoader;
import io.kvorum.config.KvorumConfig;
import io.kvorum.config.Libraries;
import io.kvorum.node.Node;
import io.kvorum.runtime.VertxContexts;
import io.kvorum.runtime.VertxMeterRegistry;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.LocalMap;
import io.vertx.core.shareddata.Shareable;
import java.util.Objects;
import java.util.Optional;

/**
 * A Kvorum node that runs inside an application's own Vert.x. It serves HTTP like any other node, unless {@code http.port} is
 * -1. Any verticle of the application may use it over the event bus, with {@link #client()} or with plain JSON messages.
 *
 * <p>May be used from any thread. Several nodes may live in one Vert.x as long as their ids, ports and data directories
 * differ. When Vert.x closes, the application's verticles stop first, and have 20 seconds in which they can still use the node.
 * {@link KvorumVerticle} runs a node as a verticle.
 *
 * <pre>{@code
 * EmbeddedKvorum.start(vertx, KvorumConfig.defaults())
 *     .compose(kvorum -> kvorum.client().put("hello", "world"))
 *     .onSuccess(written -> ...);
 * }</pre>
 */
public final class EmbeddedKvorum {
    private final Node node;
    private final KvClient client;
    private final String id;

    private EmbeddedKvorum(Node node, KvClient client, String id) {
        this.node = node;
        this.client = client;
        this.id = id;
    }

    /**
     * Starts a node, and logs warnings about risky settings. If Vert.x uses vertx-micrometer-metrics, the node's meters also appear in its
     * default registry.
     *
     * <p>The node outlives a verticle that calls this, unless that verticle's deployment fails.
     *
     * @param config the configuration. For a cluster, prefer {@link ConfigLoader#fromJson(io.vertx.core.json.JsonObject)}, which defaults
     *     to three copies of each key if there are peers; {@link KvorumConfig#with} does not
     * @return a future that completes when the node serves requests. If the node cannot start, it fails and leaves nothing behind. It fails
     *     with an {@code IllegalStateException} if this Vert.x has a node with the same id. If an excluded node needs long to check its
     *     data, the future completes earlier, and other members answer its event bus requests meanwhile
     */
    public static Future<EmbeddedKvorum> start(Vertx vertx, KvorumConfig config) {
        Libraries.requireForNode();
        return launch(vertx, config, VertxMeterRegistry.of(vertx));
    }

    /**
     * Like {@link #start(Vertx, KvorumConfig)}, with the node's meters in this registry until the node stops. They carry its id
     * as the tag {@code kvorum.node}.
     */
    public static Future<EmbeddedKvorum> start(Vertx vertx, KvorumConfig config, MeterRegistry meters) {
        Libraries.requireForNode();
        return launch(vertx, config, Objects.requireNonNull(meters, "meters"));
    }

    private static Future<EmbeddedKvorum> launch(Vertx vertx, KvorumConfig config, MeterRegistry metersOrNull) {
        String id = config.node().id();
        return Node.start(vertx, config, false, metersOrNull).map(node -> {
            Running running = new Running(new EmbeddedKvorum(node, KvClient.eventBus(vertx, id), id));
            running(vertx).put(id, running);
            node.stopped().onComplete(ended -> running(vertx).remove(id, running));
            return running.kvorum();
        });
    }

    /** Returns the node with this id in this Vert.x, such as that of a {@link KvorumVerticle}, between its start and its stop. */
    public static Optional<EmbeddedKvorum> find(Vertx vertx, String id) {
        return Optional.ofNullable(running(vertx).get(id)).map(Running::kvorum);
    }

    private record Running(EmbeddedKvorum kvorum) implements Shareable {}

    private static LocalMap<String, Running> running(Vertx vertx) {
        return vertx.sharedData().getLocalMap("kvorum-embedded");
    }

    /**
     * Returns this node's shared event bus client, which needs no account and is closed with the node. With {@code access.bus=false}, its
     * requests fail with an explanation.
     */
    public KvClient client() {
        return client;
    }

    /** The node's id, which its event bus addresses begin with. */
    public String id() {
        return id;
    }

    /** Returns the HTTP port. If 0 was configured, this is the port that was chosen; -1 means that HTTP is disabled. */
    public int port() {
        return node.port();
    }

    /**
     * Returns a future that fails if the node cannot continue, for example after a failed fsync. The node then serves no requests and
     * should be stopped.
     */
    public Future<Void> failure() {
        return node.failure();
    }

    /**
     * Succeeds while the node accepts requests, like {@code /health/ready}. Otherwise it fails with a
     * {@link io.kvorum.failure.KvorumException} that gives the reason. With vertx-health-check:
     *
     * <pre>{@code
     * checks.register("kvorum", promise -> kvorum.ready().map(Status.OK()).onComplete(promise));
     * }</pre>
     */
    public Future<Void> ready() {
        return node.ready();
    }

    boolean isVertxClosing() {
        return node.isVertxClosing();
    }

    /** Stops the node gracefully: finishes what is in flight, writes a snapshot, marks a clean shutdown. */
    public Future<Void> stop() {
        Context caller = Vertx.currentContext();
        Promise<Void> stopped = caller == null ? Promise.promise() : VertxContexts.promise(caller);
        client.close().transform(closed -> node.stop()).onComplete(stopped);
        return stopped.future();
    }
}
