package io.kvorum.replication.transfer;

import io.kvorum.cluster.Member;
import io.kvorum.cluster.Move;
import io.kvorum.cluster.Readiness;
import io.kvorum.cluster.Topology;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.BackgroundContext;
import io.kvorum.replication.Layout;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.Scope;
import io.kvorum.replication.task.TaskKind;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Ring;
import io.kvorum.ring.RingMembers;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Copies the keys that a move assigns to this node from all their current replicas that are not absent. A source
 * responds only once the move is on its disk, so it delivers every write that it acknowledged without knowing of the
 * move. Later writes reach a quorum of the next replicas anyway.
 */
public final class MoveCopy {
    private final BackgroundContext context;
    private final String self;
    private final Move move;
    private final RangeTransfer.Ports ports;
    private final Function<String, Member> member;
    private final Runnable whenChanged;
    private final List<Pull> pulls = new ArrayList<>();
    private KeyRanges wanted = KeyRanges.NONE;
    /** The absent members for which {@link #pulls} were chosen; null before the first call of {@link #follow}. */
    private List<String> absent;

    /** Null while nothing is left to copy. */
    private TransferProgress progress;

    /** Whether records have been refused for lack of space, and none have been stored since. */
    private boolean lacksRoom;

    /** The transfer of some key ranges from one source. */
    public static final class Pull {
        private final Scope scope;
        private final Member source;
        private final KeyRanges ranges;
        private final TransferRun run;

        private Pull(Scope scope, Member source, KeyRanges ranges, TransferRun run) {
            this.scope = scope;
            this.source = source;
            this.ranges = ranges;
            this.run = run;
        }

        public Member source() {
            return source;
        }

        /** The requested ranges that the source replicates. */
        public KeyRanges ranges() {
            return ranges;
        }
    }

    /**
     * Creates the copy without sending anything.
     *
     * @param member looks up a node's current address; yields null if the node is no longer a member
     * @param whenChanged called when {@link #state} may have changed
     */
    public MoveCopy(
            BackgroundContext context,
            Move move,
            RangeTransfer.Ports ports,
            Function<String, Member> member,
            Runnable whenChanged) {
        this.context = context;
        this.self = context.settings().self();
        this.move = move;
        this.member = member;
        this.whenChanged = whenChanged;
        Function<List<Record>, Future<Void>> merge = records -> ports.merge()
                .apply(records)
                .onSuccess(stored -> lacksRoom &= records.isEmpty())
                .onFailure(refusal -> {
                    lacksRoom |= ReplicaFailures.isFull(refusal);
                    whenChanged.run();
                });
        this.ports = ports.withMerge(merge);
    }

    /**
     * Starts the copy, or adapts it to members that have become absent since. Whatever has been copied is kept.
     *
     * @return the pulls that this call has started
     */
    public List<Pull> follow(Topology topology, Layout layout) {
        if (topology.layout().absent().equals(absent)) {
            return List.of();
        }
        absent = topology.layout().absent();
        Predicate<Pull> isFromAbsent = pull -> absent.contains(pull.source.id());
        pulls.stream().filter(isFromAbsent).forEach(pull -> pull.scope.close());
        pulls.removeIf(isFromAbsent);

        KeyRanges more = wanted(layout).minus(wanted);
        wanted = wanted.plus(more);
        TransferRequest request = new TransferRequest(self, move.members(), RingMembers.NONE, move.epoch(), more);
        if (!more.isEmpty()) {
            beginTask(layout.ring());
            progress.want(more, layout.ring().rangesOf(self));
        }
        TransferRun.Wanted records = new TransferRun.Wanted(request, more, progress);
        List<Pull> added = new ArrayList<>();
        for (Member source : topology.members()) {
            KeyRanges held = layout.ring().rangesOf(source.id()).within(more);
            if (!held.isEmpty() && !source.id().equals(self) && !absent.contains(source.id())) {
                TransferRun.Sources one = new TransferRun.Sources(records, List.of(source), 1);
                Scope scope = context.scope().child();
                added.add(new Pull(scope, source, held, new TransferRun(scope, one, ports, member, this::pullEnded)));
            }
        }
        pulls.addAll(added);
        added.forEach(pull -> pull.run.start());
        endTaskIfDone();
        return added;
    }

    private void beginTask(Ring ring) {
        if (progress == null) {
            progress = new TransferProgress(context, TaskKind.MOVE, ring::rangesOf, ports);
        }
    }

    private void pullEnded() {
        endTaskIfDone();
        whenChanged.run();
    }

    private void endTaskIfDone() {
        if (progress != null && state() == Readiness.Copy.DONE) {
            progress.finish();
            progress = null;
        }
    }

    /**
     * The ranges to copy. A continuing replica copies too if N or W changes: going from five copies to three could
     * otherwise leave a write on only one. It also copies the keys that it will share with an absent member, because
     * that member copies nothing, and yet counts as a replica when it returns.
     */
    private KeyRanges wanted(Layout layout) {
        QuorumSpec present = layout.spec();
        QuorumSpec next = layout.next().spec();
        Ring ring = layout.next().ring();
        KeyRanges ofAbsent =
                KeyRanges.inAtLeast(1, absent.stream().map(ring::rangesOf).toList());
        return present.n() == next.n() && present.w() == next.w()
                ? ring.rangesOf(self).minus(layout.ring().rangesOf(self).minus(ofAbsent))
                : ring.rangesOf(self);
    }

    public Move move() {
        return move;
    }

    /** Whether any other node has keys for this one. */
    public boolean hasSources() {
        return !pulls.isEmpty();
    }

    /** The number of records received so far, from all sources together. */
    public long records() {
        return pulls.stream().mapToLong(pull -> pull.run.records()).sum();
    }

    /** An estimate of how much has been copied from sources that made offers, from 0 to 1. */
    public double share() {
        return progress == null ? 1 : progress.share();
    }

    public Readiness.Copy state() {
        if (pulls.stream().allMatch(pull -> pull.run.isReceived())) {
            return Readiness.Copy.DONE;
        }
        return lacksRoom ? Readiness.Copy.NO_ROOM : Readiness.Copy.OPEN;
    }
}
