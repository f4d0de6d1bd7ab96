package io.kvorum.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import io.kvorum.cli.server.Logging;
import io.kvorum.config.ConfigLoader;
import io.kvorum.config.KvorumConfig;
import io.kvorum.config.LogFormat;
import io.kvorum.node.Node;
import io.kvorum.node.settings.NodeTimers;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import org.slf4j.LoggerFactory;

/**
 * The nodes of one zone in one process, which costs far less than a JVM for each, and lets one signal end them all. Each line of the
 * standard input is the configuration of a node to start. The process ends with its input, or when a node fails.
 */
final class ZoneMain {
    /** Half as many pings as usual: those of all nodes meet on one machine, and would take most of a slow one. */
    private static final NodeTimers TIMERS = new NodeTimers(
            2 * NodeTimers.DEFAULT.tickMillis(),
            NodeTimers.DEFAULT.farewellMillis(),
            NodeTimers.DEFAULT.peerStartupWaitMillis(),
            NodeTimers.DEFAULT.warmUpMillis(),
            NodeTimers.DEFAULT.applicationStopMillis());

    private ZoneMain() {}

    public static void main(String[] arguments) throws IOException {
        logLikeAServer();
        try (BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            input.lines().forEach(line -> start(ConfigLoader.fromJson(new JsonObject(line))));
        } catch (RuntimeException e) {
            fail(e);
        }
        System.exit(0);
    }

    private static void start(KvorumConfig config) {
        int loops = config.node().eventLoops();
        Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(loops));
        Node.start(vertx, config, false, loops, TIMERS, null)
                .compose(Node::failure)
                .onFailure(ZoneMain::fail);
    }

    private static void fail(Throwable failure) {
        LoggerFactory.getLogger(ZoneMain.class).error("A node of this zone failed", failure);
        Runtime.getRuntime().halt(1);
    }

    private static void logLikeAServer() {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setContext(context);
        console.setEncoder(Logging.encoder(context, LogFormat.TEXT));
        console.start();
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.addAppender(console);
        root.setLevel(Level.WARN);
        context.getLogger("io.kvorum").setLevel(Level.INFO);
        context.getLogger("kvorum").setLevel(Level.INFO);
    }
}
