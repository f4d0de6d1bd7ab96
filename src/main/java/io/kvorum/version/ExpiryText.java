package io.kvorum.version;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** The text forms of an {@link Expiry} in requests and responses: a TTL, or an absolute time. */
public final class ExpiryText {
    /** The TTL of a value that never expires. */
    static final String NONE = "none";

    private static final String KEEP = "keep";

    private static final long LONGEST_MILLIS = TimeUnit.DAYS.toMillis(36_500);
    /** The end of the year 9999. Later years would need more than four digits. */
    private static final long LAST_MILLIS = 253_402_300_799_999L;

    private static final String TIMES = DurationText.EXAMPLES + ", a number of seconds, ";

    private static final DateTimeFormatter MOMENT =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    /**
     * The last TTL parsed and the last time formatted are cached, because the writes of a batch usually share a TTL and
     * expire in the same millisecond. A race between threads only repeats the work.
     */
    private static volatile Spelt lastTtl = new Spelt("1s", 1_000);

    private static volatile Spelt lastMoment = new Spelt(MOMENT.format(Instant.EPOCH), 0);

    private record Spelt(String text, long millis) {}

    private ExpiryText() {}

    /**
     * Parses a TTL.
     *
     * @param name the field or parameter that holds the text, for error messages
     * @throws KvorumException INVALID_REQUEST if the text is not a TTL, or is out of range
     */
    public static Expiry ttl(String name, String text) {
        return ttl(name, text, TIMES + "or \"" + NONE + "\"");
    }

    private static Expiry ttl(String name, String text, String expected) {
        Spelt last = lastTtl;
        if (last.text().equals(text)) {
            return Expiry.after(last.millis());
        }
        if (text.strip().equalsIgnoreCase(NONE)) {
            return Expiry.NEVER;
        }
        long millis = DurationText.millis(text, TimeUnit.SECONDS)
                .orElseThrow(() -> invalid("\"" + name + "\" must be " + expected + ", got \"" + text + "\""));
        if (millis == 0) {
            throw invalid("\"" + name + "\" must be greater than 0, got \"" + text
                    + "\". To remove the value now, delete the key. To remove the TTL, use \"" + NONE + "\"");
        }
        if (millis > LONGEST_MILLIS) {
            throw invalid("\"" + name + "\" must be at most " + TimeUnit.MILLISECONDS.toDays(LONGEST_MILLIS)
                    + "d, got \"" + text + "\"; omit it for a value that never expires");
        }
        lastTtl = new Spelt(text, millis);
        return Expiry.after(millis);
    }

    /** Like {@link #ttl(String, String)}, but also accepts {@code keep} for {@link Expiry#KEEP}. */
    public static Expiry ttlOrKeep(String name, String text) {
        return text.strip().equalsIgnoreCase(KEEP)
                ? Expiry.KEEP
                : ttl(name, text, TIMES + "\"" + NONE + "\" or \"" + KEEP + "\"");
    }

    /** Formats a TTL in a form that {@link #ttlOrKeep} parses. */
    public static String ttl(Expiry expiry) {
        if (expiry.equals(Expiry.KEEP)) {
            return KEEP;
        }
        return expiry.equals(Expiry.NEVER) ? NONE : expiry.millis() + "ms";
    }

    /**
     * Parses an absolute expiry time.
     *
     * @param name the field or parameter that holds the text, for error messages
     * @throws KvorumException INVALID_REQUEST if the text is not a timestamp, or is out of range
     */
    public static Expiry moment(String name, String text) {
        long millis;
        try {
            millis = Instant.parse(text.strip()).toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            throw notAMoment(name, text);
        }
        if (millis < 0 || millis > LAST_MILLIS) {
            throw notAMoment(name, text);
        }
        return Expiry.at(millis);
    }

    private static KvorumException notAMoment(String name, String text) {
        return invalid("\"" + name + "\" must be a timestamp like 2030-12-24T20:15:30.123Z, with a year between 1970"
                + " and 9999, got \"" + text + "\"; for a duration, use \"ttl\"");
    }

    /** Formats a time, given in milliseconds since 1970, as responses show it. */
    public static String moment(long millis) {
        Spelt last = lastMoment;
        if (last.millis() != millis) {
            last = new Spelt(MOMENT.format(Instant.ofEpochMilli(millis)), millis);
            lastMoment = last;
        }
        return last.text();
    }

    private static KvorumException invalid(String detail) {
        return new KvorumException(FailureCode.INVALID_REQUEST, detail);
    }
}
