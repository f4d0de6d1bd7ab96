package io.kvorum.testing;

import io.kvorum.ring.Ring;
import java.util.List;

/** Finds keys that hash to the replicas that a test needs. */
public final class Keys {
    private static final int MAX_ATTEMPTS = 100_000;

    private Keys() {}

    /** Returns a key whose preference list is exactly these nodes, in this order. */
    public static String withReplicas(Ring ring, String... replicas) {
        List<String> wanted = List.of(replicas);
        for (int i = 0; i < MAX_ATTEMPTS; i++) {
            String key = "key-" + i;
            if (ring.preferenceList(key, wanted.size()).nodes().equals(wanted)) {
                return key;
            }
        }
        throw new AssertionError("No key of " + MAX_ATTEMPTS + " belongs to " + wanted + " on the " + ring);
    }
}
