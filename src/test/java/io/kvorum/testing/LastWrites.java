package io.kvorum.testing;

import static org.awaitility.Awaitility.await;

import io.kvorum.testing.NodeApi.Answer;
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
    private static final class Allowed {
        /** The last acknowledged value, or null if there is none yet. */
        private String acknowledged;

        /** The values of later writes whose outcome is unknown. */
        private final Set<String> unknown = new HashSet<>();
    }

    private final Map<String, Allowed> keys = new TreeMap<>();
    private int acknowledgements;

    /** Records the response to a write of {@code value}. */
    public synchronized void record(String key, String value, Answer answer) {
        Allowed allowed = keys.computeIfAbsent(key, unused -> new Allowed());
        if (answer.status() == 200) {
            allowed.acknowledged = value;
            allowed.unknown.clear();
            acknowledgements++;
        } else if (!isDefinite(answer)) {
            allowed.unknown.add(value);
        }
    }

    /** Whether the response guarantees that the write was not applied and never will be. */
    private static boolean isDefinite(Answer answer) {
        return answer.status() == Answer.NOT_SENT || answer.outcome().equals("not_applied");
    }

    public synchronized int acknowledgements() {
        return acknowledgements;
    }

    /** Reads every key through the given node, and describes each result that contradicts the recorded writes. */
    public synchronized List<String> violations(NodeApi node) {
        List<String> violations = new ArrayList<>();
        keys.forEach((key, allowed) -> {
            // Retry on 503, which says nothing about the key: the node is starting or overloaded.
            Answer answer = await("a response for " + key)
                    .atMost(Duration.ofSeconds(60))
                    .pollDelay(Duration.ZERO)
                    .until(() -> node.get(key), read -> read.status() != 503);
            boolean absent = answer.status() == 404;
            boolean legal = absent
                    ? allowed.acknowledged == null
                    : answer.status() == 200
                            && (answer.value().equals(allowed.acknowledged)
                                    || allowed.unknown.contains(answer.value()));
            if (!legal) {
                violations.add(key + ": acknowledged " + allowed.acknowledged + ", unknown " + allowed.unknown
                        + ", read " + (absent ? "nothing" : answer.status() + " " + answer.value()));
            }
        });
        return violations;
    }
}
