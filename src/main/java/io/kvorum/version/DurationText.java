package io.kvorum.version;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parser for durations as people type them and programs print them: {@code 90s}, {@code 1.5h}, Go's {@code 1h30m0s},
 * ISO 8601's {@code PT30M}, or a bare number. Case is ignored.
 */
public final class DurationText {
    /** A description of the accepted forms, for error messages. */
    public static final String EXAMPLES = "a duration like 90s, 1h30m, 7d or PT30M";

    /** The number of digits is limited, so that no input can make the arithmetic slow. */
    private static final String NUMBER = "([0-9]{1,30}(?:\\.[0-9]{1,30})?|\\.[0-9]{1,30})";

    /** A number without a unit. It may have an exponent, because JSON writers use one for large and small numbers. */
    private static final Pattern BARE = Pattern.compile(NUMBER + "(?:e[+-]?[0-9]{1,2})?");

    private static final Pattern PART =
            Pattern.compile(NUMBER + "\\p{javaWhitespace}*+(\\p{L}{1,2})\\p{javaWhitespace}*+");

    /** ISO 8601. Years and months have no fixed length, so they are accepted only if they are zero. */
    private static final Pattern ISO =
            Pattern.compile("p(?=.)(?:0y)?(?:0m)?(?:#w)?(?:#d)?(?:t(?=.)(?:#h)?(?:#m)?(?:#s)?)?".replace("#", NUMBER));

    private static final String[] ISO_UNITS = {"w", "d", "h", "m", "s"};

    private static final Map<String, Long> UNIT_NANOS = Map.of(
            "w",
            Duration.ofDays(7).toNanos(),
            "d",
            Duration.ofDays(1).toNanos(),
            "h",
            Duration.ofHours(1).toNanos(),
            "m",
            Duration.ofMinutes(1).toNanos(),
            "s",
            Duration.ofSeconds(1).toNanos(),
            "ms",
            1_000_000L,
            "us",
            1_000L,
            // The micro sign, and the Greek letter that looks the same.
            "\u00b5s",
            1_000L,
            "\u03bcs",
            1_000L,
            "ns",
            1L);

    private static final int MILLI_DIGITS = 6;
    private static final BigDecimal MAX_MILLIS = BigDecimal.valueOf(Long.MAX_VALUE);

    private DurationText() {}

    /**
     * Parses a duration into milliseconds, rounded up and capped at {@code Long.MAX_VALUE}. The result is empty if the
     * text is not a duration.
     *
     * @param bare the unit to assume for a number without one
     */
    public static OptionalLong millis(String text, TimeUnit bare) {
        BigDecimal nanos = nanos(text, bare).orElse(null);
        return nanos == null
                ? OptionalLong.empty()
                : OptionalLong.of(nanos.movePointLeft(MILLI_DIGITS)
                        .setScale(0, RoundingMode.CEILING)
                        .min(MAX_MILLIS)
                        .longValue());
    }

    /** Like {@link #millis}, in nanoseconds and exact. */
    public static Optional<BigDecimal> nanos(String text, TimeUnit bare) {
        String normalized = text.strip().toLowerCase(Locale.ROOT);
        if (BARE.matcher(normalized).matches()) {
            return Optional.of(times(normalized, bare.toNanos(1)));
        }
        return Optional.ofNullable(normalized.startsWith("p") ? isoNanos(normalized) : nanosOfParts(normalized));
    }

    /**
     * Parses a form such as {@code 1h30m}. Returns null unless the units strictly decrease, because {@code 1m30m} is a
     * typo.
     */
    private static BigDecimal nanosOfParts(String text) {
        Matcher part = PART.matcher(text);
        BigDecimal nanos = BigDecimal.ZERO;
        long lastUnit = Long.MAX_VALUE;
        do {
            Long unit = part.lookingAt() ? UNIT_NANOS.get(part.group(2)) : null;
            if (unit == null || unit >= lastUnit) {
                return null;
            }
            nanos = nanos.add(times(part.group(1), unit));
            lastUnit = unit;
            part.region(part.end(), text.length());
        } while (part.regionStart() < text.length());
        return nanos;
    }

    /**
     * Parses the ISO 8601 form, or returns null. {@link Duration#parse} would reject weeks and fractional hours, and
     * accept negative parts.
     */
    private static BigDecimal isoNanos(String text) {
        Matcher iso = ISO.matcher(text.replace(',', '.'));
        if (!iso.matches()) {
            return null;
        }
        BigDecimal nanos = BigDecimal.ZERO;
        for (int i = 0; i < ISO_UNITS.length; i++) {
            String number = iso.group(i + 1);
            nanos = number == null ? nanos : nanos.add(times(number, UNIT_NANOS.get(ISO_UNITS[i])));
        }
        return nanos;
    }

    private static BigDecimal times(String number, long unitNanos) {
        return new BigDecimal(number).multiply(BigDecimal.valueOf(unitNanos));
    }
}
