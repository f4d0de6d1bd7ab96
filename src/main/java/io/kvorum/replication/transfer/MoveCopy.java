package io.kvorum.replication.transfer;

import io.kvorum.cluster.Member;
import io.kvorum.cluster.Move;
import io.kvorum.cluster.Readiness;
import io.kvorum.cluster.Topology;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Layout;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.RingMembers;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;

/**
 * Copies the keys that a move assigns to this node from all their current replicas. A source responds only once the
 * move is on its disk, so it delivers every write that it acknowledged without knowing of the move. Later writes reach
 * a quorum of the next replicas anyway.
 */
public final class MoveCopy {
    private final Move move;
    private final KeyRanges wanted;
    private final List<Member> sources;
    private final TransferRun run;
    private boolean lacksRoom;

    /**
     * Creates the copy without sending anything.
     *
     * @param member looks up a node's current address; yields null if the node is no longer a member
     * @param whenChanged called when {@link #state} may have changed
     */
    public MoveCopy(
            String self,
            Topology topology,
            Layout layout,
            RangeTransfer.Ports ports,
            Function<String, Member> member,
            Runnable whenChanged) {
        move = topology.layout().next();
        wanted = wanted(self, layout);
        sources = topology.members().stream()
                .filter(source -> !source.id().equals(self)
                        && !layout.ring().rangesOf(source.id()).within(wanted).isEmpty())
                .toList();
        TransferRequest request = new TransferRequest(self, move.members(), RingMembers.NONE, move.epoch(), wanted);
        Function<List<Record>, Future<Void>> merge =
                records -> ports.merge().apply(records).onFailure(refusal -> {
                    lacksRoom |= ReplicaFailures.isFull(refusal);
                    whenChanged.run();
                });
        run = new TransferRun(
                new TransferRun.Sources(request, sources, sources.size()),
                new RangeTransfer.Ports(
                        ports.store(),
                        ports.source(),
                        merge,
                        ports.inheritHorizon(),
                        ports.renewActor(),
                        ports.scheduler(),
                        ports.backoff(),
                        ports.listener()),
                member,
                whenChanged);
    }

    /**
     * The ranges to copy. A continuing replica copies too, unless N and W are unchanged: going from five copies to
     * three could otherwise leave a write on only one.
     */
    private static KeyRanges wanted(String self, Layout layout) {
        QuorumSpec present = layout.spec();
        QuorumSpec next = layout.next().spec();
        KeyRanges all = layout.next().ring().rangesOf(self);
        return present.n() == next.n() && present.w() == next.w()
                ? all.minus(layout.ring().rangesOf(self))
                : all;
    }

    public void start() {
        run.start();
    }

    public void stop() {
        run.stop();
    }

    public Move move() {
        return move;
    }

    public List<Member> sources() {
        return sources;
    }

    /** The key ranges that are being copied. */
    public KeyRanges ranges() {
        return wanted;
    }

    /** The number of records received so far, from all sources together. */
    public long records() {
        return run.records();
    }

    public Readiness.Copy state() {
        if (run.isReceived()) {
            return Readiness.Copy.DONE;
        }
        return lacksRoom ? Readiness.Copy.NO_ROOM : Readiness.Copy.OPEN;
    }
}
