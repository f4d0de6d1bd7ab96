package io.kvorum.embed;

import io.kvorum.client.KvClient;
import io.kvorum.config.DeploymentConfig;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A verticle that runs one node, with the settings in its {@link #config()}: those under {@code "kvorum"} if there are any,
 * and otherwise all of it. It also takes the dotted keys and {@code KVORUM_} variables that vertx-config delivers. An
 * empty configuration fails the deployment; <code>{"kvorum": {}}</code> asks for the defaults.
 *
 * <pre>{@code
 * KvorumVerticle kvorum = new KvorumVerticle();
 * vertx.deployVerticle(kvorum, new DeploymentOptions().setConfig(config()))
 *     .compose(deployed -> kvorum.client().put("hello", "world"));
 * }</pre>
 *
 * <p>Like any verticle it stops before its parent, so a parent that is undeployed cannot use the node in its own
 * {@code stop}. When Vert.x closes, the node runs until all verticles have stopped, as with {@link EmbeddedKvorum}.
 *
 * <p>If it was deployed by name, {@link EmbeddedKvorum#find} returns its node.
 *
 * <h2>With vertx-config</h2>
 *
 * <table>
 * <caption>With vertx-config</caption>
 * <tr><th>In {@code config()}</th><th>Meaning</th></tr>
 * <tr><td>{@code "kvorum": {…}}, or keys like {@code kvorum.http.port}</td>
 *     <td>the node's settings; all else except {@code KVORUM_*} is then the application's</td></tr>
 * <tr><td>{@code "http": {"port": 8090}} or {@code "http.port": 8090}</td>
 *     <td>a setting, if there is no {@code kvorum} section</td></tr>
 * <tr><td>{@code KVORUM_HTTP_PORT}, or the system property {@code kvorum.http.port}</td>
 *     <td>a setting, with or without that section</td></tr>
 * <tr><td>other environment variables and system properties</td><td>ignored</td></tr>
 * <tr><td>any other key, such as {@code "TLS": {…}}</td><td>an error, so that typos are noticed</td></tr>
 * </table>
 *
 * <p>Of two keys for one setting the later wins, so list your stores in rising priority. Variables count only if they
 * are in {@code config()}. YAML and vertx-config turn {@code 007} into the number 7, so quote such an id, or set the
 * store's {@code raw-data}.
 *
 * <p>System properties alone make no {@code kvorum} section, and vertx-config merges them with a file's keys of the
 * same form. So if they override every {@code kvorum.} key of a properties file, its other keys count as the node's. If
 * a {@code hierarchical} store of system properties covers the whole {@code kvorum} object, any key outside it is an
 * error. In both cases, keep one setting under {@code kvorum} that is not a system property.
 */
public final class KvorumVerticle extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(KvorumVerticle.class);

    /** Null for the default registry. */
    private final MeterRegistry meters;

    private volatile EmbeddedKvorum node;

    /** The node's meters also appear in the default registry of vertx-micrometer-metrics, if Vert.x uses it. */
    public KvorumVerticle() {
        this.meters = null;
    }

    /** The node's meters also appear in this registry. */
    public KvorumVerticle(MeterRegistry meters) {
        this.meters = Objects.requireNonNull(meters, "meters");
    }

    @Override
    public Future<?> start() {
        if (context.getInstanceCount() > 1) {
            throw new IllegalArgumentException("KvorumVerticle must be deployed with one instance, got "
                    + context.getInstanceCount() + ". To use more threads, set node.eventLoops. For more nodes,"
                    + " deploy it once for each node.id");
        }
        if (config().isEmpty()) {
            // With the defaults, an intended cluster member would acknowledge writes alone, and without TLS.
            throw new IllegalArgumentException("KvorumVerticle has an empty configuration. The Vert.x launcher ignores"
                    + " a -conf file that is missing or has a syntax error, such as a trailing comma. Correct the file,"
                    + " or pass the settings with DeploymentOptions.setConfig. To ask for the defaults, use"
                    + " {\"kvorum\": {}}");
        }
        KvorumConfig config = DeploymentConfig.read(config());
        return (meters == null ? EmbeddedKvorum.start(vertx, config) : EmbeddedKvorum.start(vertx, config, meters))
                .onSuccess(this::run);
    }

    private void run(EmbeddedKvorum started) {
        node = started;
        LOG.info("Node {} is ready", started.id());
        started.failure().onFailure(cause -> {
            LOG.error("Node {} has failed and is stopping: {}", started.id(), cause.getMessage());
            started.stop();
        });
    }

    /**
     * The node's client; see {@link EmbeddedKvorum#client}.
     *
     * @throws IllegalStateException if the deployment has not succeeded yet
     */
    public KvClient client() {
        if (node == null) {
            throw new IllegalStateException("The node has not started. Wait until the KvorumVerticle is deployed");
        }
        return node.client();
    }

    /** Like {@link EmbeddedKvorum#ready}, and also fails until the deployment has succeeded. */
    public Future<Void> ready() {
        return node == null
                ? Future.failedFuture(new KvorumException(FailureCode.NOT_READY, "The node is starting"))
                : node.ready();
    }

    @Override
    public Future<?> stop() {
        // The parent and the siblings may still need the node, which stops with Vert.x anyway.
        return node.isVertxClosing() ? Future.succeededFuture() : node.stop();
    }
}
