package io.kvorum.http;

import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The source of request ids: the client's own id if it sent a valid one, and otherwise a new one. Used on one event
 * loop.
 */
final class RequestIds {
    private static final int MAX_LENGTH = 128;

    private final String prefix =
            HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong()) + "-";
    private long minted;

    /** @param sent the id that the client sent; null if it sent none */
    String take(String sent) {
        return sent != null && isDecent(sent) ? sent : prefix + Long.toString(++minted, Character.MAX_RADIX);
    }

    /** Whether a client's id is safe to put into headers and log lines. */
    private static boolean isDecent(String id) {
        if (id.isEmpty() || id.length() > MAX_LENGTH) {
            return false;
        }
        for (int i = 0; i < id.length(); i++) {
            char c = id.charAt(i);
            boolean fits = (c >= 'a' && c <= 'z')
                    || (c >= 'A' && c <= 'Z')
                    || (c >= '0' && c <= '9')
                    || c == '.'
                    || c == '_'
                    || c == '-';
            if (!fits) {
                return false;
            }
        }
        return true;
    }
}
