package io.kvorum.vertx.cluster;

import io.kvorum.client.KvClientOptions;
import io.kvorum.client.RawClient;
import io.kvorum.config.DeploymentConfig;
import io.kvorum.config.KvorumConfig;
import io.kvorum.embed.EmbeddedKvorum;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxException;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node of the setting {@code node}. It has a Vert.x of its own, because it must run before and after the application's. */
final class EmbeddedNode {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedNode.class);
    private static final long POLL_MILLIS = 100;
    private static final Duration SERVING_LIMIT = Duration.ofMinutes(1);

    private final KvorumConfig config;
    private final Vertx vertx;
    private final EmbeddedKvorum node;

    /** Blocks until the node accepts requests, which does not depend on its peers. */
    EmbeddedNode(KvorumConfig config, MeterRegistry metersOrNull) {
        this.config = config;
        this.vertx = Vertx.vertx(new VertxOptions()
                .setEventLoopPoolSize(Objects.requireNonNullElse(config.node().eventLoops(), 1)));
        try {
            this.node = (metersOrNull == null
                            ? EmbeddedKvorum.start(vertx, config)
                            : EmbeddedKvorum.start(vertx, config, metersOrNull))
                    .await();
        } catch (Exception e) { // await() also throws checked exceptions
            vertx.close();
            throw new VertxException(
                    "The cluster manager's node " + config.node().id() + " did not start. " + e.getMessage(), e);
        }
        LOG.info("Node {} is ready at {}", node.id(), address());
        node.failure().onFailure(cause -> {
            LOG.error("Node {} has failed and is stopping: {}", node.id(), cause.toString());
            node.stop();
        });
    }

    /** Reads the setting: a node's settings, their JSON text, or the path of their file. KVORUM_ variables override a text or file. */
    static KvorumConfig config(Object setting, Map<String, String> environment) {
        // The last entry for a setting wins. A line for each heartbeat, even only for each failed one, would drown the
        // application's log.
        JsonObject layers = JsonObject.of("KVORUM_LOG_REQUESTS", "none");
        if (setting instanceof JsonObject object) {
            layers.mergeIn(object);
        } else {
            layers.mergeIn(parse(setting.toString().strip()));
            environment.forEach((name, value) -> {
                if (name.startsWith("KVORUM_")) {
                    layers.remove(name);
                    layers.put(name, value);
                }
            });
        }
        KvorumConfig config = DeploymentConfig.read(layers);
        if (!config.http().listens()) {
            throw new IllegalArgumentException(
                    "The cluster manager's node needs an http.port between 0 and 65535, got -1");
        }
        return config;
    }

    private static JsonObject parse(String text) {
        try {
            return ManagerJson.object(
                    text.startsWith("{") ? Buffer.buffer(text) : Buffer.buffer(Files.readAllBytes(Path.of(text))));
        } catch (IOException | DecodeException e) {
            throw new IllegalArgumentException(
                    "node must be a node's settings as a JSON object without trailing commas, or the path of a file with them. "
                            + (e instanceof IOException
                                    ? "Cannot read " + Path.of(text).toAbsolutePath()
                                    : e.getMessage()),
                    e);
        }
    }

    Future<Void> ready() {
        return node.ready();
    }

    Future<Void> failure() {
        return node.failure();
    }

    private String address() {
        return config.http().advertisedAddress(node.port());
    }

    /** This node and the others that it was given, so that the member outlives a failure of its own node. */
    List<String> endpoints() {
        return Stream.concat(
                        Stream.of(address(), config.cluster().join()),
                        config.cluster().peers().stream()
                                .filter(peer -> !peer.id().equals(node.id()))
                                .map(peer -> peer.address()))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    /** A rolling deploy stops the next instance once this one has started, so this node must be able to take its place by then. */
    Future<Void> awaitServing(KvClientOptions client) {
        RawClient own = RawClient.http(vertx, KvClientOptions.of(address()).credentials(client.credentials()));
        return poll(own, System.nanoTime() + SERVING_LIMIT.toNanos()).eventually(own::close);
    }

    private Future<Void> poll(RawClient own, long endNanos) {
        return own.serving().<Void>mapEmpty().recover(cause -> {
            if (System.nanoTime() - endNanos < 0) {
                return vertx.timer(POLL_MILLIS).compose(due -> poll(own, endNanos));
            }
            LOG.warn("Node {} is not serving yet, so stop no other instance now. {}", node.id(), cause.getMessage());
            return Future.succeededFuture();
        });
    }

    /** Blocks until the node has written its snapshot. */
    void stop() {
        try {
            node.stop().await();
        } finally {
            vertx.close().await();
        }
    }
}
