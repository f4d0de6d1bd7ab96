package io.kvorum.vertx.cluster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Decides who is dead by counting rounds, not time. Neither a clock, nor an outage, nor a pause of the observer can add a round. */
final class FailureDetector {
    /** A member is dead when this many rounds in a row have found its heartbeat unchanged. */
    static final int ROUNDS = 5;

    private record Observation(long sequence, int silentRounds) {}

    private final Map<String, Observation> observations = new HashMap<>();

    /** Notes a round that has read a member's heartbeat while the store took writes. */
    void observe(String id, long sequence) {
        observations.merge(
                id,
                new Observation(sequence, 0),
                (before, now) ->
                        before.sequence() == sequence ? new Observation(sequence, before.silentRounds() + 1) : now);
    }

    /** Notes a round that the store has failed. The member gets twice the time, because its own call may have to time out first. */
    void excuse(String id, long sequence) {
        observations.put(id, new Observation(sequence, -ROUNDS));
    }

    void forget(String id) {
        observations.remove(id);
    }

    List<String> dead() {
        return observations.keySet().stream()
                .filter(id -> observations.get(id).silentRounds() >= ROUNDS)
                .sorted()
                .toList();
    }
}
