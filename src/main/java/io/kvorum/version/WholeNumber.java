package io.kvorum.version;

import java.util.OptionalLong;

/** Whole numbers in texts that others wrote. */
public final class WholeNumber {
    /** All numbers of so many digits fit into a long. */
    private static final int MAX_DIGITS = 18;

    private WholeNumber() {}

    /** The number, or -1 when the text is anything else than 1 to 18 decimal digits. */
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

    /** A decimal number of 64 bits, which may have a sign, zeros in front and white space around it; empty for anything else. */
    public static OptionalLong signed(String text) {
        String number = text.strip();
        try {
            // Java would also take the digits of other scripts.
            return number.chars().allMatch(c -> c <= '9')
                    ? OptionalLong.of(Long.parseLong(number))
                    : OptionalLong.empty();
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }
}
