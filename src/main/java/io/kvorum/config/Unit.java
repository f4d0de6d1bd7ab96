package io.kvorum.config;

import io.kvorum.version.DurationText;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The unit in which a setting counts, and the parser for its values as people type them: {@code 500MB}, {@code 512Mi},
 * {@code 200ms}, {@code 1d}, or a bare number in this unit. The client uses it too, so it refers to no other class of this
 * package.
 */
public enum Unit {
    /** A plain count. */
    NONE("", ""),
    BYTES("bytes", "a size like 500MB or 512MiB"),
    BYTES_PER_SECOND("bytes per second", "a rate like 50MB/s or 64MiB/s"),
    MILLIS("ms", "a duration like 200ms or 5s"),
    SECONDS("seconds", "a duration like 90s or 1d");

    /** The number of digits is limited, so that no input can make the arithmetic slow. */
    private static final String NUMBER = "(?:[0-9]{1,30}(?:\\.[0-9]{1,30})?|\\.[0-9]{1,30})";

    private static final Pattern BARE = Pattern.compile("-?" + NUMBER);
    private static final Pattern COMMA = Pattern.compile("([0-9]{1,30}),([0-9]{1,30})( ?[A-Za-z%/]{0,16})");
    /** Matches numbers like 1.000, which means a thousand in much of Europe. */
    private static final Pattern DOTTED_THOUSAND =
            Pattern.compile("([1-9][0-9]{0,2})\\.([0-9]{3})(\\s*[\\p{L}/]{0,16})");

    private static final String PREFIXES = "KMGT";
    private static final Pattern SIZE =
            Pattern.compile("(" + NUMBER + ") ?(?:([KMGT])(i)?)?(B|bytes?)?", Pattern.CASE_INSENSITIVE);
    private static final Pattern CAPITAL_M = Pattern.compile("(" + NUMBER + ") ?M");
    private static final Pattern WORD = Pattern.compile("([a-z]{2,11}?)s?\\b");
    private static final Map<String, String> TIME_WORDS = Map.of(
            "millisecond", "ms",
            "milli", "ms",
            "second", "s",
            "sec", "s",
            "minute", "m",
            "min", "m",
            "hour", "h",
            "hr", "h",
            "day", "d",
            "week", "w");

    private final String label;
    private final String examples;

    Unit(String label, String examples) {
        this.label = label;
        this.examples = examples;
    }

    /** Text that could mean two things. The message names both, each as it should be written. */
    public static final class AmbiguousException extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        AmbiguousException(String one, String other) {
            super("either " + one + " or " + other);
        }
    }

    /** The unit's name after a number; empty for a count. */
    String label() {
        return label;
    }

    /** The accepted forms other than a bare number, for error messages; empty for a count. */
    public String examples() {
        return examples;
    }

    /**
     * Parses text into a number of this unit. A size with a prefix is rounded down to a whole byte.
     *
     * @return empty if the text is no such amount, or does not fit into 64 bits
     * @throws AmbiguousException if the text could mean two amounts
     */
    public OptionalLong parse(String typed) {
        String text = strip(typed);
        refuseSeparators(text);
        Optional<BigDecimal> amount =
                BARE.matcher(text).matches() ? Optional.of(new BigDecimal(text)) : parseWithUnit(text);
        try {
            return amount.isEmpty()
                    ? OptionalLong.empty()
                    : OptionalLong.of(amount.get().longValueExact());
        } catch (ArithmeticException fractionOrOverflow) {
            return OptionalLong.empty();
        }
    }

    /** Rejects numbers in which a comma or dot could be either a decimal point or a thousands separator. */
    static void refuseSeparators(String text) {
        refuseSeparator(COMMA.matcher(text));
        refuseSeparator(DOTTED_THOUSAND.matcher(text));
    }

    private static void refuseSeparator(Matcher parts) {
        if (parts.matches()) {
            BigDecimal fraction = new BigDecimal(parts.group(1) + "." + parts.group(2));
            String unit = parts.group(3);
            throw new AmbiguousException(written(fraction, unit), parts.group(1) + parts.group(2) + unit);
        }
    }

    /** An amount as it should be typed. A fourth decimal keeps 1.125 from looking like a thousand. */
    private static String written(BigDecimal number, String unit) {
        String digits = plain(number);
        return digits + (DOTTED_THOUSAND.matcher(digits + unit).matches() ? "0" : "") + unit;
    }

    /** Text that was copied from a page has no-break spaces, and a properties file keeps trailing ones. */
    static String strip(String typed) {
        return typed.replace('\u00a0', ' ').replace('\u202f', ' ').strip();
    }

    private Optional<BigDecimal> parseWithUnit(String text) {
        return switch (this) {
            case NONE -> Optional.empty();
            case BYTES -> bytes(text);
            case BYTES_PER_SECOND -> bytes(text.endsWith("/s") ? text.substring(0, text.length() - 2) : text);
            case MILLIS -> duration(text, TimeUnit.MILLISECONDS, "ms");
            case SECONDS -> duration(text, TimeUnit.SECONDS, "s");
        };
    }

    private Optional<BigDecimal> bytes(String text) {
        Matcher size = SIZE.matcher(text);
        if (!size.matches()) {
            return Optional.empty();
        }
        BigDecimal number = new BigDecimal(size.group(1));
        String typedPrefix = Objects.requireNonNullElse(size.group(2), "");
        String prefix = typedPrefix.toUpperCase(Locale.ROOT);
        boolean isBinary = size.group(3) != null;
        int power = prefix.isEmpty() ? 0 : PREFIXES.indexOf(prefix) + 1;
        BigDecimal bytes = power == 0 ? number : times(number, isBinary ? 1024 : 1000, power);
        String symbol = prefix + (isBinary ? "iB" : "B");
        String asBytes = written(number, symbol) + " (" + plain(bytes) + " bytes)";
        if (power > 0 && !isBinary && size.group(4) == null) {
            // The JVM and Docker read 500m as binary, Kubernetes and Redis read 500M as decimal.
            throw new AmbiguousException(
                    asBytes, written(number, prefix + "iB") + " (" + times(number, 1024, power) + " bytes)");
        }
        // A size in lower case, such as 500mb, means bytes everywhere. Rates are as often given in bits.
        boolean isCapitalized = power > 0 && typedPrefix.equals(prefix);
        if ("b".equals(size.group(4)) && (isCapitalized || this == BYTES_PER_SECOND)) {
            BigDecimal eighth = number.divide(BigDecimal.valueOf(Byte.SIZE));
            throw new AmbiguousException(asBytes, written(eighth, symbol) + " (if you mean bits)");
        }
        return Optional.of(bytes);
    }

    private static BigDecimal times(BigDecimal number, int base, int power) {
        return number.multiply(BigDecimal.valueOf(base).pow(power)).setScale(0, RoundingMode.FLOOR);
    }

    private static Optional<BigDecimal> duration(String text, TimeUnit unit, String symbol) {
        Matcher capital = CAPITAL_M.matcher(text);
        if (capital.matches()) {
            BigDecimal number = new BigDecimal(capital.group(1));
            throw new AmbiguousException(
                    plain(number) + "m (minutes)", plain(number.multiply(BigDecimal.valueOf(30))) + "d (months)");
        }
        String withSymbols = WORD.matcher(text.toLowerCase(Locale.ROOT))
                .replaceAll(word -> TIME_WORDS.getOrDefault(word.group(1), word.group()));
        return DurationText.nanos(withSymbols, unit).map(nanos -> {
            BigDecimal amount = nanos.divide(BigDecimal.valueOf(unit.toNanos(1)));
            BigDecimal below = amount.setScale(0, RoundingMode.FLOOR);
            if (below.compareTo(amount) != 0) {
                throw new AmbiguousException(
                        below + symbol, below.add(BigDecimal.ONE) + symbol + ", because the setting has no fractions");
            }
            return below;
        });
    }

    static String plain(BigDecimal number) {
        return number.stripTrailingZeros().toPlainString();
    }
}
