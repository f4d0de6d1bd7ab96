package io.kvorum.replication.exclusion;

import io.kvorum.cluster.Exclusion;
import io.kvorum.cluster.Exclusions;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.replication.BackgroundContext;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.Scope;
import io.kvorum.replication.Subsystem;
import io.kvorum.replication.TopologyListener;
import io.kvorum.replication.members.IncarnationMonitor;
import io.kvorum.replication.members.Members;
import io.kvorum.replication.quarantine.CheckVariant;
import io.kvorum.replication.quarantine.OldFiles;
import io.kvorum.replication.quarantine.PurgeStatus;
import io.kvorum.replication.quarantine.PurgeStatuses;
import io.kvorum.replication.quarantine.RoomWait;
import io.kvorum.replication.task.TaskKind;
import io.kvorum.replication.transfer.RangeTransfer;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Ring;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Excludes a member that all others have found silent, and prepares the purges without it.
 *
 * <p>An acknowledged write may be on only one of the live replicas and the silent one. So once all live members have
 * opened the same exclusion, each fetches what its fellow replicas hold. It then has every acknowledged write, and can
 * later tell the returning member by itself which values were purged. Used on the coordinator's loop.
 */
public final class ExclusionMonitor implements Subsystem, TopologyListener {

    private final BackgroundContext context;
    private final String self;
    private final Host host;
    private final IncarnationMonitor incarnationMonitor;
    private final OpenExclusion exclusion;
    private final PurgeStatuses statuses;
    private Future<?> round = Future.succeededFuture();

    /** The latest calls to the excluded members that are up. */
    private Future<?> polls = Future.succeededFuture();

    /** The excluded members whose latest status said that they are full. */
    private final Set<String> full = new HashSet<>();

    /** The latest exclusion for which a comparison has begun; null before the first. */
    private Exclusion comparedFor;

    /** The lifetime of that comparison. */
    private Scope comparing;

    /** The keys that it is fetching. */
    private KeyRanges fetching = KeyRanges.NONE;

    /**
     * The other parts of the node that this package uses.
     *
     * @param missed told of each member that may lack records for which no hint exists
     */
    public record Host(
            Members members,
            RangeTransfer transfer,
            OldFiles.Storage storage,
            PurgeStatuses statuses,
            RoomWait room,
            OpenExclusion exclusion,
            Consumer<String> missed) {}

    public ExclusionMonitor(BackgroundContext context, Host host) {
        this.context = context;
        this.self = context.settings().self();
        this.host = host;
        this.incarnationMonitor = host.members().incarnationMonitor();
        this.exclusion = host.exclusion();
        this.statuses = host.statuses();
        this.comparing = context.scope().child();
        incarnationMonitor.onExclusionsHeard(this::heard);
    }

    /**
     * Whether this node may agree to a purge of these keys.
     *
     * @param withoutOrNull the exclusion that the purge names
     */
    public boolean allowsPurge(Exclusion withoutOrNull, List<String> keys) {
        // A value that is being fetched would undo the purge of its key.
        return (withoutOrNull == null || withoutOrNull.equals(exclusion.inForce()))
                && keys.stream().noneMatch(fetching::contains);
    }

    /** The variant in which this node must check its files now. */
    public CheckVariant checkVariant() {
        Exclusions exclusions = incarnationMonitor.exclusions();
        return exclusions.excludes(self) ? new ExclusionCheck(self, exclusions.of(self), host) : CheckVariant.OLD_FILES;
    }

    /** A restart has closed any exclusion, so there is nothing to resume. */
    @Override
    public void start(Topology inForce, Ring ring) {}

    @Override
    public void tick() {
        Topology topology = host.members().membership().topology();
        topology.memberIds().stream()
                .filter(node -> !context.ports().replicas().isUp(node))
                .forEach(exclusion::noteDown);
        if (polls.isComplete() && incarnationMonitor.exclusions().excludesAny()) {
            polls = Future.join(statuses.reachable().stream()
                    .filter(member -> incarnationMonitor.exclusions().excludes(member.id()))
                    .map(this::poll)
                    .toList());
        }
        Exclusion opened = exclusion.opened();
        if (opened == null || !opened.equals(comparedFor)) {
            comparing.close();
        }
        String silent = exclusion.silent();
        if (silent != null && round.isComplete()) {
            round = context.scope()
                    .guard(incarnationMonitor.requireSaved().compose(saved -> statuses.ofOthers()))
                    .onSuccess(others -> {
                        if (silent.equals(exclusion.silent()) && Objects.equals(opened, exclusion.opened())) {
                            others.remove(silent);
                            step(silent, opened, others);
                        }
                    });
        }
    }

    /** Asks an excluded member whether it is stalled. One whose disk is completely full cannot even report its status. */
    private Future<?> poll(Member member) {
        String node = member.id();
        return context.scope().guard(statuses.of(member).otherwiseEmpty()).onSuccess(status -> {
            boolean isFull = status != null && node.equals(status.silent());
            if ((isFull || status == null) && incarnationMonitor.exclusions().excludes(node)) {
                exclusion.noteStalled(node);
            } else {
                exclusion.endStall(node);
                full.remove(node);
            }
            if (isFull && full.add(node)) {
                context.ports().listener().excludedNodeIsFull(node);
            }
        });
    }

    private void step(String silent, Exclusion openedOrNull, Map<String, PurgeStatus> others) {
        List<String> live = host.members().membership().topology().memberIds().stream()
                .filter(node -> !node.equals(silent))
                .toList();
        if (!live.stream().allMatch(node -> node.equals(self) || others.containsKey(node))) {
            return;
        }
        boolean areAllReady = others.values().stream().allMatch(status -> silent.equals(status.silent()));
        if (openedOrNull == null) {
            if (areAllReady && live.get(0).equals(self)) {
                propose(silent);
            }
        } else if (!areAllReady || !others.values().stream().allMatch(status -> hasOpened(status, openedOrNull))) {
            exclusion.close();
        } else if (!openedOrNull.equals(comparedFor)) {
            compare(openedOrNull, live);
        }
    }

    private static boolean hasOpened(PurgeStatus status, Exclusion opened) {
        return status.isOpen() && status.exclusions().of(opened.node()).number() == opened.number();
    }

    private void propose(String silent) {
        Exclusions before = incarnationMonitor.exclusions();
        incarnationMonitor.changeExclusions(
                before.withNumber(silent, before.of(silent).number() + 1));
        heard(before);
    }

    private void heard(Exclusions before) {
        Exclusions now = incarnationMonitor.exclusions();
        if (host.transfer().isRebuilding()
                || !host.members().membership().topology().isMember(self)) {
            incarnationMonitor.changeExclusions(now.forgetting());
        }
        for (String node : now.nodes()) {
            if (now.of(node).passed() > before.of(node).passed()) {
                exclusion.endStall(node);
            }
            long number = now.of(node).number();
            if (number > before.of(node).number() && node.equals(exclusion.silent())) {
                exclusion.open(new Exclusion(node, number));
            }
            if (now.excludes(node) != before.excludes(node)) {
                context.ports().listener().exclusionChanged(node, now.excludes(node));
                host.missed().accept(node);
            }
        }
    }

    private void compare(Exclusion opened, List<String> live) {
        Ring ring = host.members().membership().ring();
        comparedFor = opened;
        comparing = comparing.renew();
        Scope scope = comparing;
        fetching = ring.rangesOf(self).within(ring.rangesOf(opened.node()));
        scope.onClose(() -> fetching = KeyRanges.NONE);
        Promise<Throwable> refused = Promise.promise();
        refused.future().onSuccess(first -> context.ports().listener().comparisonHeldUp(opened.node(), first));
        host.transfer()
                .fetchMissing(scope, TaskKind.ANTI_ENTROPY, fetching, live, this::store, failure -> {
                    if (ReplicaFailures.isFull(failure)) {
                        refused.tryComplete(failure);
                    }
                })
                .onSuccess(fetched -> storeComparison(opened, scope));
    }

    /**
     * A full node gets room only from the purges that wait for this comparison. It therefore does without the records that
     * have ended, which no witness needs. Values may exceed the memory limit, but must leave the disk's reserve to deletes.
     */
    private Future<Void> store(List<Record> page) {
        Function<List<Record>, Future<Void>> merge = host.transfer().ports().merge();
        return merge.apply(page).recover(failure -> {
            if (!ReplicaFailures.isFull(failure)) {
                return Future.failedFuture(failure);
            }
            List<Record> values = page.stream()
                    .filter(record -> record.versioned().hasValue())
                    .toList();
            return ReplicaFailures.is(failure, FailureCode.MEMORY_FULL)
                    ? host.storage().receiveInReserve(values)
                    : merge.apply(values);
        });
    }

    private void storeComparison(Exclusion opened, Scope scope) {
        if (!opened.equals(exclusion.opened())) {
            return;
        }
        incarnationMonitor.changeExclusions(
                incarnationMonitor.exclusions().withCompared(opened.node(), opened.number()));
        scope.guard(incarnationMonitor.requireSaved()).onComplete(saved -> {
            scope.close();
            if (!opened.equals(exclusion.opened())) {
                return;
            }
            if (saved.succeeded()) {
                exclusion.compared();
                context.ports().listener().purgingWithout(opened.node());
            } else {
                exclusion.close();
            }
        });
    }

    @Override
    public void changed(Topology after, Ring before, Ring now) {
        if (!before.members().equals(now.members()) || !before.placement().equals(now.placement())) {
            exclusion.close();
            incarnationMonitor.changeExclusions(incarnationMonitor.exclusions().forgetting());
        }
    }
}
