package io.kvorum.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvorum.port.Entropy;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;

/** Bearer tokens: 256 random bits, of which nodes keep the SHA-256 only. So many bits need neither salt nor a slow hash. */
public final class Tokens {
    /** So that people and scanners for secrets know one when they see it. */
    private static final String PREFIX = "kvt_";

    private static final int BYTES = 32;

    private Tokens() {}

    /** A new token, of entropy that is fit for secrets. */
    public static String create(Entropy entropy) {
        ByteBuffer bits = ByteBuffer.allocate(BYTES);
        while (bits.hasRemaining()) {
            bits.putLong(entropy.nextLong());
        }
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bits.array());
    }

    /** In hex digits, as {@code sha256sum} prints it. */
    public static String sha256(String text) {
        return HexFormat.of().formatHex(newDigest().digest(text.getBytes(UTF_8)));
    }

    /** For who hashes many, on one thread. */
    public static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("This JVM does not support SHA-256", e);
        }
    }
}
