package io.kvorum.http.server;

import io.kvorum.port.Clock;
import io.netty.handler.codec.DateFormatter;
import io.vertx.core.http.HttpHeaders;
import java.time.Instant;
import java.util.Date;
import java.util.concurrent.TimeUnit;

/** The {@code Date} header of responses (RFC 9110, section 6.6.1), formatted once a second. Used on one event loop. */
public final class AnswerDate {
    private final Clock clock;
    private long second = Long.MIN_VALUE;
    private CharSequence text;

    public AnswerDate(Clock clock) {
        this.clock = clock;
    }

    public CharSequence now() {
        long current = TimeUnit.MILLISECONDS.toSeconds(clock.wallMillis());
        if (current != second) {
            second = current;
            text = HttpHeaders.createOptimized(DateFormatter.format(Date.from(Instant.ofEpochSecond(current))));
        }
        return text;
    }
}
