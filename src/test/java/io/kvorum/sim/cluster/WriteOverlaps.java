package io.kvorum.sim.cluster;

import io.kvorum.request.WriteRequest;
import io.kvorum.sim.runtime.SimTime;
import io.kvorum.version.ConflictPolicy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Records when each write was in flight. In fault-free runs, an unknown outcome is tolerated only if this record shows that writes really
 * contended for the key.
 */
public final class WriteOverlaps {
    private final SimTime time;
    private final ConflictPolicy policy;
    private final Map<String, List<Span>> byKey = new HashMap<>();

    private static final class Span {
        private final boolean needsPaxos;
        /** When the node responded, or the request's deadline until it does. */
        private long endNanos;

        Span(WriteRequest request, ConflictPolicy policy) {
            needsPaxos = request.needsPaxos() || (request.keepsExpiry() && policy == ConflictPolicy.LWW);
            endNanos = request.deadlineNanos();
        }
    }

    WriteOverlaps(SimTime time, ConflictPolicy policy) {
        this.time = time;
        this.policy = policy;
    }

    /** Records the start of a write, and returns the callback that records its end. */
    Runnable begin(WriteRequest request) {
        Span span = new Span(request, policy);
        byKey.computeIfAbsent(request.key(), key -> new ArrayList<>()).add(span);
        return () -> span.endNanos = time.nowNanos();
    }

    /** Whether the key has had a Paxos write, and at least two of its writes were in flight since the given time. */
    public boolean haveRoundsCompeted(String key, long sinceNanos) {
        List<Span> spans = byKey.getOrDefault(key, List.of());
        return spans.stream().anyMatch(span -> span.needsPaxos)
                && spans.stream().filter(span -> span.endNanos >= sinceNanos).count() > 1;
    }
}
