package io.kvorum.node;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.HandlerTable;
import io.kvorum.bus.NodeBus;
import io.kvorum.bus.Question;
import io.kvorum.cluster.Backoff;
import io.kvorum.cluster.ClusterClock;
import io.kvorum.cluster.Life;
import io.kvorum.cluster.Lives;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.peer.Introduction;
import io.kvorum.peer.PeerReplicas;
import io.kvorum.peer.Peers;
import io.kvorum.peer.Wire;
import io.kvorum.port.Entropy;
import io.kvorum.port.Scheduler;
import io.kvorum.replication.Coordinator;
import io.kvorum.replication.HeldKeys;
import io.kvorum.replication.LargeReads;
import io.kvorum.replication.Layout;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationListener;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.members.IncarnationWatch;
import io.kvorum.replication.members.LevelWatch;
import io.kvorum.replication.members.LocalMember;
import io.kvorum.replication.members.Membership;
import io.kvorum.replication.members.StartupGate;
import io.kvorum.replication.paxos.KeyQueues;
import io.kvorum.replication.paxos.Proposer;
import io.kvorum.replication.paxos.voters.VoteGate;
import io.kvorum.replication.paxos.voters.VoterWatch;
import io.kvorum.replication.paxos.voters.Voters;
import io.kvorum.replication.repair.AntiEntropy;
import io.kvorum.replication.repair.Cleanup;
import io.kvorum.replication.repair.Forgetting;
import io.kvorum.replication.repair.OpenPromises;
import io.kvorum.replication.repair.PurgeRequest;
import io.kvorum.replication.repair.Redelivery;
import io.kvorum.replication.repair.TombstonePurge;
import io.kvorum.replication.transfer.RangeTransfer;
import io.kvorum.replication.transfer.TransferListener;
import io.kvorum.version.Level;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Answers {@link CoordinatorMessages}: the coordinator, the membership and the links to the other nodes, wired to each
 * other and to the world by ports alone. Used on one loop.
 */
public final class CoordinatorService {
    private static final long HEARTBEAT_MILLIS = 500;
    /** By then all that are up have said which levels they speak. */
    private static final long LEVELS_MILLIS = 10_000;

    private static final long FIRST_RETRY_MILLIS = 200;
    private static final long MAX_RETRY_MILLIS = 5_000;

    private final KvorumConfig config;
    private final OwnStorage storage;
    private final StartingState starting;
    private final NodeView view;
    private final Ports ports;
    private final Listeners listeners;
    private final Membership membership;
    private final IncarnationWatch incarnations;
    private final LevelWatch levelWatch;
    private final LocalMember ownEntry;
    private final Peers peers;
    private final ClockWatch clocks;
    private final AntiEntropy antiEntropy;
    private final Cleanup cleanup;
    private final TombstonePurge purge;
    private final Forgetting forgetting;
    private final ClusterReservedKeys reservedKeys;
    private final Redelivery redelivery;
    private final OpenPromises openPromises;
    private final ClusterVoters voters;
    private final VoteGate voteGate;
    private final ClusterRounds rounds;
    private final Proposer proposer;
    private final Coordinator coordinator;
    private final RangeTransfer transfer;
    private final StartupGate startup;
    private final Introduction introduction;
    private final ClusterViews views;
    private final RequestService requests;
    private final HandlerTable matters;
    private Scheduler.Cancellable heartbeat = () -> {};

    /**
     * The world as the coordinator sees it.
     *
     * @param bus leads to this node's storage
     * @param wire leads to the other nodes
     * @param readBytes what reads of large records may take of the heap at present
     */
    public record Ports(
            NodeBus bus, Wire wire, Scheduler scheduler, ClusterClock clock, Entropy entropy, LongSupplier readBytes) {}

    /** Who is told of what happens inside. */
    public record Listeners(ReplicationListener replication, TransferListener transfer) {}

    /**
     * Wires everything; nothing is sent before {@link #start}.
     *
     * @param address this node's advertised address
     */
    public CoordinatorService(
            KvorumConfig config,
            StartingState starting,
            String address,
            NodeView view,
            Ports ports,
            Listeners listeners) {
        this.config = config;
        this.storage = new OwnStorage(ports.bus(), view.readGate(), ports.clock());
        this.starting = starting;
        this.view = view;
        this.ports = ports;
        this.listeners = listeners;
        membership = new Membership(
                starting.topology(), config.placement(), topology -> storage.save(StateFile.TOPOLOGY, topology));
        ReplicationSettings settings = NodeOptions.replication(config, ports.readBytes());
        incarnations = incarnations(settings);
        levelWatch = new LevelWatch(
                starting.topology(), starting.levels(), new ClusterLevels(storage, view, () -> voters().advance()));
        peers = new Peers(
                ports.wire(),
                NodeOptions.peers(config, address),
                membership,
                incarnations,
                levelWatch,
                ports.clock(),
                ports.scheduler()::soon,
                ports.entropy());
        clocks = new ClockWatch(config.node().id(), ports.clock(), peers, membership);
        openPromises = new OpenPromises(ports.scheduler(), this::rewrite);
        ReplicationPorts replication = replicationPorts();
        voters = new ClusterVoters(voterHost(), starting, storage, peers);
        voteGate = new VoteGate(voters(), membership::ring, view.readGate());
        rounds = rounds(voteGate, new KeyQueues(replication));
        antiEntropy = new AntiEntropy(settings, replication, storage::walk, membership::ring);
        cleanup = new Cleanup(settings, replication, storage::walk, this::giveAway, membership::ring);
        purge = new TombstonePurge(settings, replication, storage::tombstones, this::purge, membership::ring);
        forgetting = new Forgetting(settings, replication, storage::ended, storage::forget, membership::ring);
        redelivery = new Redelivery(
                settings, replication, node -> membership.topology().isMember(node), backoff(), antiEntropy::missed);
        LargeReads largeReads = new LargeReads(settings.readBytes());
        proposer = new Proposer(settings, replication, view::ring, rounds, redelivery, largeReads);
        coordinator = new Coordinator(settings, replication, view::ring, redelivery, proposer, largeReads);
        startup = new StartupGate(peers::pingAll, incarnations, storage::renewActor);
        requests = new RequestService(coordinator, proposer, startup, levelWatch, clocks, replication);
        introduction = new Introduction(config.cluster().join(), peers);
        views = new ClusterViews(config, membership, peers, ports.clock());
        transfer =
                new RangeTransfer(settings, config.placement(), starting.settled(), view.readGate(), transferPorts());
        reservedKeys = reservedKeys(settings, replication);
        ownEntry = new LocalMember(
                new Member(config.node().id(), address),
                () -> ClusterLevels.attributes(
                        levelWatch.levels(), config.node().zone(), config.tls().isOn()),
                membership);
        listenToMembers();
        matters = nodeHandlers();
        voters.addTo(matters);
    }

    private IncarnationWatch incarnations(ReplicationSettings settings) {
        return new IncarnationWatch(
                settings.self(),
                starting.topology(),
                starting.lives(),
                settings.spec().w(),
                new LivesOnDisk(),
                ports.entropy(),
                view.readGate(),
                this::behind);
    }

    private VoterWatch.Host voterHost() {
        return new VoterWatch.Host(
                config.node().id(),
                config.placement(),
                config.conflicts(),
                membership::topology,
                () -> levelWatch.isReached(Level.CONDITIONAL_WRITES),
                incarnations::isConfirmed,
                ports.scheduler(),
                ports.entropy());
    }

    private boolean purgesReservedKeys() {
        return levelWatch.isReached(Level.PROMISE_FLOOR);
    }

    private ClusterReservedKeys reservedKeys(ReplicationSettings settings, ReplicationPorts replication) {
        ClusterReservedKeys.State state = new ClusterReservedKeys.State(
                () -> purgesReservedKeys() && ports.clock().isConfirmed(),
                () -> voteGate.isAtRest() && transfer.isAtRest());
        return new ClusterReservedKeys(settings, replication, storage, peers, membership, state, coordinator::repair);
    }

    private Future<Boolean> giveAway(Replicas.Held held) {
        return voteGate.keeps(held.record()) ? Future.succeededFuture(false) : storage.remove(held);
    }

    private ReplicationPorts replicationPorts() {
        return new ReplicationPorts(
                new ClusterReplicas(config.node().id(), storage, new PeerReplicas(peers, ports.clock()), openPromises),
                ports.clock(),
                ports.scheduler(),
                listeners.replication());
    }

    private ClusterRounds rounds(Voters voters, KeyQueues queues) {
        return new ClusterRounds(
                config,
                voters,
                clocks,
                queues,
                storage,
                new PeerReplicas(peers, ports.clock()),
                this::purgesReservedKeys,
                ports.entropy());
    }

    private Future<?> rewrite(String key) {
        return proposer.rewrite(key);
    }

    /** In this order they hear of a change. */
    private void listenToMembers() {
        membership.addListener(ownEntry);
        // Before others see the topology: whoever knows the new one must find the read gate in step with it.
        membership.addListener(transfer);
        membership.addListener(incarnations);
        membership.addListener(levelWatch);
        membership.addListener(antiEntropy);
        membership.addListener(cleanup);
        membership.addListener((after, before, now) -> {
            view.show(new Layout(after, now));
            after.departed().forEach(redelivery::forget);
            voters().advance();
        });
    }

    private RangeTransfer.Ports transferPorts() {
        return new RangeTransfer.Ports(
                settled -> storage.save(StateFile.SETTLED, settled),
                peers::transfer,
                this::receive,
                storage::renewActor,
                ports.scheduler(),
                backoff(),
                listeners.transfer());
    }

    private Future<Void> receive(List<Record> records) {
        return storage.receive(records).onSuccess(received -> {
            if (!records.isEmpty()) {
                antiEntropy.received();
            }
        });
    }

    private Backoff backoff() {
        return new Backoff(FIRST_RETRY_MILLIS, MAX_RETRY_MILLIS, ports.entropy());
    }

    /** Keeps the lives on this node's disk. */
    private final class LivesOnDisk implements IncarnationWatch.Store {
        @Override
        public Future<Void> save(Lives changed) {
            return storage.save(StateFile.LIVES, changed);
        }

        @Override
        public Future<Void> saveLoss() {
            return transfer.save().compose(saved -> voters().saveLoss()).compose(saved -> storage.forgetLoss());
        }

        @Override
        public void publish(Lives inForce) {
            view.show(inForce);
        }

        /** It may have lost what was not on disk yet, and others may have that. */
        @Override
        public void heardOfStart(String node) {
            antiEntropy.missed(node);
        }
    }

    /** The others hold what this node has lost, its own dots among it. */
    private void behind(Life remembered) {
        listeners.transfer().behind(remembered);
        voters().lost();
        transfer.lost();
        storage.renewActor();
    }

    /** Takes up what a stop interrupted, and begins to look after the peers; completes when the topology is on disk. */
    public Future<Void> start() {
        transfer.start(starting.topology(), membership.ring());
        if (starting.forgotStarts()) {
            // When all nodes were restored from copies, none remembers this start.
            // But some may hold later dots of the actor.
            startup.settleActor();
        }
        Future<Void> remembered = starting.lostRecords() && starting.alwaysAlone()
                ? startAfterOwnLoss()
                : incarnations.start(starting.lostRecords());
        view.show(new Layout(starting.topology(), membership.ring()));
        antiEntropy.start();
        cleanup.start();
        purge.start();
        forgetting.start();
        reservedKeys.start();
        voters().advance();
        levelWatch.advance();
        ports.scheduler().after(LEVELS_MILLIS, () -> ClusterLevels.report(levelWatch));
        beat();
        return remembered
                .compose(done -> storage.save(StateFile.TOPOLOGY, starting.topology()))
                // Not sooner: a node without a member list may come to an older cluster at its next start.
                .onSuccess(saved -> levelWatch.foundedAt(starting.foundingLevel()))
                .recover(failure -> failure instanceof KvorumException known && known.code() == FailureCode.DISK_FULL
                        // What the next start reads and adds to it comes to the same list, and reads can be served.
                        ? Future.succeededFuture()
                        : Future.failedFuture(failure));
    }

    /**
     * Nobody else has what a node lost that was always alone, so it asks nobody for it: else the first member to come, perhaps
     * at a wrong address, would keep it from answering. Its life stays as it is, so that a member which knows it after all
     * still finds out that it lacks data.
     */
    private Future<Void> startAfterOwnLoss() {
        startup.settleActor();
        return incarnations.start(false).compose(started -> storage.forgetLoss());
    }

    private void beat() {
        heartbeat = ports.scheduler().after(HEARTBEAT_MILLIS, () -> {
            clocks.report();
            peers.pingAll();
            introduction.again();
            incarnations.saveLossAgain();
            levelWatch.advance();
            ownEntry.correct();
            voters().beat();
            beat();
        });
    }

    private HandlerTable nodeHandlers() {
        return new HandlerTable("The coordinator")
                .on(CoordinatorMessages.CastVotes.class, rounds::cast)
                .on(CoordinatorMessages.Purge.class, purge -> purge(purge.request()))
                .on(CoordinatorMessages.PurgeReserved.class, purge -> reservedKeys.answer(purge.request()))
                .on(CoordinatorMessages.ListKeys.class, requests::list)
                .on(CoordinatorMessages.ListHeld.class, this::listHeld)
                .on(CoordinatorMessages.Hear.class, told -> incarnations.hear(told.node(), told.life(), told.knows()))
                .on(CoordinatorMessages.HearLevels.class, this::hearLevels)
                .on(
                        CoordinatorMessages.CatchUp.class,
                        known -> peers.catchUp(known.epoch(), known.digest(), known.senderAddress()))
                .on(CoordinatorMessages.Learn.class, learn -> membership.learn(learn.topology()))
                .on(CoordinatorMessages.Join.class, join -> announced(membership.join(join.member())))
                .on(CoordinatorMessages.Leave.class, leave -> announced(membership.leave(leave.id())))
                .on(CoordinatorMessages.Confirm.class, confirm -> confirm())
                .on(CoordinatorMessages.GetCluster.class, get -> Future.succeededFuture(views.current()));
    }

    /** Answers those of {@link CoordinatorMessages} that are matters of the node. */
    public <A> Future<A> handle(Question<A> question) {
        return matters.answer(question);
    }

    private Future<HeldKeys> listHeld(CoordinatorMessages.ListHeld list) {
        return clocks.onceCompared(() -> {
            clocks.requireTime();
            return storage.keys(list.request(), list.deadlineNanos());
        });
    }

    private Future<Void> hearLevels(CoordinatorMessages.HearLevels told) {
        if (membership.topology().digest().equals(told.topology())) {
            levelWatch.hear(told.node(), told.levels());
        }
        return Future.succeededFuture();
    }

    /** Answers clients' reads and writes. */
    public <A> Future<A> request(Question<A> question) {
        return requests.handle(question);
    }

    private Future<List<Boolean>> purge(String node, PurgeRequest request, long deadlineNanos) {
        return node.equals(config.node().id()) ? purge(request) : peers.purge(node, request, deadlineNanos);
    }

    private Future<List<Boolean>> purge(PurgeRequest request) {
        return transfer.allowsPurge() ? storage.purge(request) : Future.succeededFuture();
    }

    private Future<CoordinatorMessages.ClusterView> announced(Future<Topology> change) {
        return change.compose(changed -> peers.announce()).map(told -> views.current());
    }

    private Future<CoordinatorMessages.ClusterView> confirm() {
        ReplicationPorts replication = replicationPorts();
        return levelWatch
                .reached(
                        Level.CONDITIONAL_WRITES,
                        replication,
                        replication.nanosIn(config.quorum().timeoutMs()))
                .compose(reached -> peers.announce())
                .compose(told -> voters().confirm())
                .map(confirmed -> views.current());
    }

    /** Tells the member that the configuration names where this node is; fails when that one refuses it. */
    public Future<Void> introduce() {
        return introduction.first();
    }

    /** Takes clients' requests from now on; to be called once the node knows its cluster. */
    public void open() {
        startup.open();
    }

    /** Takes none any more. */
    void shut() {
        startup.shut();
    }

    /** Records and keys that wait to be sent, over all peers. */
    public int waitingCalls() {
        return peers.waiting();
    }

    /** Records kept in memory for a node that missed them. */
    public int waitingRecords(String node) {
        return redelivery.waiting(node);
    }

    /** Whether this node has yet to compare its records with the other's. Callable from any thread. */
    public boolean isComparisonDue(String node) {
        return antiEntropy.isDue(node);
    }

    /** Other parts of the node add here what they answer; on the coordinator's loop. */
    HandlerTable matters() {
        return matters;
    }

    /** The voter lists of this node. */
    public VoterWatch voters() {
        return voters.watch();
    }

    Peers peers() {
        return peers;
    }

    Membership membership() {
        return membership;
    }

    LevelWatch levelWatch() {
        return levelWatch;
    }

    /** Reads of large records that wait for memory. Callable from any thread. */
    int waitingReads() {
        return coordinator.waitingReads();
    }

    /** Records that have ended and are still here. Callable from any thread. */
    long endedRecords() {
        return forgetting.waiting();
    }

    Redelivery redelivery() {
        return redelivery;
    }

    AntiEntropy antiEntropy() {
        return antiEntropy;
    }

    /** Begins nothing new. */
    public void stop() {
        heartbeat.cancel();
        transfer.stop();
        antiEntropy.stop();
        cleanup.stop();
        purge.stop();
        forgetting.stop();
        reservedKeys.stop();
        voters().stop();
        openPromises.stop();
    }
}
