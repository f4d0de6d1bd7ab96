package io.kvorum.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import io.kvorum.json.JsonBytes;
import io.kvorum.port.Clock;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the audit trail to the logger {@value #LOGGER}. Each line is one JSON object in ASCII, so user input cannot forge a line or a
 * field. Refusals are rate-limited, because anyone can cause them. Callable from any thread.
 */
public final class Audit {
    public static final String LOGGER = "kvorum.audit";

    static final int MAX_REFUSALS = 100;
    /** A lower limit for each source, so that one cannot crowd out the others. */
    static final int MAX_OF_A_SOURCE = 10;

    private static final Logger LOG = LoggerFactory.getLogger(LOGGER);
    private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int LONGEST_TEXT = 4_000;

    private final Clock clock;
    private final Map<String, Integer> bySource = new HashMap<>();
    private long periodNanos;
    private int written;
    private long leftOut;

    public Audit(Clock clock) {
        this.clock = clock;
        this.periodNanos = clock.nanoTime();
    }

    /**
     * Logs an event.
     *
     * @param facts alternating names and values; null values are omitted
     */
    public static void event(String event, Object... facts) {
        write(event, null, facts);
    }

    /**
     * Logs a refusal, unless this minute's limit has been reached.
     *
     * @param source the caller's IP address
     * @param facts as for {@link #event}
     */
    public synchronized void refused(String source, Object... facts) {
        closePeriod();
        if (written < MAX_REFUSALS && bySource.merge(source, 1, Integer::sum) <= MAX_OF_A_SOURCE) {
            written++;
            write("refused", source, facts);
        } else {
            leftOut++;
        }
    }

    /** Once a minute has passed, logs how many of its refusals were omitted. Call this periodically. */
    public synchronized void closePeriod() {
        if (clock.nanoTime() - periodNanos < PERIOD_NANOS) {
            return;
        }
        if (leftOut > 0) {
            event("refusals_left_out", "count", leftOut);
        }
        periodNanos = clock.nanoTime();
        bySource.clear();
        written = 0;
        leftOut = 0;
    }

    private static void write(String event, String source, Object[] facts) {
        if (!LOG.isInfoEnabled()) {
            return;
        }
        byte[] line = JsonBytes.object(json -> {
            json.setHighestNonEscapedChar('~');
            write(json, "event", event);
            write(json, "from", source);
            for (int i = 0; i < facts.length; i += 2) {
                write(json, (String) facts[i], facts[i + 1]);
            }
        });
        LOG.info("{}", new String(line, UTF_8));
    }

    private static void write(JsonGenerator json, String name, Object value) throws IOException {
        if (value instanceof Number number) {
            json.writeNumberField(name, number.longValue());
        } else if (value != null) {
            String text = value.toString();
            json.writeStringField(name, text.length() > LONGEST_TEXT ? text.substring(0, LONGEST_TEXT) + "..." : text);
        }
    }
}
