package io.kvorum.testing;

import static org.awaitility.Awaitility.await;

import io.kvorum.testing.NodeApi.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A durability checker. It records the outcome of each write, and later verifies that no acknowledged write was lost. Each key must
 * have a single writer, which writes distinct values sequentially. Thread-safe.
 */
public final class LastWrites {
    /** The values that a read of one key may return. */
    private static final class AllowedValues {
        /** The last acknowledged value, or null if there is none yet. */
        private String acknowledged;

        /** The values of later writes whose outcome is unknown. */
        private final Set<String> unknown = new HashSet<>();
    }

    private final Map<String, AllowedValues> keys = new TreeMap<>();
    private int acknowledgements;

    /** Records the response to a write of {@code value}. */
    public synchronized void record(String key, String value, Response response) {
        AllowedValues allowed = keys.computeIfAbsent(key, unused -> new AllowedValues());
        if (response.status() == 200) {
            allowed.acknowledged = value;
            allowed.unknown.clear();
            acknowledgements++;
        } else if (!isDefiniteFailure(response)) {
            allowed.unknown.add(value);
        }
    }

    /** Whether the response guarantees that the write was not applied and never will be. */
    private static boolean isDefiniteFailure(Response response) {
        return response.status() == Response.NOT_SENT || response.outcome().equals("not_applied");
    }

    public synchronized int acknowledgements() {
        return acknowledgements;
    }

    /** Reads every key through the given node, and describes each result that contradicts the recorded writes. */
    public synchronized List<String> violations(NodeApi node) {
        List<String> violations = new ArrayList<>();
        keys.forEach((key, allowed) -> {
            // Retry on 503, which says nothing about the key: the node is starting or overloaded.
            Response response = await("a response for " + key)
                    .atMost(Duration.ofSeconds(60))
                    .pollDelay(Duration.ZERO)
                    .until(() -> node.get(key), read -> read.status() != 503);
            boolean absent = response.status() == 404;
            boolean legal = absent
                    ? allowed.acknowledged == null
                    : response.status() == 200
                            && (response.value().equals(allowed.acknowledged)
                                    || allowed.unknown.contains(response.value()));
            if (!legal) {
                violations.add(key + ": acknowledged " + allowed.acknowledged + ", unknown " + allowed.unknown
                        + ", read " + (absent ? "nothing" : response.status() + " " + response.value()));
            }
        });
        return violations;
    }
}
