package io.kvorum.cli.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import io.kvorum.access.Audit;
import io.kvorum.cli.terminal.Terminal;
import io.kvorum.config.LogConfig;
import io.kvorum.config.LogFormat;
import io.kvorum.runtime.OperatingSystem;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.io.BufferedOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Sends the log to standard output in the configured format, through a queue so that no event loop blocks on it. */
public final class Logging {
    private static final int BUFFER = 64 * 1024;

    private Logging() {}

    public static void configure(LogConfig config) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        LogQueue queue = new LogQueue(
                encoder(context, config.format()), new BufferedOutputStream(Terminal.guarded(System.out), BUFFER));
        queue.setContext(context);
        queue.start();
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.addAppender(queue);
        root.setLevel(Level.WARN);
        Level level = Level.toLevel(config.level().name());
        context.getLogger("io.kvorum").setLevel(level);
        context.getLogger("kvorum").setLevel(level);
    }

    /** Enables the audit trail regardless of the log level. */
    static void keepAuditTrail() {
        ((LoggerContext) LoggerFactory.getILoggerFactory())
                .getLogger(Audit.LOGGER)
                .setLevel(Level.INFO);
    }

    /** Drops the lines of all other classes until the result is run. A filter, unlike a level, lets the code that logs warm up. */
    public static Runnable muteAllBut(Class<?>... heard) {
        List<String> names = Stream.of(heard).map(Class::getName).toList();
        AtomicBoolean isMuted = new AtomicBoolean(true);
        drop(event -> isMuted.get() && !names.contains(event.getLoggerName()));
        return () -> isMuted.set(false);
    }

    /** Drops all lines from the event loops and workers of this Vert.x. */
    static void mute(Vertx vertx) {
        drop(event -> Context.isOnVertxThread()
                && Vertx.currentContext() != null
                && vertx.equals(Vertx.currentContext().owner()));
    }

    private static void drop(Predicate<ILoggingEvent> unwanted) {
        Appender<ILoggingEvent> queue = ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME))
                .iteratorForAppenders()
                .next();
        queue.addFilter(new Filter<>() {
            @Override
            public FilterReply decide(ILoggingEvent event) {
                return unwanted.test(event) ? FilterReply.DENY : FilterReply.NEUTRAL;
            }
        });
    }

    /** Writes out what is queued; nothing can be logged after it. */
    static void flush() {
        ((LoggerContext) LoggerFactory.getILoggerFactory()).stop();
    }

    public static Encoder<ILoggingEvent> encoder(LoggerContext context, LogFormat format) {
        if (format == LogFormat.JSON) {
            JsonEncoder json = new JsonEncoder();
            json.setContext(context);
            // Log only the formatted message, because its pattern and arguments would repeat it.
            json.setWithFormattedMessage(true);
            json.setWithMessage(false);
            json.setWithArguments(false);
            json.setWithContext(false);
            json.setWithMDC(false);
            json.setWithSequenceNumber(false);
            json.start();
            return json;
        }
        LayoutWrappingEncoder<ILoggingEvent> text = new LayoutWrappingEncoder<>();
        text.setContext(context);
        text.setLayout(new TextLines(context));
        if (OperatingSystem.isWindows()) {
            // Java 17 would use the system's code page, which is not even that of the console.
            text.setCharset(StandardCharsets.UTF_8);
        }
        text.start();
        return text;
    }
}
