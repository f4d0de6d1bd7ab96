package io.kvorum.replication.explain;

import io.kvorum.quorum.Quorum;
import io.kvorum.replication.Layout;
import io.kvorum.replication.explain.Explanation.Mend;
import io.kvorum.replication.explain.Explanation.Outcome;
import io.kvorum.replication.explain.Explanation.Read;
import io.kvorum.replication.explain.Explanation.Replica;
import io.kvorum.replication.explain.Explanation.State;
import io.kvorum.replication.explain.Findings.Hint;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Sibling;
import java.util.List;
import java.util.Map;

/** Derives an {@link Explanation} from the {@link Findings} about a key. */
final class Judge {
    private final String key;
    private final Layout layout;
    private final Findings findings;
    private final long nowMillis;
    private final Excerpt merged;
    private final boolean needsPaxos;

    Judge(String key, Layout layout, ConflictPolicy policy, Findings findings, long nowMillis) {
        this.key = key;
        this.layout = layout;
        this.findings = findings;
        this.nowMillis = nowMillis;
        merged = findings.held().values().stream().reduce(Excerpt.NOTHING, (one, other) -> one.merge(other, policy));
        needsPaxos = merged.state().isReserved() && policy == ConflictPolicy.LWW;
    }

    Explanation explanation() {
        return new Explanation(
                key,
                nowMillis,
                RingWalk.of(key, layout),
                layout.isMoving() ? RingWalk.of(key, layout.next()) : null,
                layout.replicas(key).stream().map(this::replica).toList(),
                merged,
                read(),
                findings.hints(),
                findings.hintsUnknown());
    }

    private Replica replica(String id) {
        return new Replica(
                id, state(id), findings.held().get(id), findings.silent().get(id), mend(id));
    }

    private State state(String id) {
        Excerpt held = findings.held().get(id);
        if (held == null) {
            return State.UNKNOWN;
        }
        // Replicas purge tombstones and expired values one after another, and the first to do so is not stale.
        boolean mayHavePurged = held.state().siblings().isEmpty() && liveValues() == 0;
        return mayHavePurged || writes(held).equals(writes(merged)) ? State.CURRENT : State.STALE;
    }

    /**
     * The writes by which replicas are compared. Replicas with the same writes may still differ in their promises, and
     * in whether they have dropped an expired value.
     */
    private static List<Map.Entry<Dot, HybridTimestamp>> writes(Excerpt excerpt) {
        return excerpt.state().siblings().stream()
                .map(sibling -> Map.entry(sibling.dot(), sibling.timestamp()))
                .toList();
    }

    private Mend mend(String id) {
        State state = state(id);
        if (state != State.CURRENT && findings.hints().stream().anyMatch(hint -> mends(hint, id, merged))) {
            return Mend.HINT;
        }
        if (state != State.STALE) {
            return null;
        }
        return layout.ring().replicas(key).contains(id) ? Mend.READ_REPAIR : Mend.MOVE;
    }

    /** Whether the hint will bring the replica up to date. A hint of an earlier write leaves the replica stale. */
    static boolean mends(Hint hint, String replica, Excerpt merged) {
        return hint.replica().equals(replica)
                && hint.timestamp().compareTo(merged.state().maxTimestamp()) >= 0;
    }

    private Read read() {
        Quorum quorum = layout.quorum(key, spec -> needsPaxos ? Math.max(spec.r(), spec.majority()) : spec.r());
        if (!quorum.isReachedBy(findings.held()::containsKey)) {
            return new Read(Outcome.UNAVAILABLE, false);
        }
        return new Read(outcome(), quorum.isReachedBy(id -> state(id) == State.STALE));
    }

    private Outcome outcome() {
        int values = liveValues();
        if (values > 0) {
            return values == 1 ? Outcome.VALUE : Outcome.SIBLINGS;
        }
        Sibling last = merged.state().last();
        if (last == null) {
            return Outcome.ABSENT;
        }
        return last.isOver(nowMillis) ? Outcome.EXPIRED : Outcome.DELETED;
    }

    private int liveValues() {
        return merged.state().shownAt(nowMillis).values().size();
    }
}
