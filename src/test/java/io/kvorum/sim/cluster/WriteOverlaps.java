package io.kvorum.sim.cluster;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.request.WriteRequest;
import io.kvorum.sim.runtime.SimTime;
import io.kvorum.version.ConflictPolicy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Records when each write was in flight. In fault-free runs, an unknown outcome is tolerated only if this record shows that writes really
 * contended for the key.
 */
public final class WriteOverlaps {
    private final SimTime time;
    private final ConflictPolicy policy;
    private final Map<String, List<Span>> byKey = new HashMap<>();
    /** The keys that a Paxos write or a linearizable read may have reserved. Their plain writes run as rounds too. */
    private final Set<String> reservedKeys = new HashSet<>();

    private static final class Span {
        /** When the node responded, or the request's deadline until it does. */
        private long endNanos;

        Span(WriteRequest request) {
            endNanos = request.deadlineNanos();
        }
    }

    WriteOverlaps(SimTime time, ConflictPolicy policy) {
        this.time = time;
        this.policy = policy;
    }

    /** Records the start of a client's request, and returns the callback that records its end. */
    Runnable begin(BusMessage<?> message) {
        if (message instanceof CoordinatorMessages.Write write) {
            return beginWrite(write.request());
        }
        if (message instanceof CoordinatorMessages.Read read && read.request().isLinearizable()) {
            reservedKeys.add(read.request().key());
        }
        return () -> {};
    }

    private Runnable beginWrite(WriteRequest request) {
        if (request.needsPaxos() || (request.keepsExpiry() && policy == ConflictPolicy.LWW)) {
            reservedKeys.add(request.key());
        }
        Span span = new Span(request);
        byKey.computeIfAbsent(request.key(), key -> new ArrayList<>()).add(span);
        return () -> span.endNanos = time.nowNanos();
    }

    /** Whether the key may be reserved, and at least two of its writes were in flight since the given time. */
    public boolean haveRoundsCompeted(String key, long sinceNanos) {
        List<Span> spans = byKey.getOrDefault(key, List.of());
        return reservedKeys.contains(key)
                && spans.stream().filter(span -> span.endNanos >= sinceNanos).count() > 1;
    }
}
