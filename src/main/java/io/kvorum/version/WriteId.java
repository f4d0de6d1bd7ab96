package io.kvorum.version;

import io.kvorum.text.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The id that all attempts of one client call share. It is written as {@code 1763846033123-shop7}, optionally with a
 * counter after the milliseconds.
 *
 * @param birth when the call began, which lets a node distinguish a new id from one that it may have forgotten
 * @param client the client's random name. No two calls of a client to one key have the same birth
 */
public record WriteId(HybridTimestamp birth, String client) {
    private static final int LONGEST_CLIENT = 64;
    /**
     * The length of a time in seconds, as {@code date +%s} prints it. Ids need milliseconds, so this length is rejected
     * as a mistake.
     */
    private static final int DIGITS_OF_SECONDS = 10;

    /** Parses an id. Throws IllegalArgumentException if the text is not an id. */
    public static WriteId parse(String text) {
        int dash = text.indexOf('-');
        String client = text.substring(dash + 1);
        if (dash < 0 || dash == DIGITS_OF_SECONDS || !isName(client)) {
            throw new IllegalArgumentException("not a write id: " + text);
        }
        return new WriteId(HybridTimestamp.parseOrMillis(text.substring(0, dash)), client);
    }

    private static boolean isName(String client) {
        boolean valid = !client.isEmpty() && client.length() <= LONGEST_CLIENT;
        for (int i = 0; valid && i < client.length(); i++) {
            char c = client.charAt(i);
            valid = c < 128 && (Character.isLetterOrDigit(c) || c == '-' || c == '_' || c == '.');
        }
        return valid;
    }

    /** This id scoped to the account that sent it, so that no account can get the receipts of another. */
    public WriteId ofAccount(String account) {
        return new WriteId(birth, Long.toHexString(hash(client + "/" + account)));
    }

    /** What {@link Receipts} store in place of the client's name. */
    public long clientHash() {
        return hash(client);
    }

    private static long hash(String text) {
        return ByteBuffer.wrap(Sha256.newDigest().digest(text.getBytes(StandardCharsets.UTF_8)))
                .getLong();
    }

    @Override
    public String toString() {
        return birth + "-" + client;
    }
}
