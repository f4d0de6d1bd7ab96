package io.kvorum.sim;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.check.History;
import io.kvorum.check.Seen;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.cluster.Topology;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.replication.Layout;
import io.kvorum.ring.Ring;
import io.kvorum.sim.clients.SimClient;
import io.kvorum.sim.clients.SimDirectoryLister;
import io.kvorum.sim.clients.SimLister;
import io.kvorum.sim.clients.SimProxy;
import io.kvorum.sim.cluster.SimBuild;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimProcess;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.cluster.Upgrade;
import io.kvorum.sim.expiry.PurgeFinalChecks;
import io.kvorum.sim.faults.Absence;
import io.kvorum.sim.faults.Fault;
import io.kvorum.sim.faults.FaultInjector;
import io.kvorum.sim.faults.LargeCluster;
import io.kvorum.sim.faults.LastingDeaths;
import io.kvorum.sim.faults.Rollback;
import io.kvorum.sim.locks.LockWorkload;
import io.kvorum.sim.moves.MoveRun;
import io.kvorum.sim.moves.MoveScenario;
import io.kvorum.sim.paxos.RateLimitWorkload;
import io.kvorum.sim.paxos.RegisterFinalChecks;
import io.kvorum.sim.paxos.RegisterWorkload;
import io.kvorum.sim.runtime.SimClock;
import io.kvorum.sim.watch.WatchPlan;
import io.kvorum.sim.watch.WatchWorkload;
import io.kvorum.testing.Coverage;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Expiry;
import io.kvorum.version.Record;
import io.kvorum.version.Versioned;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One deterministic run of a simulated cluster. The seed determines its settings, workload and fault schedule. A run has four phases:
 *
 * <ol>
 *   <li>Start the cluster.
 *   <li>Run the client workloads while injecting faults.
 *   <li>Heal all faults, and wait for the cluster to recover (liveness).
 *   <li>Check that the replicas converge, and that the history satisfies every invariant (safety).
 * </ol>
 *
 * <p>Each static {@code run} method sets up one variant, usually for a {@link SeedTest}. It returns a {@link Report}, or throws a
 * {@link Violation}. Components have separate random generators, derived from the seed, so that an extra draw in one does not shift the
 * draws of the others.
 */
final class Simulation {
    private static final long SECOND = 1_000_000_000L;
    private static final long STARTUP_TIMEOUT_NANOS = 20 * SECOND;
    private static final long WORKLOAD_TIMEOUT_NANOS = 4 * 3_600 * SECOND;
    private static final long QUIESCENCE_NANOS = 12 * SECOND;
    private static final String LAST_KEY = "last";

    /** Faults that can resurrect a deleted value once its tombstone has been purged. */
    private static final Set<Fault.Kind> RESURRECTING_FAULTS = Set.of(Fault.Kind.OLD_DISK, Fault.Kind.BIT_FLIP);

    private static final long LOCKING_MILLIS = 25_000;
    private static final int LOCK_FAULT_COUNT = 8;

    /** The faults of the network and of processes, after which no acceptor has forgotten anything. */
    private static final Fault.Kind[] LOCK_FAULTS =
            EnumSet.range(Fault.Kind.LOSS, Fault.Kind.PAUSE).toArray(Fault.Kind[]::new);

    private final long seed;
    private final SimSettings settings;
    private final List<Fault> faults;
    private final Upgrade upgrade;
    private final SimCluster cluster;
    private final Random random;
    /** The workload that lists keys, or null if this variant has none. */
    private SimLister lister;

    /** The workload that lists with a delimiter. It is set together with {@link #lister}. */
    private SimDirectoryLister directoryLister;
    /** The workload of conditional writes, or null if this variant has none. */
    private RegisterWorkload registerWorkload;
    /** The workload of watches, or null if this variant has none. */
    private WatchWorkload watchWorkload;
    /** The plan for rolling disks back past a purge, or null if this variant has none. */
    private Rollback rollback;
    /** The plan for keeping members down during purges, or null if this variant has none. */
    private LastingDeaths deaths;
    /** The plan for keeping a member away until it is excluded, or null if this variant has none. */
    private Absence absence;

    /** Whether the founders have zones. If so, the workload waits until the cluster has enabled them. */
    private boolean hasZones;

    /** The statistics of a run that passed. */
    record Report(
            long seed, long traceHash, long virtualNanos, long events, History.Counts counts, Coverage coverage) {}

    private Simulation(long seed, SimSettings settings, List<Fault> faults, Upgrade upgrade, Consumer<String> log) {
        this(seed, settings, new JsonObject(), faults, upgrade, log);
    }

    private Simulation(
            long seed,
            SimSettings settings,
            JsonObject extraConfig,
            List<Fault> faults,
            Upgrade upgrade,
            Consumer<String> log) {
        this(seed, new SimCluster(settings, extraConfig, upgrade.atFirst(), seed, log), faults, upgrade);
    }

    private Simulation(long seed, SimCluster cluster, List<Fault> faults, Upgrade upgrade) {
        this.seed = seed;
        this.settings = cluster.settings();
        this.faults = faults;
        this.upgrade = upgrade;
        this.cluster = cluster;
        this.random = new Random(seed + 3);
    }

    /** Derives the cluster's settings from a seed. */
    static SimSettings settings(long seed) {
        return SimSettings.draw(new Random(seed));
    }

    /** Derives the fault schedule from a seed. */
    static List<Fault> faults(long seed) {
        return faults(seed, settings(seed));
    }

    /**
     * Derives the fault schedule from a seed and its tuning. Only tuned seeds can get a {@link LargeCluster}, or extra faults for the paths
     * that 300 random schedules can miss. The remainders were chosen to leave regression seeds unchanged.
     */
    static List<Fault> faults(long seed, Tuning tuning) {
        if (LargeCluster.isDrawn(seed, tuning)) {
            return LargeCluster.draw(seed, settings(seed)).faults();
        }
        List<Fault> faults = faults(seed);
        if (!tuning.equals(Tuning.NONE) && seed % 17 == 12) {
            faults.addAll(Fault.oppositeSkews(settings(seed).durationMillis()));
        }
        if (tuning.diskPercent() > 0 && seed % 5 == 2) {
            faults.addAll(Fault.slowDisks(settings(seed)));
        }
        return faults;
    }

    private static List<Fault> faults(long seed, SimSettings settings) {
        return Fault.draw(new Random(seed + 2), settings, settings.durationMillis());
    }

    /**
     * Runs a seed without tuning.
     *
     * @throws Violation if an invariant does not hold
     */
    static Report run(long seed) {
        return run(seed, Tuning.NONE, null);
    }

    /** Runs a seed with its own fault schedule. */
    static Report run(long seed, Tuning tuning, Consumer<String> log) {
        return run(seed, tuning, faults(seed, tuning), log);
    }

    /** Runs a seed with the given fault schedule instead of its own. A null log disables logging. */
    static Report run(long seed, Tuning tuning, List<Fault> faults, Consumer<String> log) {
        if (LargeCluster.isDrawn(seed, tuning)) {
            LargeCluster large = LargeCluster.draw(seed, settings(seed));
            Simulation simulation =
                    new Simulation(seed, large.settings(), faults, Upgrade.completed(large.settings()), log);
            simulation.hasZones = true;
            large.assignZones(simulation.cluster);
            return simulation.run(tuning.withSmallBacklog());
        }
        return new Simulation(seed, settings(seed), faults, upgrade(seed, settings(seed)), log).run(tuning);
    }

    private static Tuning varyTurns(long seed, Tuning tuning) {
        return tuning.retriesWrites() && seed % 11 == 7 ? tuning.withLongTurns() : tuning;
    }

    /** Runs a seed with the given fault schedule, without upgrades or tuning. */
    static Report runWithoutUpgrade(long seed, List<Fault> faults) {
        SimSettings settings = settings(seed);
        return new Simulation(seed, settings, faults, Upgrade.none(settings), null).run(Tuning.NONE);
    }

    private static Upgrade upgrade(long seed, SimSettings settings) {
        return Upgrade.draw(seed, settings, settings.durationMillis());
    }

    /**
     * Runs a seed in a cluster that purges tombstones. One seed in three rolls disks back past a purge, and one in six keeps members down.
     */
    static Report runPurging(long seed, Tuning tuning, Consumer<String> log) {
        if (seed % 3 == 0) {
            return runRollback(seed, tuning, log);
        }
        if (seed % 6 == 4) {
            return runLastingDeaths(seed, tuning, log);
        }
        SimSettings settings = settings(seed).purging();
        // Only the highest levels purge early, and few seeds have a quota.
        Upgrade upgrade = tuning.quotas().isEmpty() ? upgrade(seed, settings) : Upgrade.completed(settings);
        return new Simulation(seed, settings, purgeSafeFaults(seed, settings), upgrade, log).run(tuning);
    }

    /** Runs a seed that rolls disks back to their state before a purge. */
    private static Report runRollback(long seed, Tuning tuning, Consumer<String> log) {
        Rollback rollback = Rollback.draw(seed, settings(seed));
        SimSettings settings = rollback.settings();
        List<Fault> faults = new ArrayList<>(purgeSafeFaults(seed, settings));
        faults.addAll(rollback.faults());
        Simulation simulation = new Simulation(seed, settings, faults, Upgrade.completed(settings), log);
        simulation.rollback = rollback;
        simulation.cluster.log(rollback::toString);
        rollback.prepare(simulation.cluster);
        return simulation.run(tuning);
    }

    /** Runs a seed that purges while members are down. Memory is ample, because a full node could keep a delete from its replicas. */
    private static Report runLastingDeaths(long seed, Tuning tuning, Consumer<String> log) {
        LastingDeaths deaths = LastingDeaths.draw(seed, settings(seed));
        Simulation simulation =
                new Simulation(seed, deaths.settings(), List.of(), Upgrade.completed(deaths.settings()), log);
        simulation.deaths = deaths;
        simulation.cluster.log(deaths::toString);
        deaths.prepare(simulation.cluster);
        return simulation.run(tuning.withAmpleMemory());
    }

    /** Runs a seed in which a member is excluded. Old files would make an acceptor forget its promises, so they meet only plain writes. */
    static Report runExcluding(long seed, Tuning tuning, Consumer<String> log) {
        Absence absence = Absence.draw(seed, settings(seed));
        SimSettings settings = absence.settings();
        Upgrade upgrade =
                absence.twist() == Absence.Twist.UPGRADE ? Upgrade.early(settings) : Upgrade.completed(settings);
        Simulation simulation = new Simulation(seed, settings, absence.faults(), upgrade, log);
        simulation.absence = absence;
        simulation.cluster.log(absence::toString);
        if (absence.twist() != Absence.Twist.OLD_FILES) {
            simulation.registerWorkload =
                    new RegisterWorkload(simulation.cluster, absence.faults(), new Random(seed + 5));
        }
        Report report = simulation.run(tuning.withAmpleMemory());
        if (report.coverage().times("purged without a member") > 0) {
            report.coverage().count("seed that purged without a member");
        }
        return report;
    }

    private static List<Fault> purgeSafeFaults(long seed, SimSettings settings) {
        return faults(seed, settings).stream()
                .filter(fault -> !RESURRECTING_FAULTS.contains(fault.kind()))
                .toList();
    }

    /** Runs a seed whose clients continuously list keys. One seed in four draws a random {@link Upgrade}. */
    static Report runListing(long seed, Tuning tuning, Consumer<String> log) {
        SimSettings settings = settings(seed);
        Upgrade upgrade = seed % 4 == 0 ? upgrade(seed, settings) : Upgrade.completed(settings);
        Simulation simulation = new Simulation(seed, settings, faults(seed, settings), upgrade, log);
        simulation.lister = new SimLister(simulation.cluster, new Random(seed + 5));
        simulation.directoryLister = new SimDirectoryLister(simulation.cluster, new Random(seed + 6));
        return simulation.run(tuning);
    }

    /**
     * Runs a seed whose clients write values with and without TTLs, in a cluster that purges tombstones. One seed in four draws a random
     * {@link Upgrade}; TTLs are then refused until all nodes run the current build.
     */
    static Report runExpiring(long seed, Tuning tuning, Consumer<String> log) {
        SimSettings settings = settings(seed).purging().expiring();
        List<Fault> faults = purgeSafeFaults(seed, settings);
        Upgrade upgrade = seed % 4 == 0 ? upgrade(seed, settings) : Upgrade.completed(settings);
        return new Simulation(seed, settings, faults, upgrade, log).run(tuning);
    }

    /** Runs a seed with conditional writes. One seed in four purges tombstones, and one in ten does a rolling upgrade. */
    static Report runConditional(long seed, Tuning tuning, Consumer<String> log) {
        boolean purges = seed % 4 == 0;
        SimSettings settings =
                purges ? settings(seed).conditional().purging() : settings(seed).conditional();
        List<Fault> faults = Fault.drawForPaxos(new Random(seed + 2), settings, settings.durationMillis());
        faults.removeIf(fault -> purges && RESURRECTING_FAULTS.contains(fault.kind()));
        Upgrade upgrade = seed % 10 == 9 ? Upgrade.early(settings) : Upgrade.completed(settings);
        Simulation simulation = new Simulation(seed, settings, faults, upgrade, log);
        simulation.registerWorkload = new RegisterWorkload(simulation.cluster, faults, new Random(seed + 5));
        return simulation.run(simulation.varyIds(varyTurns(seed, tuning)));
    }

    /** Switches ids off for some seeds, and lets a proxy repeat the attempts of others. */
    private Tuning varyIds(Tuning tuning) {
        if (tuning.retriesWrites() && (seed % 5 == 0 || seed % 5 == 4)) {
            cluster.putBehind(new SimProxy(cluster, seed));
        }
        return tuning.retriesWrites() && seed % 5 == 3 ? tuning.withoutIds() : tuning;
    }

    /** Runs a seed in which clients contend for a lock. By its remainder of three, it is healthy, has faults, or has moves. */
    static Report runLocking(long seed, Tuning tuning, Consumer<String> log) {
        Random random = new Random(seed * Upgrade.SEED_MULTIPLIER + 7);
        if (seed % 3 == 2) {
            MoveScenario scenario = Stream.generate(() -> MoveScenario.draw(random.nextLong(1L << 40)))
                    .filter(drawn -> drawn.settings().policy() == ConflictPolicy.LWW
                            && drawn.settings().keepSeconds() == 0)
                    .findFirst()
                    .orElseThrow();
            Simulation simulation = ofMoves(seed, scenario, log);
            MoveRun moves = new MoveRun(simulation.cluster, scenario, random);
            return simulation.contend(simulation.varyIds(tuning), false, scenario.skewsClocks(), moves::run);
        }
        boolean isHealthy = seed % 3 == 0;
        SimSettings settings = settings(seed).conditional();
        List<Fault> faults =
                Fault.draw(random, settings, LOCKING_MILLIS, isHealthy ? 0 : LOCK_FAULT_COUNT, LOCK_FAULTS);
        Simulation simulation = new Simulation(seed, settings, faults, Upgrade.completed(settings), log);
        // Stalled stores would delay a hand-over.
        Tuning steady = new Tuning(tuning.busy(), tuning.frontLoops(), Tuning.AMPLE_MEMORY, 0, tuning.scans());
        return simulation.contend(
                isHealthy ? steady : simulation.varyIds(tuning),
                isHealthy,
                false,
                () -> simulation.injectFaults(LOCKING_MILLIS));
    }

    /** Runs a seed in which clients call rate limits, with right clocks and the faults of a run with locks. */
    static Report runRateLimits(long seed, Tuning tuning, Consumer<String> log) {
        Random random = new Random(seed * Upgrade.SEED_MULTIPLIER + 7);
        SimSettings settings = settings(seed).conditional();
        List<Fault> faults = Fault.draw(random, settings, LOCKING_MILLIS, LOCK_FAULT_COUNT, LOCK_FAULTS);
        Simulation simulation = new Simulation(seed, settings, faults, Upgrade.completed(settings), log);
        simulation.startVoters(simulation.varyIds(tuning));
        RateLimitWorkload limits = new RateLimitWorkload(simulation.cluster, random);
        limits.start(LOCKING_MILLIS);
        simulation.injectFaults(LOCKING_MILLIS);
        simulation.heal();
        simulation.disableStalls();
        limits.check(simulation.anyMember());
        return simulation.report();
    }

    private void injectFaults(long millis) {
        FaultInjector injector = new FaultInjector(cluster, false);
        injector.scheduleFaults(faults);
        cluster.time().advance(millis * SECOND / 1_000);
        injector.healAll();
    }

    private void startVoters(Tuning tuning) {
        startCluster(tuning.withAmpleMemory());
        cluster.time().runUntil(() -> cluster.running().stream().allMatch(SimNode::canVote), STARTUP_TIMEOUT_NANOS);
        // A founder that was called before it was up counts as down until the next ping.
        cluster.time().advance(2 * SECOND);
    }

    private Report contend(Tuning tuning, boolean isHealthy, boolean hasClockSkew, Runnable disturbances) {
        startVoters(tuning);
        LockWorkload locks = new LockWorkload(cluster, isHealthy, hasClockSkew, random);
        locks.start();
        disturbances.run();
        locks.stop();
        heal();
        boolean areQueuesEmpty = cluster.time()
                .runUntil(
                        () -> cluster.running().stream()
                                .allMatch(node ->
                                        node.process().coordinator().paxos().waitingInserts() == 0),
                        QUIESCENCE_NANOS);
        if (!areQueuesEmpty) {
            throw afterCheckingHistory(new Violation(Promise.REQUESTS_END, "Inserts stay in a queue for ever"));
        }
        return report();
    }

    /** Runs a seed in which clocks are hours off. Odd seeds write values with TTLs, and even seeds write conditionally. */
    static Report runWrongClocks(long seed, Tuning tuning, Consumer<String> log) {
        boolean usesPaxos = seed % 2 == 0;
        SimSettings settings = usesPaxos
                ? settings(seed).conditional()
                : settings(seed).purging().expiring();
        List<Fault> faults = Fault.drawWrongClocks(new Random(seed + 2), settings, settings.durationMillis());
        Simulation simulation = new Simulation(seed, settings, faults, Upgrade.completed(settings), log);
        if (usesPaxos) {
            simulation.registerWorkload = new RegisterWorkload(simulation.cluster, faults, new Random(seed + 5));
        }
        return simulation.run(tuning);
    }

    /** Runs a seed whose clients watch keys. It omits the final reads, so watches must converge without their read repair. */
    static Report runWatching(long seed, Tuning tuning, Consumer<String> log) {
        return runWatching(seed, WatchPlan.draw(seed), tuning, log);
    }

    static Report runWatching(long seed, WatchPlan plan, Tuning tuning, Consumer<String> log) {
        Simulation simulation =
                new Simulation(seed, plan.settings(), plan.config(), plan.faults(), plan.upgrade(), log);
        simulation.cluster.log(plan::toString);
        plan.assignZones(simulation.cluster);
        simulation.watchWorkload =
                new WatchWorkload(simulation.cluster, plan, new Random(seed * Upgrade.SEED_MULTIPLIER + 5));
        simulation.startCluster(tuning.withAmpleMemory());
        simulation.cluster.lostVotes().poll();
        simulation.runWorkload();
        simulation.heal();
        if (plan.supportsConditionalWrites()) {
            simulation.confirmIfVotesAreLost();
        }
        simulation.watchWorkload.checkConverged(simulation.anyMember());
        simulation.checkSpaceReclaimed();
        simulation.watchWorkload.checkOutage(simulation.members());
        return simulation.report();
    }

    /** Runs a seed in which an operator changes the layout under a mixed workload. */
    static Report runMoving(long seed, Tuning tuning, Consumer<String> log) {
        MoveScenario scenario = MoveScenario.draw(seed);
        Simulation simulation = ofMoves(seed, scenario, log);
        SimCluster cluster = simulation.cluster;
        MoveRun moves = new MoveRun(cluster, scenario, new Random(seed * Upgrade.SEED_MULTIPLIER + 5));
        simulation.registerWorkload = moves.workload().registers();
        simulation.startCluster(tuning.withAmpleMemory());
        moves.run();
        simulation.heal(scenario.isFaultFree() ? 0 : 2 * SECOND);
        if (moves.workload().watches() != null) {
            moves.workload().watches().checkConverged(simulation.anyMember());
        }
        // Simulating pings takes most of a seed's CPU time, so only one in four purging clusters waits for its last
        // purge.
        boolean awaitsPurge = seed % 16 == 0;
        simulation.checkRegisters(awaitsPurge);
        simulation.readAllKeys();
        simulation.writeThroughEveryNode();
        cluster.time().advance(simulation.awaitsCleanup() ? QUIESCENCE_NANOS : SECOND);
        if (awaitsPurge) {
            cluster.time().advance(SimSettings.SHORT_KEEP_SECONDS * SECOND);
            simulation.awaitPurge();
        }
        simulation.checkConvergence();
        simulation.checkSpaceReclaimed();
        return simulation.report();
    }

    private static Simulation ofMoves(long seed, MoveScenario scenario, Consumer<String> log) {
        Upgrade upgrade = Upgrade.completed(scenario.settings());
        SimCluster cluster = new SimCluster(scenario.settings(), new JsonObject(), upgrade.atFirst(), true, seed, log);
        return new Simulation(seed, cluster, List.of(), upgrade);
    }

    private Report run(Tuning tuning) {
        startCluster(registerWorkload == null ? tuning : tuning.withAmpleMemory());
        runWorkload();
        heal();
        if (absence != null) {
            awaitEndOfExclusions();
        }
        checkRegisters(true);
        // Even seeds converge by read repair, odd ones by anti-entropy. Runs with TTLs always need reads: a replica
        // that purged a key before it was rewritten has seen less of its history, which anti-entropy detects only once
        // a day.
        if (seed % 2 == 0 || settings.endingPercent() > 0) {
            readAllKeys();
        } else {
            awaitAntiEntropy();
        }
        writeThroughEveryNode();
        cluster.time().advance(QUIESCENCE_NANOS);
        checkSpaceReclaimed();
        awaitPurge();
        checkConvergence();
        return report();
    }

    /** Requires that every member has passed its check, and that all others know so. */
    private void awaitEndOfExclusions() {
        BooleanSupplier haveEnded =
                () -> members().stream().allMatch(node -> node.process().topology().memberIds().stream()
                        .noneMatch(node.exclusions()::excludes));
        if (!cluster.time().runUntil(haveEnded, FaultInjector.RECOVERY_TIMEOUT_NANOS)) {
            throw afterCheckingHistory(
                    new Violation(Promise.SERVES_AGAIN, "A member stays excluded: " + describeNodes()));
        }
    }

    private void checkRegisters(boolean awaitsPurge) {
        if (registerWorkload != null) {
            cluster.history().verify();
            new RegisterFinalChecks(cluster, registerWorkload.registers(), members(), random).check(awaitsPurge);
        }
    }

    private void checkSpaceReclaimed() {
        new PurgeFinalChecks(cluster).check(members());
    }

    private Report report() {
        cluster.history().verify();
        return new Report(
                seed,
                cluster.time().traceHash(),
                cluster.time().nowNanos(),
                cluster.time().eventCount(),
                cluster.history().counts(),
                cluster.coverage());
    }

    private void startCluster(Tuning tuning) {
        cluster.tune(tuning);
        cluster.log(() -> settings + ", " + upgrade + ", " + tuning);
        cluster.nodes().stream().limit(settings.nodes()).forEach(SimNode::start);
        boolean up = cluster.time().runUntil(() -> settledNodes() == settings.nodes(), STARTUP_TIMEOUT_NANOS);
        if (!up) {
            throw new Violation(Promise.SERVES_AGAIN, "Nodes that were started together are not up");
        }
        if (hasZones) {
            awaitZones();
        }
    }

    private void awaitZones() {
        BooleanSupplier zonesEnabled = () -> cluster.nodes().stream()
                .map(node -> node.process().topology())
                .allMatch(topology -> topology != null
                        && !topology.layout().zones().isEmpty()
                        && !topology.layout().isMoving());
        if (!cluster.time().runUntil(() -> zonesEnabled.getAsBoolean() && hasRecovered(), STARTUP_TIMEOUT_NANOS)) {
            throw new Violation(
                    Promise.SERVES_AGAIN, "Founders that name their zones do not use them: " + describeNodes());
        }
        cluster.coverage().count("large cluster with zones");
    }

    /** Counts the nodes that are up and hold all their ranges. */
    private long settledNodes() {
        return cluster.nodes().stream()
                .filter(node -> node.isUp() && !node.process().isReceiving())
                .count();
    }

    private void runWorkload() {
        FaultInjector injector = new FaultInjector(cluster, registerWorkload == null);
        injector.scheduleFaults(faults);
        injector.scheduleUpgrades(upgrade.exchanges());
        if (rollback != null) {
            rollback.start(cluster, injector, new Random(seed + 7));
        }
        if (absence != null) {
            absence.start(cluster, injector, new Random(seed + 7));
        }
        Runnable beforeHealing = deaths == null ? () -> {} : deaths.start(cluster, injector, new Random(seed + 7));
        cluster.futureBuildWriter().start();
        if (lister != null) {
            lister.scheduleNextOperation();
            directoryLister.scheduleNextOperation();
        }
        if (registerWorkload != null) {
            registerWorkload.start(settings.durationMillis());
        }
        if (watchWorkload != null) {
            watchWorkload.start(settings.durationMillis());
        }
        int[] activeClients = {settings.clients()};
        for (int i = 0; i < settings.clients(); i++) {
            SimClient client = new SimClient(cluster, "client" + i, new Random(seed + 50 + i));
            client.runOperations(settings.operations() / settings.clients(), () -> activeClients[0]--);
        }
        if (!cluster.time().runUntil(() -> activeClients[0] == 0 && areWorkloadsFinished(), WORKLOAD_TIMEOUT_NANOS)) {
            throw afterCheckingHistory(new Violation(Promise.REQUESTS_END, "Clients wait for ever"));
        }
        cluster.futureBuildWriter().stop();
        if (lister != null) {
            lister.stop();
            directoryLister.stop();
        }
        if (watchWorkload != null) {
            watchWorkload.stopFaults();
        }
        beforeHealing.run();
        injector.healAll();
    }

    private boolean areWorkloadsFinished() {
        return (registerWorkload == null || registerWorkload.isFinished())
                && (watchWorkload == null || watchWorkload.isFinished());
    }

    private void heal() {
        // Retries back off for a second after a peer was down, and for five seconds after a range transfer failed.
        heal(6 * SECOND);
    }

    private void heal(long backoffNanos) {
        long started = cluster.time().nowNanos();
        cluster.log(() -> "all faults are over");
        boolean healed = cluster.time().runUntil(this::hasRecovered, FaultInjector.RECOVERY_TIMEOUT_NANOS);
        if (!healed && (discardOldFilesInDoubt() || confirmIfMoveLacksVoters())) {
            healed = cluster.time().runUntil(this::hasRecovered, FaultInjector.RECOVERY_TIMEOUT_NANOS);
        }
        if (!healed) {
            throw afterCheckingHistory(new Violation(
                    Promise.SERVES_AGAIN,
                    "The cluster is not whole " + (cluster.time().nowNanos() - started) / SECOND
                            + " s after all faults ended: " + describeNodes()));
        }
        cluster.time().advance(backoffNanos);
        if (upgradeRefusedNodes()) {
            heal(backoffNanos);
            return;
        }
        // A departed node may still hold hints, and reads cannot see those writes until they are delivered.
        if (!cluster.time().runUntil(this::areHintsDelivered, FaultInjector.RECOVERY_TIMEOUT_NANOS)) {
            throw afterCheckingHistory(
                    new Violation(Promise.SERVES_AGAIN, "Records wait for members that are up: " + describeNodes()));
        }
        awaitLevel();
    }

    private List<SimNode> runningMembers() {
        return cluster.nodes().stream()
                .filter(node -> node.isUp() && node.process().topology().isMember(node.id()))
                .toList();
    }

    /** A disk that is lost before all founders vote can leave a reserved key unreadable until the operator confirms the members. */
    private void confirmIfVotesAreLost() {
        if (cluster.lostVotes().mayNeedConfirmation()
                && !runningMembers().stream().allMatch(SimNode::canVote)) {
            cluster.coverage().count("confirmed");
            anyMember().process().request(new CoordinatorMessages.Confirm(), SimSettings.TIMEOUT_MILLIS);
        }
    }

    /**
     * Acts as the operator: wipes each node that has logged that it cannot check its old files. That is legitimate only after a member has
     * left. Returns whether any node was wiped.
     */
    private boolean discardOldFilesInDoubt() {
        List<SimNode> waiting = cluster.nodes().stream()
                .filter(node -> cluster.wasLeaveRequested() && node.awaitsOperator())
                .toList();
        for (SimNode node : waiting) {
            node.kill();
            node.wipe();
            node.start();
        }
        return !waiting.isEmpty();
    }

    /**
     * Acts as the operator: runs {@code cluster confirm} if half of the members lost their data during a move, because only a majority can
     * cancel one. Returns whether it did.
     */
    private boolean confirmIfMoveLacksVoters() {
        List<SimNode> members = runningMembers();
        List<SimProcess> lost = members.stream()
                .map(SimNode::process)
                .filter(member ->
                        member.isReceiving() && member.topology().layout().isMoving())
                .toList();
        if (lost.isEmpty()
                || 2 * lost.size() < members.size()
                || !cluster.lostVotes().mayNeedConfirmation()) {
            return false;
        }
        cluster.coverage().count("confirmed to end a move");
        lost.get(0).request(new CoordinatorMessages.Confirm(), SimSettings.TIMEOUT_MILLIS);
        return true;
    }

    /**
     * Acts as the operator: upgrades departed nodes that were locked out when the level rose during healing. This happens only after the
     * members hold their ranges, because recovery must not depend on it. Returns whether any node was upgraded.
     */
    private boolean upgradeRefusedNodes() {
        List<SimNode> refused = cluster.nodes().stream().filter(this::isRefused).toList();
        refused.forEach(SimNode::kill);
        refused.forEach(SimNode::start);
        return !refused.isEmpty();
    }

    /** Whether other nodes use a level that this node does not support, so that it cannot learn their topology. */
    private boolean isRefused(SimNode node) {
        return node.isUp()
                && node.build() != SimBuild.TODAY
                && cluster.nodes().stream()
                        .anyMatch(other -> other.isUp() && other.process().level() == SimBuild.HIGHEST);
    }

    /** Requires that the cluster reaches the highest level if all members support it. */
    private void awaitLevel() {
        List<SimNode> members = members();
        boolean allSupportHighest = members.stream().allMatch(node -> node.build() == SimBuild.TODAY);
        boolean risen = cluster.time()
                .runUntil(
                        () -> members.stream().allMatch(node -> node.process().level() == SimBuild.HIGHEST),
                        allSupportHighest ? FaultInjector.RECOVERY_TIMEOUT_NANOS : 0);
        if (allSupportHighest && !risen) {
            throw afterCheckingHistory(
                    new Violation(Promise.SERVES_AGAIN, "The level does not rise: " + describeNodes()));
        }
        cluster.coverage().count(risen ? "level rose" : "held back");
    }

    /** Whether no node has pending hints. */
    private boolean areHintsDelivered() {
        return cluster.nodes().stream().filter(SimNode::isUp).allMatch(node -> cluster.nodes().stream()
                .allMatch(other ->
                        node.process().coordinator().repair().hintedHandoff().waiting(other.id()) == 0));
    }

    /** Returns the given liveness violation, unless the history has an earlier one. That is the likelier root cause, and is thrown. */
    private Violation afterCheckingHistory(Violation violation) {
        cluster.history().verify();
        return violation;
    }

    /** Whether all nodes are up, hold their ranges and agree on the topology, apart from unused spares and locked-out builds. */
    private boolean hasRecovered() {
        Topology first = null;
        for (SimNode node : cluster.nodes()) {
            if ((node.process() == null && node.copyFiles().isEmpty()) || isRefused(node)) {
                continue;
            }
            if (!node.isUp() || node.process().isReceiving()) {
                return false;
            }
            Topology topology = node.process().topology();
            if (first != null && !first.equals(topology)) {
                return false;
            }
            first = topology;
        }
        return true;
    }

    private String describeNodes() {
        StringBuilder state = new StringBuilder();
        for (SimNode node : cluster.nodes()) {
            SimProcess process = node.process();
            state.append(node.id())
                    .append(process == null ? " down" : process.isUp() ? " up" : " starting or stopping")
                    .append(process != null && process.isReceiving() ? " receiving" : "")
                    .append(process != null ? " " + process.topology() : "")
                    .append("; ");
        }
        return state.toString();
    }

    private SimNode anyMember() {
        List<SimNode> members = members();
        return members.get(random.nextInt(members.size()));
    }

    private List<SimNode> members() {
        List<SimNode> members = new ArrayList<>();
        for (SimNode node : cluster.nodes()) {
            if (node.isUp() && node.process().topology().isMember(node.id())) {
                members.add(node);
            }
        }
        return members;
    }

    /** Waits for anti-entropy to finish, which must make the replicas converge without any reads. */
    private void awaitAntiEntropy() {
        if (!cluster.time().runUntil(this::isAntiEntropyIdle, FaultInjector.RECOVERY_TIMEOUT_NANOS)) {
            throw afterCheckingHistory(new Violation(
                    Promise.SERVES_AGAIN, "Nodes do not end comparing their records: " + describeNodes()));
        }
    }

    private boolean isAntiEntropyIdle() {
        return cluster.nodes().stream().filter(SimNode::isUp).allMatch(node -> cluster.nodes().stream()
                .noneMatch(other ->
                        node.process().coordinator().repair().antiEntropy().isDue(other.id())));
    }

    /** Reads every key from all its replicas, so that read repair makes them converge. */
    private void readAllKeys() {
        disableStalls();
        SimClient reader = new SimClient(cluster, "reader", random);
        for (String key : cluster.history().keys()) {
            requireSuccess(
                    "a read of all replicas of " + key,
                    onResult -> reader.read(anyMember(), key, QuorumLevel.ALL, onResult));
        }
    }

    private void writeThroughEveryNode() {
        disableStalls();
        SimClient writer = new SimClient(cluster, "writer", random);
        for (SimNode node : cluster.nodes()) {
            if (node.isUp()) {
                requireSuccess("a read through " + node.id(), onResult -> writer.read(node, LAST_KEY, null, onResult));
                requireSuccess(
                        "a write through " + node.id(),
                        onResult -> writer.replaceOnAllReplicas(node, LAST_KEY, "last-" + node.id(), onResult));
            }
        }
        requireSuccess(
                "a read of the last key", onResult -> writer.read(anyMember(), LAST_KEY, QuorumLevel.ALL, onResult));
    }

    /** The final requests need every replica, so a stalled store would amount to an unhealed fault. */
    private void disableStalls() {
        cluster.nodes().forEach(SimNode::disableStalls);
    }

    private void requireSuccess(String description, Consumer<Consumer<SimClient.Result>> call) {
        SimClient.Result[] result = new SimClient.Result[1];
        call.accept(outcome -> result[0] = outcome);
        cluster.time().runUntil(() -> result[0] != null, 60 * SECOND);
        if (result[0] != SimClient.Result.SUCCEEDED) {
            throw afterCheckingHistory(new Violation(
                    Promise.SERVES_AGAIN, "After healing, " + description + " failed: " + describeNodes()));
        }
    }

    /** Requires that the members purge all tombstones and expired records once writes have stopped. Departed nodes keep theirs. */
    private void awaitPurge() {
        // Poll once a second, because scanning all records costs more than simulating that second.
        for (int seconds = 0; settings.keepSeconds() > 0 && !unpurgedRecords().isEmpty(); seconds++) {
            if (seconds == 3 * settings.keepSeconds()) {
                throw afterCheckingHistory(new Violation(
                        Promise.SERVES_AGAIN,
                        "Tombstones or ended records stay: " + unpurgedRecords() + describeNodes()));
            }
            cluster.time().advance(SECOND);
        }
    }

    /** Returns the members' records that contain only tombstones or values with a TTL. */
    private List<Record> unpurgedRecords() {
        return cluster.history().keys().stream()
                .flatMap(key -> members().stream().map(node -> node.storedRecord(key)))
                .filter(record -> record != null && !hasPermanentValue(record))
                .toList();
    }

    private static boolean hasPermanentValue(Record record) {
        return record.versioned().values().stream().anyMatch(value -> value.expiresMillis() == Expiry.NEVER_MILLIS);
    }

    /** Encodes a record for comparison. Replicas sweep independently, so one may still hold an expired value that another has dropped. */
    private byte[] encodeWithoutExpired(Record record) {
        long nowMillis = new SimClock(cluster.time()).wallMillis();
        return Record.of(record.key(), record.versioned().withoutValues(value -> value.isOver(nowMillis)))
                .line();
    }

    /** Whether two replicas differ only because one has already purged a record that has no live values. */
    private boolean isBeingRemoved(Record one, Record other) {
        long nowMillis = new SimClock(cluster.time()).wallMillis();
        return settings.keepSeconds() > 0
                && (one == null || other == null)
                && (one == null ? other : one)
                        .versioned()
                        .shownAt(nowMillis)
                        .values()
                        .isEmpty();
    }

    /**
     * Whether a former replica may still have to hand over a write. With w=1 it can hold the only copy, until cleanup runs a few seconds
     * after the last topology change.
     */
    private boolean awaitsCleanup() {
        List<SimNode> members = members();
        Topology topology = members.get(0).process().topology();
        return cluster.history().keys().stream().anyMatch(key -> {
            Versioned held = cluster.replicas(topology, key).get(0).storedState(key);
            return members.stream().anyMatch(member -> !held.covers(member.storedState(key), settings.policy()));
        });
    }

    /** Checks that all replicas of each key hold identical bytes, and records that final state in the history. */
    private void checkConvergence() {
        Topology topology = anyMember().process().topology();
        cluster.requireRemovedNodesAbsent(topology);
        Ring ring = Layout.of(topology, settings.spec(), settings.vnodes()).ring();
        for (String key : cluster.history().keys()) {
            List<String> replicas = ring.replicas(key).nodes();
            Record first = cluster.node(replicas.get(0)).storedRecord(key);
            for (String replica : replicas) {
                Record other = cluster.node(replica).storedRecord(key);
                boolean same = first == null
                        ? other == null
                        : other != null && Arrays.equals(encodeWithoutExpired(first), encodeWithoutExpired(other));
                if (!same && !isBeingRemoved(first, other)) {
                    cluster.reportViolation(new Violation(
                            Promise.REPLICAS_AGREE,
                            "Key " + key + " is " + first + " on " + replicas.get(0) + " and " + other + " on "
                                    + replica));
                }
            }
            if (first != null) {
                cluster.checkDots(first.line());
            }
            long now = cluster.node(replicas.get(0)).clock().wallMillis();
            Seen seen = first == null ? Seen.NOTHING : Seen.of(first.versioned().shownAt(now));
            cluster.history().ended(key, seen, replicas, topology.memberIds());
        }
    }
}
