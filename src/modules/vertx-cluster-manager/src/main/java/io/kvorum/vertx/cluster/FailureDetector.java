package io.kvorum.vertx.cluster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Decides who is dead by counting rounds, not time. Neither a clock, nor an outage, nor a pause of the observer can add a round. */
final class FailureDetector {
    /** A member is dead when its heartbeat has stood still for its timeout, and for at least this many rounds. */
    static final int ROUNDS = 5;

    private record Observation(long sequence, long silentRounds, long limit) {}

    private final Map<String, Observation> observations = new HashMap<>();

    private final long roundMillis;
    private final long ownTimeoutMillis;

    FailureDetector(long roundMillis, long ownTimeoutMillis) {
        this.roundMillis = roundMillis;
        this.ownTimeoutMillis = ownTimeoutMillis;
    }

    /** Notes a round that has read a member's heartbeat while the store took writes. */
    void observe(String id, Heartbeat heartbeat) {
        Observation before = observations.get(id);
        boolean isSilent = before != null && before.sequence() == heartbeat.sequence();
        observations.put(
                id, new Observation(heartbeat.sequence(), isSilent ? before.silentRounds() + 1 : 0, limit(heartbeat)));
    }

    /** Notes a round that the store has failed. The member gets twice the time, because its own call may have to time out first. */
    void excuse(String id, Heartbeat heartbeat) {
        observations.put(id, new Observation(heartbeat.sequence(), -limit(heartbeat), limit(heartbeat)));
    }

    /** Each member is judged by its own timeout, so that a rolling deploy can change it. */
    private long limit(Heartbeat heartbeat) {
        long timeoutMillis = heartbeat.timeoutMillis() > 0 ? heartbeat.timeoutMillis() : ownTimeoutMillis;
        return Math.max(ROUNDS, Math.round((double) timeoutMillis / roundMillis));
    }

    boolean hasMissed(String id, long millis) {
        return observations.containsKey(id) && observations.get(id).silentRounds() * roundMillis >= millis;
    }

    void forget(String id) {
        observations.remove(id);
    }

    List<String> dead() {
        return observations.keySet().stream()
                .filter(id -> observations.get(id).silentRounds()
                        >= observations.get(id).limit())
                .sorted()
                .toList();
    }
}
