package io.kvorum.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvorum.port.Entropy;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;

/** Bearer tokens of 256 random bits, of which nodes store only the SHA-256. With that much entropy, no salt or slow hash is needed. */
public final class Tokens {
    /** Makes tokens recognizable to people and to secret scanners. */
    private static final String PREFIX = "kvt_";

    private static final int BYTES = 32;

    private Tokens() {}

    /** Creates a token. The entropy source must be cryptographically secure. */
    public static String create(Entropy entropy) {
        ByteBuffer bits = ByteBuffer.allocate(BYTES);
        while (bits.hasRemaining()) {
            bits.putLong(entropy.nextLong());
        }
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bits.array());
    }

    /** The text's hash in hex, as {@code sha256sum} prints it. */
    public static String sha256(String text) {
        return HexFormat.of().formatHex(newDigest().digest(text.getBytes(UTF_8)));
    }

    /** A SHA-256 digest that one thread can reuse for many tokens. */
    public static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("This JVM does not support SHA-256", e);
        }
    }
}
