package io.kvorum.embedded;

import io.kvorum.config.Address;
import io.kvorum.config.ConfigError;
import io.kvorum.config.ConfigException;
import io.kvorum.config.ConfigLoader;
import io.kvorum.config.KvorumConfig;
import io.kvorum.node.Node;
import io.kvorum.runtime.VertxShutdown;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.transport.Transport;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Kvorum node that runs in this process, and serves HTTP like any other node.
 *
 * <pre>{@code
 * try (KvorumNode node = KvorumNode.start()) {
 *     String url = node.url();
 * }
 * }</pre>
 *
 * <p>Thread-safe. Several nodes may run in one process. Each has its own threads, which keep the process alive until
 * the node is closed. A node logs through SLF4J, and ignores {@code KVORUM_} environment variables.
 */
public final class KvorumNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KvorumNode.class);
    private static final long STOP_MINUTES = 10;

    private final Vertx vertx;
    private final Node node;
    private final Path dataDir;
    private final boolean temporary;
    private final int port;
    private final String url;
    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private boolean closed;

    private KvorumNode(Vertx vertx, Node node, KvorumConfig config, boolean temporary) {
        this.vertx = vertx;
        this.node = node;
        this.dataDir = Path.of(config.node().dataDir());
        this.temporary = temporary;
        this.port = node.port();
        this.url = url(config, port);
        // Not on the event loop: an application may well call close() in its handler, and that waits for the loop.
        node.failure()
                .onFailure(cause -> failure.defaultExecutor().execute(() -> failure.completeExceptionally(cause)));
    }

    /**
     * Starts a single node on a free port of 127.0.0.1, with its data in a temporary directory that {@link #close}
     * deletes.
     *
     * @return the node, once it is serving requests
     * @throws IllegalStateException if the node cannot start; the message says why
     */
    public static KvorumNode start() {
        return builder().start();
    }

    /** Returns a builder, for a node with a custom port, directory or settings. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns the node's URL for clients, for example {@code http://127.0.0.1:41873}. */
    public String url() {
        return url;
    }

    /** Returns the port on which the node listens. */
    public int port() {
        return port;
    }

    /**
     * Returns the configured or temporary data directory. The node's files are in a subdirectory named after its id.
     */
    public Path dataDir() {
        return dataDir;
    }

    /**
     * Returns a stage that fails when the node cannot continue, usually because of a disk error, and never completes
     * otherwise. The node then refuses all requests for keys, and should be closed.
     */
    public CompletionStage<Void> failure() {
        return failure.minimalCompletionStage();
    }

    /**
     * Finishes the requests in flight, writes a snapshot, and releases the port, directory and threads. This waits for
     * up to ten minutes, even if the calling thread is interrupted. Closing again has no effect.
     *
     * @throws IllegalStateException if the node could not shut down cleanly; its resources are still released
     */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            await(node.stop().timeout(STOP_MINUTES, TimeUnit.MINUTES), "The node at " + url + " did not stop cleanly");
        } finally {
            release(vertx, dataDir, temporary);
        }
    }

    private static KvorumNode launch(KvorumConfig config, boolean temporary) {
        String id = config.node().id();
        Vertx vertx = newVertx(Objects.requireNonNullElse(config.node().eventLoops(), 1));
        try {
            Node node = await(Node.start(vertx, config, false), "Node " + id + " did not start");
            KvorumNode started = new KvorumNode(vertx, node, config, temporary);
            LOG.info("Node {} is ready at {}", id, started.url);
            return started;
        } catch (RuntimeException e) {
            release(vertx, Path.of(config.node().dataDir()), temporary);
            throw e;
        }
    }

    private static Vertx newVertx(int eventLoops) {
        return Vertx.builder()
                .withTransport(Transport.NIO)
                .with(new VertxOptions()
                        .setEventLoopPoolSize(eventLoops)
                        // With these Vert.x would make a cache directory, and add a shutdown hook to delete it.
                        .setFileSystemOptions(new FileSystemOptions()
                                .setFileCachingEnabled(false)
                                .setClassPathResolvingEnabled(false)))
                .build();
    }

    private static void release(Vertx vertx, Path dataDir, boolean temporary) {
        VertxShutdown.close(vertx);
        if (temporary) {
            TemporaryDirectory.delete(dataDir);
        }
    }

    private static String url(KvorumConfig config, int port) {
        String host = config.http().host();
        String address = config.http().advertised() != null
                ? config.http().advertised()
                : new Address(Address.isWildcard(host) ? Address.LOOPBACK : host, port).toString();
        return (config.tls().isOn() ? "https://" : "http://") + address;
    }

    private static <T> T await(Future<T> future, String whatFailed) {
        try {
            return future.toCompletionStage().toCompletableFuture().join();
        } catch (CompletionException e) {
            throw new IllegalStateException(whatFailed + ": " + e.getCause().getMessage(), e.getCause());
        }
    }

    /** Builds a node. A builder is not thread-safe, but can start several nodes in turn. */
    public static final class Builder {
        private static final String PORT = "http.port";
        private static final String DATA_DIR = "node.dataDir";

        /** A line for each request would drown the log of the application. */
        private final Map<String, String> settings = new HashMap<>(Map.of(PORT, "0", "log.requests", "errors"));

        private Builder() {}

        /** Sets the node's id in its cluster; {@code node1} by default. */
        public Builder id(String id) {
            return set("node.id", id);
        }

        /** Sets the port to listen on; by default a free one. */
        public Builder port(int port) {
            return set(PORT, Integer.toString(port));
        }

        /** Sets the data directory, which is created if necessary and kept after {@link KvorumNode#close}. */
        public Builder dataDir(Path dataDir) {
            return set(DATA_DIR, Objects.requireNonNull(dataDir, "dataDir").toString());
        }

        /**
         * Sets any node setting, like {@code kvorum server --set}.
         *
         * @param name the setting, for example {@code limits.valueBytes}
         * @param value its value, as text
         */
        public Builder set(String name, String value) {
            settings.put(Objects.requireNonNull(name, "name"), Objects.requireNonNull(value, name));
            return this;
        }

        /**
         * Starts the node.
         *
         * @return the node, once it is serving requests
         * @throws IllegalArgumentException if any settings are invalid; the message names each of them
         * @throws IllegalStateException if the node cannot start, for example because its port or directory is in use
         */
        public KvorumNode start() {
            KvorumConfig config = load(settings);
            if (settings.containsKey(DATA_DIR)) {
                return launch(config, false);
            }
            Map<String, String> withDirectory = new HashMap<>(settings);
            withDirectory.put(DATA_DIR, TemporaryDirectory.create().toString());
            return launch(load(withDirectory), true);
        }

        private static KvorumConfig load(Map<String, String> settings) {
            KvorumConfig config;
            try {
                config = ConfigLoader.load(Optional.empty(), Map.of(), settings);
            } catch (ConfigException e) {
                // Without it as the cause: its message names flags of the command line.
                throw new IllegalArgumentException(
                        e.errors().stream().map(ConfigError::problem).collect(Collectors.joining("\n")));
            }
            if (!config.http().listens()) {
                throw new IllegalArgumentException(
                        PORT + " must be between 0 and 65535, got -1. An embedded node cannot run with HTTP disabled,"
                                + " because clients would have no way to reach it");
            }
            return config;
        }
    }
}
