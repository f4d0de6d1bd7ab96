package io.kvorum.client.protocol;

import io.kvorum.client.RejectedException;
import io.kvorum.failure.FailureCode;
import io.kvorum.json.fast.Utf8;
import java.nio.charset.StandardCharsets;

/** The validation of keys, and their encoding in a URI. */
public final class Keys {
    private static final char[] HEX = "0123456789ABCDEF".toCharArray();

    private Keys() {}

    /**
     * Encodes a key as one path segment that no proxy, library or router can misread. Every byte except {@code A-Z a-z
     * 0-9 _ ~ -} is encoded. That includes the dot, so that the key {@code ..} never refers to a parent path.
     *
     * @throws RejectedException if the key is empty or cannot be encoded in UTF-8
     */
    public static String encode(String key) {
        checkNotEmpty(key);
        return encodeAny(key);
    }

    /**
     * Like {@link #encode}, for a prefix, which may be empty.
     *
     * @throws RejectedException if the prefix cannot be encoded in UTF-8
     */
    public static String encodeAny(String key) {
        checkAny(key);
        StringBuilder segment = new StringBuilder(key.length() + 16);
        for (byte b : key.getBytes(StandardCharsets.UTF_8)) {
            if (isPlain(b)) {
                segment.append((char) b);
            } else {
                segment.append('%').append(HEX[b >> 4 & 15]).append(HEX[b & 15]);
            }
        }
        return segment.toString();
    }

    /**
     * Checks a key.
     *
     * @throws RejectedException if the key is empty or cannot be encoded in UTF-8
     */
    public static void check(String key) {
        checkNotEmpty(key);
        checkAny(key);
    }

    /**
     * Checks a key or a prefix, which may be empty.
     *
     * @throws RejectedException if the text cannot be encoded in UTF-8
     */
    public static void checkAny(String key) {
        try {
            Utf8.requireEncodable(key);
        } catch (IllegalArgumentException e) {
            throw invalid("The key is not valid Unicode: it contains an unpaired surrogate");
        }
    }

    private static void checkNotEmpty(String key) {
        if (key.isEmpty()) {
            throw invalid("The key must not be empty");
        }
    }

    private static RejectedException invalid(String detail) {
        return Exceptions.rejected(Failure.of(FailureCode.INVALID_KEY, detail));
    }

    private static boolean isPlain(byte b) {
        return (b >= 'a' && b <= 'z')
                || (b >= 'A' && b <= 'Z')
                || (b >= '0' && b <= '9')
                || b == '_'
                || b == '~'
                || b == '-';
    }
}
