package io.kvorum.cli.server;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.pattern.Abbreviator;
import ch.qos.logback.classic.pattern.TargetLengthBasedClassNameAbbreviator;
import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.util.CachingDateFormatter;
import io.kvorum.text.LineEnds;

/**
 * Formats log lines as text. A busy node logs dozens of lines per millisecond that differ only in their message, so they share one
 * formatted prefix. A pattern layout would load all of Logback's converters at each start. Used on the log's thread.
 */
final class TextLines extends LayoutBase<ILoggingEvent> {
    private static final int LEVEL_WIDTH = 5;
    private static final int LOGGER_WIDTH = 20;

    private final CachingDateFormatter times = new CachingDateFormatter("yyyy-MM-dd'T'HH:mm:ss.SSSXXX");
    private final Abbreviator loggers = new TargetLengthBasedClassNameAbbreviator(LOGGER_WIDTH);
    private final ThrowableProxyConverter failures = new ThrowableProxyConverter();
    private ILoggingEvent last;
    private String head;

    TextLines(LoggerContext context) {
        failures.setContext(context);
        failures.start();
    }

    @Override
    public String doLayout(ILoggingEvent event) {
        if (last == null
                || last.getTimeStamp() != event.getTimeStamp()
                || !last.getLevel().equals(event.getLevel())
                || !last.getLoggerName().equals(event.getLoggerName())) {
            last = event;
            String level = event.getLevel().toString();
            head = times.format(event.getTimeStamp()) + " " + level + " ".repeat(LEVEL_WIDTH - level.length()) + " "
                    + loggers.abbreviate(event.getLoggerName()) + " - ";
        }
        return head + event.getFormattedMessage() + "\n" + LineEnds.normalize(failures.convert(event));
    }
}
