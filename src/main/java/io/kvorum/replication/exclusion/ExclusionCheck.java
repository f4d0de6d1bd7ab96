package io.kvorum.replication.exclusion;

import io.kvorum.cluster.Exclusions;
import io.kvorum.failure.FailureCode;
import io.kvorum.replication.Layout;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.Scope;
import io.kvorum.replication.members.IncarnationMonitor;
import io.kvorum.replication.quarantine.CheckVariant;
import io.kvorum.replication.quarantine.PurgeStatus;
import io.kvorum.replication.task.TaskKind;
import io.kvorum.replication.trust.FileTrust;
import io.kvorum.ring.Ring;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One attempt of an excluded node to return. It has the members close the exclusion, lets the check of old files do with
 * fewer witnesses, and then passes its number. Used on the coordinator's loop.
 */
final class ExclusionCheck implements CheckVariant {
    /** The node refuses requests while it fetches the writes that it missed. Anti-entropy brings the rest. */
    private static final long FETCH_MILLIS = 3_000;

    private final String self;

    /** This node's exclusion when the attempt began. */
    private final Exclusions.Entry exclusion;

    private final ExclusionMonitor.Host host;
    private final IncarnationMonitor incarnationMonitor;

    ExclusionCheck(String self, Exclusions.Entry exclusion, ExclusionMonitor.Host host) {
        this.self = self;
        this.exclusion = exclusion;
        this.host = host;
        this.incarnationMonitor = host.members().incarnationMonitor();
    }

    private Ring ring() {
        return host.members().membership().ring();
    }

    /** Has the members close this node's exclusion, and inherits their promise floors, horizons and incarnations. */
    @Override
    public Future<Boolean> prepare() {
        return host.statuses().ofOthers().compose(others -> {
            if (!new ExclusionEvidence(self, exclusion, others).isClosedForAllKeys(ring())) {
                return Future.succeededFuture(false);
            }
            inheritIncarnations(others);
            return host.room().write(() -> inheritHorizons(others)).map(true);
        });
    }

    private Future<Void> inheritHorizons(Map<String, PurgeStatus> others) {
        return Future.all(others.values().stream()
                        .map(status -> host.storage().inherit(status.horizon()))
                        .toList())
                .mapEmpty();
    }

    /** This node would otherwise vouch for a member's files from before the purges that it has missed. */
    private void inheritIncarnations(Map<String, PurgeStatus> others) {
        for (PurgeStatus status : others.values()) {
            new TreeMap<>(status.incarnations()).forEach(incarnationMonitor::inherit);
        }
    }

    @Override
    public boolean hasMissedPurges() {
        return true;
    }

    @Override
    public Shortcuts shortcuts(Layout layout, Map<String, PurgeStatus> others) {
        FileTrust trust = incarnationMonitor.trust();
        if (host.transfer().isRebuilding()) {
            return Shortcuts.NONE;
        }
        return trust.awaitsMembers()
                ? new Unvouched()
                : new Vouched(new ExclusionEvidence(self, exclusion, others), layout, !trust.isCheckingInFull());
    }

    private record Unvouched() implements Shortcuts {
        @Override
        public boolean awaitVouchers() {
            return true;
        }
    }

    private record Vouched(ExclusionEvidence evidence, Layout layout, boolean areFilesLatest) implements Shortcuts {
        /**
         * For this node's own keys one witness fewer is enough, because each holds the writes that only this node and one other
         * acknowledged. Nobody has compared the keys that a change of members took from this node.
         */
        @Override
        public List<String> witnesses(String key, List<String> replicas) {
            boolean isOwn = layout.ring().replicas(key).contains(evidence.self());
            int needed = layout.spec().n() - layout.spec().majority() + (isOwn ? 0 : 1);
            List<String> compared =
                    replicas.stream().filter(evidence::isWitness).toList();
            return compared.size() < needed ? List.of() : compared;
        }

        @Override
        public boolean ruleOutPurges(List<String> replicas) {
            return areFilesLatest && replicas.stream().anyMatch(evidence::rulesOutPurges);
        }
    }

    @Override
    public Future<Void> conclude(Scope attempt) {
        return attempt.guard(fetchMissed(attempt))
                .compose(fetched -> host.room().write(() -> incarnationMonitor.pass(exclusion.number())));
    }

    /**
     * Fetches the writes that this node missed. Afterwards its new promise floor would refuse each reserved value, which
     * would cost a round. This only saves work, so the first failure or {@link #FETCH_MILLIS} ends it.
     */
    private Future<Void> fetchMissed(Scope attempt) {
        if (host.transfer().isRebuilding() || !host.transfer().awaited().isEmpty()) {
            return Future.succeededFuture();
        }
        return host.statuses()
                .ofOthers()
                .compose(others -> attempt.inChild(scope -> {
                    Promise<Void> ended = Promise.promise();
                    scope.after(FETCH_MILLIS, ended::tryComplete);
                    List<String> sources = others.keySet().stream()
                            .filter(node -> others.get(node).servesItsKeys())
                            .toList();
                    host.transfer()
                            .fetchMissing(
                                    scope,
                                    TaskKind.ANTI_ENTROPY,
                                    ring().rangesOf(self),
                                    sources,
                                    host.transfer().ports().merge(),
                                    failure -> {
                                        if (!ReplicaFailures.is(failure, FailureCode.OVERLOADED)) {
                                            ended.tryComplete();
                                        }
                                    })
                            .onComplete(fetched -> ended.tryComplete());
                    return ended.future();
                }));
    }
}
