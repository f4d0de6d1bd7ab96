package io.kvorum.cli.server;

import io.kvorum.cli.warmup.ClassArchiver;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.RawClient;
import io.kvorum.config.Address;
import io.kvorum.config.BuildVersion;
import io.kvorum.config.ConfigError;
import io.kvorum.config.ConfigException;
import io.kvorum.config.HttpConfig;
import io.kvorum.config.KvorumConfig;
import io.kvorum.config.LoadedConfig;
import io.kvorum.config.SocketTransport;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.node.EventLoops;
import io.kvorum.node.Node;
import io.kvorum.node.StartingAccess;
import io.kvorum.node.settings.ConfigFile;
import io.kvorum.node.settings.NodeTimers;
import io.kvorum.runtime.HeapGuard;
import io.kvorum.runtime.JvmWarnings;
import io.kvorum.runtime.MachineMemory;
import io.kvorum.runtime.NamedFile;
import io.kvorum.runtime.PlainJson;
import io.kvorum.runtime.VertxContexts;
import io.kvorum.runtime.VertxNetty;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.core.transport.Transport;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.security.Security;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node as a standalone process, and handles its configuration, logging, signals and exit status. */
public final class NodeLauncher implements ServerLauncher {
    private static final Logger LOG = LoggerFactory.getLogger(NodeLauncher.class);

    private final PrintWriter out;
    private final PrintWriter err;

    public NodeLauncher(PrintWriter out, PrintWriter err) {
        this.out = out;
        this.err = err;
    }

    /**
     * Blocks until the node has stopped.
     *
     * @return 0 after a graceful stop, 2 for an invalid configuration, and 3 if memory ran out. 5 means that another start may succeed, and
     *     1 means any other failure
     */
    @Override
    public int run(ServerArgs args) {
        LoadedConfig loaded;
        try {
            loaded = load(args);
            requirePort(loaded.config());
        } catch (ConfigException e) {
            e.errors().forEach(error -> err.println("kvorum: " + error));
            err.println("kvorum: the configuration has " + e.errors().size()
                    + (e.errors().size() == 1 ? " error" : " errors") + "; the node was not started");
            err.flush();
            return Exit.USAGE;
        }
        KvorumConfig config = loaded.config();
        // The node checks again once it has read the accounts, but --check-config starts no node.
        Optional<String> refusal = StartingAccess.openRefusal(config, config.namesAccounts());
        if (refusal.isPresent()) {
            err.println("kvorum: " + refusal.get());
            err.flush();
            return Exit.USAGE;
        }
        List<String> jvmWarnings = JvmWarnings.ofThisJvm(args.env());
        if (args.checkConfig()) {
            loaded.overridden().forEach(value -> err.println("kvorum: note: " + value));
            Stream.of(loaded.warnings(), jvmWarnings, accountWarnings(config))
                    .flatMap(List::stream)
                    .forEach(warning -> err.println("kvorum: warning: " + warning));
            err.flush();
            out.println("The configuration is valid.");
            out.flush();
            return Exit.OK;
        }
        Logging.configure(config.log());
        if (config.isGuarded()) {
            Logging.keepAuditTrail();
        }
        logStart(loaded);
        jvmWarnings.forEach(LOG::warn);
        int status = runNode(loaded, args);
        Logging.flush();
        return status;
    }

    /** Not an error, because a configuration is often checked on another machine than the node's. */
    private static List<String> accountWarnings(KvorumConfig config) {
        String file = config.access().accountsFile();
        return file != null
                        && Files.notExists(
                                NamedFile.open("access.accountsFile", file).path())
                ? List.of("access.accountsFile (" + file + ") does not exist. The node will not start without it")
                : List.of();
    }

    static void logStart(LoadedConfig loaded) {
        LOG.info("Starting Kvorum {} on Java {}", BuildVersion.read(), Runtime.version());
        JsonObject changed = loaded.changedSettings();
        LOG.info("Non-default settings: {}", changed.isEmpty() ? "none" : PlainJson.encode(changed));
        if (LOG.isDebugEnabled()) {
            LOG.debug(
                    "Effective configuration: {}",
                    PlainJson.encode(loaded.config().toJson()));
        }
        // These are not warnings, because configuration layers are meant to override each other.
        loaded.overridden().forEach(value -> LOG.info("{}", value));
        loaded.fileWarnings().forEach(LOG::warn);
    }

    private static LoadedConfig load(ServerArgs args) {
        return LoadedConfig.of(args.conf(), args.env(), args.flags());
    }

    /** Reloads the changed file. A newly edited value that is overridden gets a warning, because the user expects it to apply. */
    static KvorumConfig reload(ServerArgs args, LoadedConfig atStart) {
        LoadedConfig now = load(args);
        now.overridden().stream()
                .filter(value -> atStart.overridden().stream().noneMatch(value::hasValueOf))
                .forEach(value -> LOG.warn("{}", value));
        List<String> known = atStart.warnings();
        now.warnings().stream().filter(warning -> !known.contains(warning)).forEach(LOG::warn);
        return now.config();
    }

    /** A standalone node is unreachable without HTTP. Only an embedding application can use the event bus instead. */
    private static void requirePort(KvorumConfig config) {
        if (!config.http().listens()) {
            throw new ConfigException(List.of(new ConfigError(
                    "http.port",
                    "invalid configuration",
                    Integer.toString(HttpConfig.NO_PORT),
                    "between 0 and 65535; only an embedded node can use -1 to disable HTTP")));
        }
    }

    /** Disables the JDK's DNS cache, because a restarted container may have a new address. The node has its own short-lived cache. */
    private static void rememberNoNames() {
        Security.setProperty("networkaddress.cache.ttl", "0");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
    }

    /** Creates the Vert.x of a node that has a process of its own. */
    public static Vertx newVertx(SocketTransport wanted, int eventLoops) {
        return Transports.start(wanted, transport -> newVertx(transport, eventLoops));
    }

    private static Vertx newVertx(Transport transport, int eventLoops) {
        Vertx vertx = Vertx.builder()
                .withTransport(transport)
                .with(new VertxOptions()
                        // There is only one class loader, so setting it for each event is wasted work.
                        .setDisableTCCL(true)
                        .setEventLoopPoolSize(eventLoops)
                        .setFileSystemOptions(new FileSystemOptions()
                                .setFileCachingEnabled(false)
                                .setClassPathResolvingEnabled(false)))
                .build();
        LOG.info("Using the {} socket transport", transport.name());
        if (eventLoops > 1) {
            LOG.info("Using {} event loops (node.eventLoops)", eventLoops);
        }
        return vertx;
    }

    private static int runNode(LoadedConfig loaded, ServerArgs args) {
        KvorumConfig config = loaded.config();
        long heapBytes;
        try {
            heapBytes = MachineMemory.heapBytes();
        } catch (IllegalArgumentException e) {
            LOG.error("Node {} did not start: {}", config.node().id(), e.getMessage());
            return Exit.USAGE;
        }
        rememberNoNames();
        NodeRun run = NodeRun.begin();
        int eventLoops = Objects.requireNonNullElse(
                config.node().eventLoops(),
                EventLoops.suitedTo(Runtime.getRuntime().availableProcessors(), heapBytes));
        return serve(loaded, args, eventLoops, run);
    }

    private static int serve(LoadedConfig loaded, ServerArgs args, int eventLoops, NodeRun run) {
        KvorumConfig config = loaded.config();
        Vertx vertx;
        try {
            vertx = newVertx(config.http().transport(), eventLoops);
        } catch (IllegalStateException e) {
            LOG.error("Node {} did not start: {}", config.node().id(), e.getMessage());
            return Exit.ERROR;
        }
        HeapGuard.start(vertx);
        logListenerExceptions(vertx);
        ConfigFile file = args.conf()
                .map(path -> new ConfigFile(path, () -> reload(args, loaded)))
                .orElse(null);
        Node.start(vertx, config, args.salvage(), eventLoops, NodeTimers.DEFAULT, file)
                .onSuccess(node -> {
                    run.started(node);
                    ClassArchiver.updateInBackground(vertx);
                    LOG.info(
                            "Node {} is ready at {}://{}, members: {}",
                            config.node().id(),
                            config.tls().isOn() ? "https" : "http",
                            config.http().advertisedAddress(node.port()),
                            node.memberIds());
                    if (args.stopWhenReady()) {
                        askOnce(vertx, config.http().host(), node.port())
                                .onSuccess(answered -> run.stop(Exit.OK))
                                .onFailure(failure -> {
                                    LOG.error(
                                            "The node started but failed its readiness check. {}",
                                            failure.getMessage());
                                    run.stop(Exit.ERROR);
                                });
                    }
                })
                .onFailure(failure -> {
                    LOG.error("Node {} did not start: {}", config.node().id(), failure.getMessage());
                    LOG.debug("Stack trace of the startup failure", failure);
                    run.failed(failure);
                });
        int status = run.await();
        vertx.close();
        return status;
    }

    /** Only here, because the threads of an embedded node belong to its application. */
    static void logListenerExceptions(Vertx vertx) {
        for (Executor loop : VertxNetty.eventLoops(vertx)) {
            loop.execute(() -> VertxContexts.onListenerException(bug -> LOG.error("Unhandled exception", bug)));
        }
    }

    /** Checks readiness over HTTP, as a client would. */
    private static Future<?> askOnce(Vertx vertx, String host, int port) {
        Address address = new Address(Address.isWildcard(host) ? Address.LOOPBACK : host, port);
        RawClient client = RawClient.http(vertx, KvClientOptions.of(address.toString()));
        return client.ready().eventually(client::close);
    }
}
