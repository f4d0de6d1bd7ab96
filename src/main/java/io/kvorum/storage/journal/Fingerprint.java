package io.kvorum.storage.journal;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import java.nio.charset.StandardCharsets;

/**
 * A 64-bit hash of the ETags of a key's values. Nodes compare fingerprints with each other, so the algorithm must never
 * change.
 */
public final class Fingerprint {
    /** The fingerprint of a key without a value. */
    public static final long NO_VALUE = 0;

    private static final Hasher64 XXH3 = Hashing.xxh3_64();

    private Fingerprint() {}

    /** The sum of {@link #ofDot} over all siblings that hold a value. */
    public static long of(Versioned state) {
        long sum = NO_VALUE;
        for (Sibling value : state.values()) {
            byte[] actor = value.dot().actor().getBytes(StandardCharsets.UTF_8);
            sum += ofDot(XXH3.hashBytesToLong(actor), value.dot().counter());
        }
        return sum;
    }

    /**
     * The contribution of one value to a fingerprint.
     *
     * @param actorHash XXH3 of the actor's name in UTF-8
     */
    public static long ofDot(long actorHash, long counter) {
        return XXH3.hashLongLongToLong(actorHash, counter);
    }
}
