package io.kvorum.replication.quarantine;

import io.kvorum.cluster.Member;
import io.kvorum.failure.FailureCode;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.members.IncarnationMonitor;
import io.kvorum.replication.quarantine.PurgeStatus.State;
import io.kvorum.storage.metadata.PurgeHorizon;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reports this node's {@link PurgeStatus}, and requests the statuses of the other members. Used on the coordinator's
 * loop.
 */
public final class PurgeStatuses {
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final OldFiles.Host host;

    PurgeStatuses(ReplicationSettings settings, ReplicationPorts ports, OldFiles.Host host) {
        this.settings = settings;
        this.ports = ports;
        this.host = host;
    }

    /** Yields this node's status, or null until some member has told this node whether its files are old. */
    public Future<PurgeStatus> own() {
        return host.storage().purgeHorizon().map(horizon -> {
            State state = ownState();
            return state == null
                    ? null
                    : new PurgeStatus(horizon, state, host.transfer().awaited());
        });
    }

    private State ownState() {
        IncarnationMonitor incarnationMonitor = host.members().incarnationMonitor();
        if (incarnationMonitor.incarnations().isQuarantined()) {
            return State.QUARANTINED;
        }
        if (!incarnationMonitor.isConfirmed()) {
            return null;
        }
        boolean isReceiving = host.members().readGate().isClosed();
        if (isReceiving && host.transfer().isRebuilding()) {
            return State.REBUILDING;
        }
        if (!incarnationMonitor.hasHeardAll()) {
            return State.UNVERIFIED;
        }
        if (!isReceiving) {
            return State.COMPLETE;
        }
        return host.transfer().missesSource() ? State.SOURCE_MISSING : State.RECEIVING;
    }

    /** Yields the statuses of the other members by their ids, omitting members that reported none. Never fails. */
    Future<Map<String, PurgeStatus>> ofOthers() {
        Map<String, PurgeStatus> statuses = new TreeMap<>();
        List<Future<PurgeStatus>> calls = host.members().membership().topology().members().stream()
                .filter(member ->
                        !member.id().equals(settings.self()) && ports.replicas().isUp(member.id()))
                .map(member -> of(member).onSuccess(status -> statuses.put(member.id(), status)))
                .toList();
        return Future.join(calls).otherwiseEmpty().map(statuses);
    }

    private Future<PurgeStatus> of(Member node) {
        return host.peers().purgeStatus(node).transform((status, failure) -> {
            if (ReplicaFailures.is(failure, FailureCode.NO_SUCH_ROUTE)) {
                return Future.succeededFuture(PurgeStatus.UNKNOWN);
            }
            if (failure != null) {
                return Future.failedFuture(failure);
            }
            return status == null
                    ? Future.failedFuture("Node " + node.id() + " has yet to confirm that its data is complete")
                    : Future.succeededFuture(status);
        });
    }

    /**
     * Yields the members, including this node, that may be running on old files or did not report a status. If there
     * are none, this node also inherits the cluster's age from the other members. Never fails.
     */
    public Future<List<String>> verifyAndInheritAge() {
        return ofOthers().map(others -> {
            List<String> unverified = host.members().membership().topology().memberIds().stream()
                    .filter(id -> !isVerified(id.equals(settings.self()) ? ownState() : stateOf(others.get(id))))
                    .toList();
            if (unverified.isEmpty()) {
                inheritAge(others.values());
            }
            return unverified;
        });
    }

    /**
     * Adopts the earliest time at which any member says that the cluster began. A founder that started late, or a node
     * that joined under version 0.5.0, has not inherited that time.
     */
    private void inheritAge(Collection<PurgeStatus> others) {
        others.stream()
                .filter(status -> !status.equals(PurgeStatus.UNKNOWN))
                .mapToLong(status -> status.horizon().sinceMillis())
                .min()
                .ifPresent(since -> host.storage().inherit(new PurgeHorizon(since, 0, 0)));
    }

    private static State stateOf(PurgeStatus statusOrNull) {
        return statusOrNull == null ? null : statusOrNull.state();
    }

    private static boolean isVerified(State stateOrNull) {
        return stateOrNull != null && stateOrNull != State.UNVERIFIED && stateOrNull != State.QUARANTINED;
    }

    /**
     * Adopts the purge horizon of a node whose records this node has received, and completes when the horizon is on
     * disk. A source that has left is skipped if it does not respond, because its version may be too old to be asked.
     */
    public Future<Void> inheritHorizon(Member source) {
        if (!settings.retention().isLimited()) {
            return Future.succeededFuture();
        }
        boolean isMember = host.members().membership().topology().isMember(source.id());
        return of(source).otherwiseEmpty().compose(status -> {
            if (status == null && isMember) {
                return Future.failedFuture("Node " + source.id() + " did not report its purge horizon");
            }
            return status == null || status.equals(PurgeStatus.UNKNOWN)
                    ? Future.succeededFuture()
                    : host.storage().inherit(status.horizon());
        });
    }
}
