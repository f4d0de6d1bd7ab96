package io.kvorum.cli.server;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.LayoutBase;

/**
 * Log lines for people. A busy node writes dozens in a millisecond that differ only in their message, so what stands before the message
 * is made once for all of them. Used on the log's thread.
 */
final class TextLines extends LayoutBase<ILoggingEvent> {
    private static final String HEAD = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{20} - ";

    private final PatternLayout heads;
    private final PatternLayout failures;
    private ILoggingEvent last;
    private String head;

    TextLines(LoggerContext context) {
        heads = layout(context, HEAD + "%nopex");
        failures = layout(context, HEAD + "%msg%n");
    }

    private static PatternLayout layout(LoggerContext context, String pattern) {
        PatternLayout layout = new PatternLayout();
        layout.setContext(context);
        layout.setPattern(pattern);
        layout.start();
        return layout;
    }

    @Override
    public String doLayout(ILoggingEvent event) {
        if (event.getThrowableProxy() != null) {
            return failures.doLayout(event);
        }
        if (last == null
                || last.getTimeStamp() != event.getTimeStamp()
                || !last.getLevel().equals(event.getLevel())
                || !last.getLoggerName().equals(event.getLoggerName())) {
            last = event;
            head = heads.doLayout(event);
        }
        return head + event.getFormattedMessage() + System.lineSeparator();
    }
}
