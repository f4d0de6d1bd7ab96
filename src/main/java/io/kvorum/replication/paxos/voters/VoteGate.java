package io.kvorum.replication.paxos.voters;

import io.kvorum.cluster.Voter;
import io.kvorum.cluster.VoterList;
import io.kvorum.cluster.VoterLists;
import io.kvorum.cluster.VoterState;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.Layout;
import io.kvorum.replication.transfer.ReadGate;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Placement;
import io.kvorum.ring.Ring;
import io.kvorum.ring.RingMembers;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Tells Paxos rounds which nodes vote on a key, based on the state that {@link VoterMonitor} has on disk. It is
 * consulted for every step of a round, so it caches what it derives from that state.
 */
public final class VoteGate {
    private final VoterMonitor watch;
    private final Supplier<Layout> members;
    private final ReadGate readGate;
    private View view;

    /**
     * The replicas of a key under one voter list.
     *
     * @param list uniquely identifies the voter list, in at most 64 letters, digits, dots and dashes
     * @param layout a layout that gives the key the same replicas as the voter list
     * @param nodes in preference order. During a move, the current replicas are followed by the remaining replicas of
     *     the next layout
     */
    public record Electorate(String list, Layout layout, List<String> nodes) {}

    /** The values derived from one voter state and one member list. */
    private record View(
            VoterState state,
            Layout members,
            String list,
            Ring ring,
            boolean votersAreMembers,
            boolean isVoter,
            boolean isNextVoter,
            KeyRanges lacking,
            KeyRanges ofDeparted) {
        static View of(VoterState state, Layout members) {
            VoterLists lists = state.lists();
            RingMembers voters = lists.inForce().ringMembers();
            Placement placement = lists.inForce().placement(state.placement());
            boolean same = voters.equals(members.ring().members())
                    && placement.equals(members.ring().placement());
            return new View(
                    state,
                    members,
                    lists.id(lists.last()),
                    same ? members.ring() : placement.ring(0, voters),
                    same,
                    lists.inForce().has(state.voter()),
                    lists.inForce().nextVoters().contains(state.voter()),
                    state.rights().lacks(lists.last()),
                    ofDeparted(state, members));
        }

        /** The keys on which a departed node had a vote. It keeps them until a list without it has settled. */
        private static KeyRanges ofDeparted(VoterState state, Layout members) {
            VoterLists lists = state.lists();
            KeyRanges keys = KeyRanges.NONE;
            for (VoterList list : lists.lists()) {
                for (Voter voter : list.voters()) {
                    if (!members.ring().nodes().contains(voter.id())) {
                        keys = keys.plus(list.rangesOf(voter, state.placement()));
                    }
                }
            }
            return keys;
        }

        /**
         * The key's current replicas; null if the voter list and the member list disagree on them, or on the elected
         * layout.
         */
        List<String> replicas(String key) {
            List<String> voters = ring.replicas(key).nodes();
            return state.lists().inForce().layout().version() == members.version()
                            && (votersAreMembers
                                    || voters.equals(
                                            members.ring().replicas(key).nodes()))
                    ? voters
                    : null;
        }

        /**
         * Whether this node may vote on the key. A node that is a replica only in the next layout votes immediately
         * with what it has, because the current replicas have the rest.
         */
        boolean hasVote(String key) {
            String id = state.voter().id();
            List<String> present = replicas(key);
            if (present == null) {
                return false;
            }
            return present.contains(id)
                    ? isVoter && !lacking.contains(key)
                    : isNextVoter && members.next().ring().replicas(key).contains(id);
        }
    }

    /**
     * Creates the gate.
     *
     * @param members supplies the layout of the current member list
     */
    public VoteGate(VoterMonitor watch, Supplier<Layout> members, ReadGate readGate) {
        this.watch = watch;
        this.members = members;
        this.readGate = readGate;
    }

    /** The current derived values; null without a voter list. */
    @SuppressWarnings("ReferenceEquality") // a changed state is a new object, and comparing contents is costly
    private View view() {
        VoterState state = watch.state();
        if (state == null || state.lists().isEmpty()) {
            return null;
        }
        if (view == null || view.state() != state || view.members() != members.get()) {
            view = View.of(state, members.get());
        }
        return view;
    }

    /**
     * The acceptors of a Paxos round for the key that begins now.
     *
     * @throws KvorumException VOTERS_UNAVAILABLE if this node has no voter list, or its member list gives the key
     *     different replicas
     */
    public Electorate of(String key) {
        View now = view();
        List<String> replicas = now == null ? null : now.replicas(key);
        if (replicas == null) {
            throw watch.refuse("cannot yet serve conditional writes or linearizable reads");
        }
        return new Electorate(
                now.list(),
                now.members(),
                now.members().isMoving() ? now.members().replicas(key) : replicas);
    }

    /** Why this node cannot currently vote on the key under the given list; empty if it can. */
    public Optional<KvorumException> refusal(String list, String key) {
        View now = view();
        if (now == null || !now.list().equals(list)) {
            return Optional.of(watch.refuse("cannot take part in this request"));
        }
        if (!now.hasVote(key)) {
            return Optional.of(watch.refuse("cannot yet serve conditional writes or linearizable reads for this key"));
        }
        return readGate.refusal(key);
    }

    /**
     * Returns a function that names the list under which this node may vote on a key, both now and when the function is
     * called. A record that was read in between is as good as this node's vote on a Paxos read. The function returns
     * null if there is no such list, and during a move, when one majority is not enough.
     */
    public UnaryOperator<String> listsFromNow() {
        View before = view();
        if (before == null || before.members().isMoving()) {
            return key -> null;
        }
        return key -> before.hasVote(key) && refusal(before.list(), key).isEmpty() ? before.list() : null;
    }

    /** Wraps a response so that its failure names the remedy if the key's voters are lost. */
    public <T> Future<T> explaining(String key, Future<T> answer) {
        return answer.recover(failure -> Future.failedFuture(watch.explained(key, failure)));
    }

    /** Whether {@link #keepListDuring} is possible now. */
    public boolean canKeepList() {
        return watch.file().isIdle();
    }

    /** Prevents this node from adopting another voter list until the work has ended. */
    public void keepListDuring(Future<?> work) {
        watch.file().pinDuring(work);
    }

    /**
     * Whether the voters are the members, no reserved keys are on their way to this node, and no departed voter has kept
     * one of these keys. This does not wait for the list to settle, which a dead voter may prevent.
     */
    public boolean isAtRest(List<String> keys) {
        View now = view();
        return now != null
                && now.votersAreMembers()
                && !now.members().isMoving()
                && now.isVoter()
                && now.state().lists().settled() > 0
                && (keys.isEmpty() || !watch.isPulling())
                && keys.stream().noneMatch(now.ofDeparted()::contains);
    }

    /**
     * Selects the records that must stay, as of now, although the member list assigns their keys to other nodes. A
     * reserved record stays while this node may vote on it, or any voter may still have to receive it. Any thread may
     * call the result.
     */
    public Predicate<Record> kept() {
        View now = view();
        return record -> record.versioned().isReserved()
                && (now == null || !now.state().lists().isSettled() || now.replicas(record.key()) == null);
    }
}
