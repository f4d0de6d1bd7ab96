package io.kvorum.ring;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import java.nio.charset.StandardCharsets;

/**
 * The hash that gives keys and tokens their positions on the ring: XXH3 (64 bits, seed 0) of the UTF-8 bytes, folded to
 * 32 bits. The hash is part of the data format, because changing it would move every key to other nodes.
 */
public final class KeyHash {
    /** The number of positions on the ring, which are numbered from 0. */
    public static final long POSITIONS = 1L << 32;

    private static final Hasher64 XXH3 = Hashing.xxh3_64();

    private KeyHash() {}

    /** The position of a key, 0..2^32-1. Callable from any thread. */
    public static long hash(String key) {
        byte[] utf8 = key.getBytes(StandardCharsets.UTF_8);
        return hash(utf8, 0, utf8.length);
    }

    /** The position of a key, given as UTF-8. Callable from any thread. */
    public static long hash(byte[] bytes, int from, int length) {
        long wide = XXH3.hashBytesToLong(bytes, from, length);
        return (wide ^ wide >>> 32) & (POSITIONS - 1);
    }
}
