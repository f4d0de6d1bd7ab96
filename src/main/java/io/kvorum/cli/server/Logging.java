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
import java.io.BufferedOutputStream;
import java.nio.charset.StandardCharsets;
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

    /** Drops all lines. With a filter, unlike a level, the code that logs still runs, and so is trained. */
    public static void mute() {
        Appender<ILoggingEvent> queue = ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME))
                .iteratorForAppenders()
                .next();
        queue.addFilter(new Filter<>() {
            @Override
            public FilterReply decide(ILoggingEvent event) {
                return FilterReply.DENY;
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
