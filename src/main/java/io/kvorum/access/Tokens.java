package io.kvorum.access;

import io.kvorum.port.Entropy;
import java.nio.ByteBuffer;
import java.util.Base64;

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
}
