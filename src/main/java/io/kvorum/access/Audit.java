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
 * The audit trail: lines of the logger {@value #LOGGER}, each one JSON object in ASCII, so that nobody's text can end a line or pass
 * for another member. Refusals are limited in number, for anybody can cause them. Callable from any thread.
 */
public final class Audit {
    public static final String LOGGER = "kvorum.audit";

    static final int MAX_REFUSALS = 100;
    /** Fewer, so that one source cannot hide the others. */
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
     * Writes what has happened.
     *
     * @param facts names and values in turns; a null value is left out
     */
    public static void event(String event, Object... facts) {
        write(event, null, facts);
    }

    /**
     * Writes that somebody was refused, unless there were too many such lines in this minute.
     *
     * @param source the IP address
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

    /** Once a minute is over, tells how many of its refusals were left out. To be called now and then. */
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
