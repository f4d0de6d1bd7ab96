package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.quorum.Quorum;
import io.kvorum.quorum.QuorumSpec;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/** The checks that reads, writes and lists share before an attempt. */
public final class RequestChecks {
    private final ReplicationPorts ports;
    private final Supplier<Layout> layout;

    public RequestChecks(ReplicationPorts ports, Supplier<Layout> layout) {
        this.ports = ports;
        this.layout = layout;
    }

    static Quorum requireQuorum(Layout asOf, String key, ToIntFunction<QuorumSpec> needed, FailureCode code) {
        Quorum quorum = asOf.quorum(key, needed);
        List<String> replicas = quorum.replicas();
        int required = quorum.required();
        if (replicas.size() < required) {
            throw new KvorumException(
                    code,
                    "The request needs " + required + " replicas, but the cluster has " + replicas.size()
                            + (replicas.size() == 1 ? " member" : " members")
                            + ". Add members or use a smaller quorum",
                    Map.of("required", required, "members", replicas.size()));
        }
        return quorum;
    }

    public void requireTimeLeft(long deadlineNanos) {
        if (ports.isOver(deadlineNanos)) {
            throw new KvorumException(
                    FailureCode.DEADLINE_EXPIRED, "The request timed out before this node began processing it");
        }
    }

    /**
     * Whether a failed request gets another attempt, because a new layout has been elected since it began and time is
     * left.
     */
    boolean mayRetry(Layout asOf, long deadlineNanos) {
        return layout.get().version() != asOf.version() && !ports.isOver(deadlineNanos);
    }
}
