package io.kvorum.replication.repair;

import io.kvorum.failure.FailureCode;
import io.kvorum.port.Scheduler;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.members.Members;
import io.kvorum.ring.Ring;
import io.kvorum.storage.metadata.PurgeHorizon;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Record;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks the records of a node that has started on old files, before it serves or spreads any. A value that the other replicas seem to
 * have purged ({@link PurgeEvidence}) is saved in a file, and then replaced by a tombstone. After a crash the check begins again. Used
 * on the coordinator's loop.
 */
final class Quarantine implements PacedWalk.Visitor {
    private static final long RETRY_MILLIS = 1_000;

    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Repair.Host host;
    private final Members members;
    private Scheduler.Cancellable retry = () -> {};
    private PacedWalk walk;

    /** Records that were set aside, and whose values have not been replaced yet. */
    private final Set<Record> saved = new HashSet<>();

    private Set<String> lastAwaited = Set.of();

    Quarantine(ReplicationSettings settings, ReplicationPorts ports, Repair.Host host) {
        this.settings = settings;
        this.ports = ports;
        this.host = host;
        this.members = host.members();
    }

    void start() {
        if (settings.retention().isLimited() && !members.startedEmpty()) {
            members.incarnations().onQuarantine(this::begin);
        }
        if (members.incarnations().lives().isQuarantined()) {
            begin();
        }
    }

    void stop() {
        retry.cancel();
        if (walk != null) {
            walk.stop();
        }
    }

    /** Answers another node in quarantine; with null until this node knows whether its own files are old. */
    Future<PurgeStatus> status() {
        return members.incarnations().isConfirmed()
                        || members.incarnations().lives().isQuarantined()
                ? host.storage()
                        .purgeHorizon()
                        .map(horizon ->
                                new PurgeStatus(horizon, members.readGate().isClosed()))
                : Future.succeededFuture();
    }

    private void begin() {
        members.readGate().refuseWrites(settings.policy() == ConflictPolicy.SIBLINGS);
        ports.listener().checkingOldFiles(Set.of());
        walk = new PacedWalk(ports, host.storage()::walk, this);
        walk.start();
    }

    @Override
    public boolean wants(String key) {
        return true;
    }

    @Override
    public Future<?> visit(List<Replicas.Held> records, PacedWalk.Part part) {
        return host.storage()
                .purgeHorizon()
                .compose(own -> new Check(own, part).run(records))
                .onFailure(failure -> part.failed(settings.self()));
    }

    /** The check cannot do without them, so the walk keeps trying. */
    @Override
    public void giveUp(Set<String> nodes) {
        if (!nodes.equals(lastAwaited)) {
            lastAwaited = nodes;
            ports.listener().checkingOldFiles(nodes);
        }
    }

    @Override
    public boolean isDone() {
        return false;
    }

    @Override
    public void ended(boolean whole) {
        if (whole) {
            members.readGate().refuseWrites(false);
            members.incarnations().endQuarantine();
        } else {
            retry = ports.scheduler().after(RETRY_MILLIS, this::begin);
        }
    }

    /** The check of some records, by one ring. */
    private final class Check {
        private final Ring by = members.membership().ring();
        private final Map<String, Future<PurgeStatus>> statuses = new HashMap<>();
        private final List<Record> setAside = new ArrayList<>();
        private final List<Record> replacements = new ArrayList<>();
        private final PurgeHorizon ownHorizon;
        private final PacedWalk.Part part;
        private boolean isIncomplete;

        Check(PurgeHorizon ownHorizon, PacedWalk.Part part) {
            this.ownHorizon = ownHorizon;
            this.part = part;
        }

        Future<Void> run(List<Replicas.Held> records) {
            return PacedWalk.each(records, this::check).compose(checked -> {
                if (members.membership().ring() != by) {
                    return Future.failedFuture("The replicas have changed");
                }
                return isIncomplete
                        ? Future.succeededFuture()
                        : save().compose(done -> host.storage().receive(replacements))
                                .onSuccess(replaced -> records.forEach(own -> saved.remove(own.record())));
            });
        }

        /** A batch that the storage refuses is checked again, and must not be appended each time. */
        private Future<Void> save() {
            setAside.removeAll(saved);
            return setAside.isEmpty()
                    ? Future.succeededFuture()
                    : host.storage().setAside(setAside).onSuccess(done -> saved.addAll(setAside));
        }

        private Future<Void> check(Replicas.Held own) {
            Record record = own.record();
            if (unexpired(record.versioned()).isEmpty()) {
                return Future.succeededFuture();
            }
            PurgeEvidence evidence = new PurgeEvidence(record.versioned(), ownHorizon, settings.policy());
            List<String> silent = new ArrayList<>();
            return Future.join(by.replicas(record.key()).nodes().stream()
                            .filter(node -> !node.equals(settings.self()))
                            .map(node -> ask(node, own, evidence).onFailure(failure -> silent.add(node)))
                            .toList())
                    .transform(asked -> {
                        decide(record, evidence, silent);
                        return Future.succeededFuture();
                    });
        }

        private List<Sibling> unexpired(Versioned state) {
            long expired = settings.retention().forgettableMillis(ports.clock().wallMillis());
            return (ports.clock().isConfirmed() ? state.shownAt(expired) : state).values();
        }

        /** A replica that is receiving the key abstains: it may be waiting for this node. */
        private Future<Record> ask(String node, Replicas.Held own, PurgeEvidence evidence) {
            return statuses.computeIfAbsent(node, this::statusOf).compose(status -> ports.replicas()
                    .fetch(node, own.record().key(), own, ports.nanosIn(settings.peerTimeoutMillis()))
                    .onSuccess(theirs -> {
                        evidence.answered(status.horizon(), theirs);
                        part.answered(theirs == null || theirs.equals(own.record()) ? 0 : theirs.line().length);
                    })
                    .recover(failure -> status.receiving() && ReplicaFailures.is(failure, FailureCode.NOT_READY)
                            ? Future.succeededFuture()
                            : Future.failedFuture(failure)));
        }

        private Future<PurgeStatus> statusOf(String node) {
            return members.membership()
                    .topology()
                    .find(node)
                    .filter(member -> ports.replicas().admits(node))
                    .map(host.peers()::purgeStatus)
                    .orElseGet(Future::succeededFuture)
                    .otherwise(failure ->
                            ReplicaFailures.is(failure, FailureCode.NO_SUCH_ROUTE) ? PurgeStatus.UNKNOWN : null)
                    .compose(status -> status == null
                            ? Future.failedFuture("Node " + node + " did not report its status")
                            : Future.succeededFuture(status));
        }

        private void decide(Record own, PurgeEvidence evidence, List<String> silent) {
            Versioned merged = evidence.merged();
            if (!silent.isEmpty() && !unexpired(merged).stream().allMatch(evidence::rulesOutPurge)) {
                silent.forEach(part::failed);
                isIncomplete = true;
                return;
            }
            Versioned kept = merged.withoutValues(evidence::suggestsPurge);
            if (!kept.equals(merged)) {
                setAside.add(own);
            }
            // The range transfer would bring a later write too, but that may have expired and be gone by then.
            if (!kept.siblings().containsAll(own.versioned().values())) {
                replacements.add(Record.of(own.key(), kept));
            }
        }
    }
}
