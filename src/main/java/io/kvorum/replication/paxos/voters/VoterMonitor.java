package io.kvorum.replication.paxos.voters;

import io.kvorum.cluster.Backoff;
import io.kvorum.cluster.ElectedLayout;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.VoterList;
import io.kvorum.cluster.VoterLists;
import io.kvorum.cluster.VoterState;
import io.kvorum.cluster.VotingRights;
import io.kvorum.cluster.VotingStatus;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Entropy;
import io.kvorum.port.Scheduler;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.members.Members;
import io.kvorum.replication.paxos.voters.VoterMessages.ElectionReply;
import io.kvorum.replication.paxos.voters.VoterMessages.ElectionRequest;
import io.kvorum.replication.paxos.voters.VoterMessages.Pull;
import io.kvorum.replication.paxos.voters.VoterMessages.Report;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Placement;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Level;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;

/**
 * Makes the voter list follow the member list. Whenever this node has news it tells the others, and takes the step that their answers
 * allow ({@link StatusTally}). A cluster at rest sends nothing.
 */
public final class VoterMonitor {
    /** For so many beats after news or a refusal, what failed is tried again with each. A change that takes longer is waiting. */
    private static final int EAGER_BEATS = 8;

    /** Later it is tried with one of so many. */
    private static final int SLOW_BEATS = 10;

    /** Five minutes. Nodes that have left are called no longer, until there is news or a refusal. */
    private static final int PATIENT_BEATS = 600;

    private static final long FIRST_RETRY_MILLIS = 100;
    private static final long MAX_RETRY_MILLIS = 2_000;

    private final Host host;
    private final VoterPorts ports;
    private final VoterFile file;
    private final StatusExchange exchange;
    private final Election election;
    private final Backoff backoff;
    private final Map<Long, ReservedKeyTransfer> transfers = new TreeMap<>();
    private Report told;
    private String warned;
    private KeyRanges lostKeys = KeyRanges.NONE;
    private long beats;
    private long newsBeat;
    private long refusalBeat = -PATIENT_BEATS;
    private int failedElections;
    private boolean electing;
    private boolean stepDue;
    private boolean stopped;

    /** These three are read by scrapes of the metrics. */
    private volatile VotingStatus status;

    private volatile boolean awaitsConfirmation;
    private final LongAdder refusals = new LongAdder();

    /**
     * The node that the watch is a part of.
     *
     * @param placement as configured; an elected layout may have another N
     */
    public record Host(
            ReplicationSettings settings,
            Placement placement,
            Members members,
            LayoutProposer moves,
            Scheduler scheduler,
            Entropy entropy) {
        String id() {
            return settings.self();
        }

        Topology topology() {
            return members.membership().topology();
        }

        int n() {
            return members.membership().layout().spec().n();
        }

        /** Whether all members know conditional writes; nothing is sent or written before. */
        boolean levelReached() {
            return members.levels().isReached(Level.CONDITIONAL_WRITES);
        }

        /** Whether it is known if the node holds what it once acknowledged. */
        boolean trusted() {
            return members.incarnationMonitor().isConfirmed();
        }
    }

    /** @param stored as it is on disk; null when there is nothing */
    public VoterMonitor(Host host, VoterState stored, VoterPorts ports) {
        this.host = host;
        this.ports = ports;
        this.file = new VoterFile(host.id(), host.placement(), stored, this::save, host.entropy(), this::advance);
        this.exchange = new StatusExchange(this::exchange, this::advance);
        this.election = new Election(file, ports::propose);
        this.backoff = new Backoff(FIRST_RETRY_MILLIS, MAX_RETRY_MILLIS, host.entropy());
    }

    /**
     * Nobody asks a node that has left before reserved keys are purged. If it came back with its copies, they would undo deletes. So they
     * go before it remembers the list, and thereby before it can become a voter again. Where siblings are kept, reserved keys are
     * keys like all others.
     */
    private Future<Void> save(VoterState next) {
        VoterState now = state();
        return now != null
                        && host.settings().policy() == ConflictPolicy.LWW
                        && now.lists().releases(host.id(), next.lists())
                ? ports.discardReservedKeys().compose(discarded -> ports.save(next))
                : ports.save(next);
    }

    VoterFile file() {
        return file;
    }

    VoterState state() {
        return file.state();
    }

    /** Null while not all members know conditional writes. Callable from any thread. */
    public VotingStatus status() {
        return status;
    }

    /** Whether this node waits for voters that are lost, so that an operator has to act. Callable from any thread. */
    public boolean awaitsConfirmation() {
        return awaitsConfirmation;
    }

    /** How often this node had no voters for a round, or no vote in it. Callable from any thread. */
    public long refusals() {
        return refusals.sum();
    }

    private boolean takesPart() {
        return !stopped && host.levelReached() && host.trusted() && state() != null;
    }

    private Report report() {
        Topology topology = host.topology();
        return new Report(
                state().rights(),
                topology.memberIds(),
                topology.departed().size(),
                host.moves().readiness());
    }

    /** This node lost data, and with them its vote. */
    public void lost() {
        file.lose();
    }

    /** Completes when the next start cannot take this node for the voter that it was before a loss. */
    public Future<Void> saveLoss() {
        return file.saveLoss();
    }

    /** Begins nothing new. */
    public void stop() {
        stopped = true;
        transfers.values().forEach(ReservedKeyTransfer::stop);
    }

    /** To be called twice a second: what failed is tried again. */
    public void beat() {
        long quiet = ++beats - Math.max(newsBeat, refusalBeat);
        if (takesPart() && (quiet <= EAGER_BEATS || beats % SLOW_BEATS == 0)) {
            Topology topology = host.topology();
            StatusTally tally = exchange.tally(report());
            // A node that has left still takes clients' requests, and nobody tells it of later lists.
            boolean curious = !tally.isAtRest() || !topology.isMember(host.id());
            exchange.askAgain(node -> topology.isNode(node) ? curious || !tally.answers(node) : quiet <= PATIENT_BEATS);
            transfers.values().forEach(ReservedKeyTransfer::tryAgain);
        }
        advance();
    }

    /** To be called when something has changed that the {@link Host} tells. */
    public void advance() {
        if (!stepDue && !stopped && host.levelReached()) {
            stepDue = true;
            host.scheduler().after(0, this::step);
        }
    }

    private void step() {
        stepDue = false;
        if (!takesPart()) {
            if (!stopped && host.trusted() && file.isIdle()) {
                file.create();
            }
            lostKeys = KeyRanges.NONE;
            show(VoterLists.NONE, StallReason.STARTING);
            return;
        }
        if (!state().lists().isEmpty()) {
            host.members().membership().adopt(state().lists().inForce().layout());
        }
        Report own = report();
        noteNews(own);
        exchange.tell(others(own), own);
        StatusTally tally = exchange.tally(own);
        receive(tally);
        if (file.isIdle()) {
            decide(tally);
        }
        List<String> troubles = transfers.values().stream()
                .flatMap(ReservedKeyTransfer::troubles)
                .distinct()
                .toList();
        lostKeys = tally.hasEnoughMembers(host.n()) ? LostVoters.keys(tally, host.placement()) : KeyRanges.NONE;
        show(own.lists(), StallReason.of(tally, host.n(), lostKeys, troubles));
    }

    private void noteNews(Report own) {
        if (!own.lists().isEmpty() && (told == null || !told.lists().endsLike(own.lists()))) {
            failedElections = 0;
            ports.changed(own.lists());
        }
        if (!own.equals(told)) {
            told = own;
            newsBeat = beats;
        }
    }

    /** The other members, the joining nodes, and the voters that may still have to vote or to give keys. */
    private Set<String> others(Report own) {
        Set<String> nodes = new TreeSet<>(host.topology().nodeIds());
        own.lists().lists().forEach(list -> nodes.addAll(list.ids()));
        nodes.remove(host.id());
        return nodes;
    }

    private void receive(StatusTally tally) {
        transfers.values().stream()
                .filter(transfer -> !transfer.isNeededBy(state()))
                .forEach(ReservedKeyTransfer::stop);
        transfers.values().removeIf(transfer -> !transfer.isNeededBy(state()));
        for (long number : tally.own().rights().lacking().keySet()) {
            transfers
                    .computeIfAbsent(number, first -> new ReservedKeyTransfer(number, file, ports, this::advance))
                    .advance(tally, host.placement(), host.members().readGate().isClosed());
        }
    }

    private void decide(StatusTally tally) {
        if (tally.mayFound(host.n())
                && tally.mayKnowOfSwitch(host.topology().layout()).isEmpty()) {
            file.learn(tally.founding(!tally.lists().isEmpty(), host.topology(), host.entropy()));
        } else if (!tally.lists().isSettled() && tally.allHaveReceived()) {
            file.learn(tally.lists().asSettled());
        } else if (!electing && nextList(tally) != null) {
            electing = true;
            // Proposers that begin together refuse each other, so all but one wait a moment.
            boolean leads = failedElections == 0
                    && (host.moves().isAsked()
                            || tally.supporters().get(0).equals(tally.own().voter()));
            host.scheduler().after(leads ? 0 : backoff.delayMillis(failedElections + 1), this::elect);
        }
    }

    private VoterList nextList(StatusTally tally) {
        if (tally.lists().isEmpty()) {
            return null;
        }
        ElectedLayout successor = host.moves().successor(tally.forMoves(host.topology()));
        return tally.lists().inForce().has(tally.own().voter()) || host.moves().isAsked()
                ? tally.nextList(host.n(), state().acceptorState().accepted(), host.topology(), successor)
                : null;
    }

    private void elect() {
        VoterList wish = takesPart() ? nextList(exchange.tally(report())) : null;
        if (wish == null) {
            electing = false;
            return;
        }
        election.propose(wish).onComplete(ended -> {
            electing = false;
            failedElections = ended.succeeded() ? 0 : failedElections + 1;
            advance();
        });
    }

    private void show(VoterLists lists, StallReason found) {
        String name = lists.isEmpty() ? null : lists.name();
        if (found == null) {
            warned = null;
            awaitsConfirmation = false;
            status = new VotingStatus(name, VotingStatus.READY, null);
            return;
        }
        StallReason stallReason = file.isFailing() ? StallReason.DISK : found;
        boolean moves =
                beats - newsBeat <= EAGER_BEATS || transfers.values().stream().anyMatch(ReservedKeyTransfer::isFlowing);
        status = new VotingStatus(
                name,
                moves && stallReason.mayPass() ? VotingStatus.CHANGING : VotingStatus.WAITING,
                stallReason.text());
        awaitsConfirmation = !moves && stallReason.needsConfirmation();
        boolean refuses = !moves && beats - refusalBeat <= EAGER_BEATS;
        if ((awaitsConfirmation || refuses) && !stallReason.text().equals(warned)) {
            warned = stallReason.text();
            ports.stalled(warned);
        }
    }

    /** The refusal of a round, which says what is waited for. */
    KvorumException refuse(String what) {
        refusals.increment();
        refusalBeat = beats;
        String why = status == null || status.detail() == null
                ? " while the cluster is updating its list of voting nodes. Try again"
                : ". " + status.detail();
        return new KvorumException(FailureCode.VOTERS_UNAVAILABLE, "Node " + host.id() + " " + what + why);
    }

    /** Adds the remedy to any 503 or 504 of a key whose voters are lost. Most requests of a busy key time out in a queue, and see no vote. */
    Throwable explained(String key, Throwable failure) {
        return failure instanceof KvorumException refusal
                        && (refusal.code().status() == 503 || refusal.code() == FailureCode.OUTCOME_UNKNOWN)
                        && lostKeys.contains(key)
                ? new KvorumException(
                        refusal.code(), StallReason.withConfirmation(refusal.getMessage()), refusal.facts())
                : failure;
    }

    /** Yields the node's answer once its lists are learnt, as far as the disk takes them; null when it gives none. */
    private Future<Report> exchange(String node, Report own) {
        return ports.exchange(node, own)
                .otherwiseEmpty()
                .compose(theirs -> theirs == null || !takesPart()
                        ? Future.succeededFuture()
                        : learn(theirs).otherwiseEmpty().map(theirs));
    }

    /**
     * A node that is no member may belong to another cluster of the same name by now. It can tell how this node's lists go on, but
     * cannot replace them.
     */
    private Future<VoterState> learn(Report theirs) {
        Topology topology = host.topology();
        String node = theirs.voter().id();
        // No list names a joining node before its move, so it follows the
        // first member where that has founded another one.
        if (topology.hasApplied(host.id())
                && !topology.isReplica(host.id())
                && topology.memberIds().indexOf(node) == 0
                && theirs.lists().isRivalOf(state().lists())) {
            return file.change(now -> now.with(VotingRights.fresh(host.id(), theirs.lists(), host.entropy())));
        }
        boolean counts = state().lists().isEmpty()
                ? topology.knows(node)
                : topology.isMember(node) || theirs.lists().isInLineWith(state().lists());
        return file.learn(counts ? theirs.lists() : VoterLists.NONE);
    }

    /** Answers another node's report with this one's; with null while this node cannot take part. */
    public Future<Report> hear(Report theirs) {
        if (!takesPart()) {
            advance();
            return Future.succeededFuture();
        }
        return learn(theirs).otherwiseEmpty().map(learnt -> {
            exchange.calledBy(theirs);
            advance();
            return takesPart() ? report() : null;
        });
    }

    /** Answers a step of an election; with null while this node cannot take part. */
    public Future<ElectionReply> consider(ElectionRequest request) {
        return takesPart()
                ? election.consider(request)
                        .map(reply -> takesPart() ? reply : null)
                        .otherwiseEmpty()
                : Future.succeededFuture();
    }

    /** Whether this node's reserved keys count for the one who asks so. */
    public boolean gives(Pull pull) {
        return takesPart()
                && state().voter().equals(pull.from())
                && StatusTally.gives(state().lists(), pull.number(), pull.list());
    }

    /**
     * Makes the members the voters without an election: an operator has declared that no other node will ever run with its data.
     *
     * @return completes when the list is on this node's disk; fails, with nothing changed, unless all members answer
     */
    public Future<Void> confirm() {
        if (!takesPart()) {
            StallReason stallReason = file.isFailing() ? StallReason.DISK : StallReason.STARTING;
            return Future.failedFuture(new KvorumException(FailureCode.NOT_READY, stallReason.text()));
        }
        Report own = report();
        List<Future<Report>> answers =
                others(own).stream().map(node -> exchange(node, own)).toList();
        return Future.all(answers).compose(all -> {
            if (!takesPart()) {
                return confirm();
            }
            StatusTally tally = StatusTally.of(
                    report(), answers.stream().map(Future::result).toList());
            return Confirmation.isNeeded(tally, host.n())
                    ? file.learn(tally.founding(true, host.topology(), host.entropy()))
                            .mapEmpty()
                    : Future.succeededFuture();
        });
    }
}
