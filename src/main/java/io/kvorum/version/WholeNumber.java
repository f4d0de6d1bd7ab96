package io.kvorum.version;

import java.util.OptionalLong;

/** Strict parsing of decimal integers in text from clients and other nodes. */
public final class WholeNumber {
    /** Every number with this many digits fits into a long. */
    private static final int MAX_DIGITS = 18;

    private WholeNumber() {}

    /** Parses 1 to 18 decimal digits. Returns -1 for any other text. */
    public static long parse(String text) {
        if (text.isEmpty() || text.length() > MAX_DIGITS) {
            return -1;
        }
        long number = 0;
        for (int i = 0; i < text.length(); i++) {
            char digit = text.charAt(i);
            if (digit < '0' || digit > '9') {
                return -1;
            }
            number = 10 * number + digit - '0';
        }
        return number;
    }

    /**
     * Parses a 64-bit decimal number, which may have a sign, leading zeros and surrounding white space; empty for any
     * other text.
     */
    public static OptionalLong signed(String text) {
        String number = text.strip();
        try {
            // The JDK's parser would also accept digits from other scripts.
            return number.chars().allMatch(c -> c <= '9')
                    ? OptionalLong.of(Long.parseLong(number))
                    : OptionalLong.empty();
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }
}
