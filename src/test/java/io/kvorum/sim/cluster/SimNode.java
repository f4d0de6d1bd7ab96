package io.kvorum.sim.cluster;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.StorageMessages.Fetch;
import io.kvorum.bus.StorageMessages.Fetched;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.cluster.Exclusions;
import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.status.VotingStatus;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.KvorumException;
import io.kvorum.node.healing.HealingWait;
import io.kvorum.node.settings.NodeOptions;
import io.kvorum.node.state.ConflictSetting;
import io.kvorum.peer.Wire;
import io.kvorum.port.Background;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.sim.runtime.SimBus;
import io.kvorum.sim.runtime.SimClock;
import io.kvorum.sim.runtime.SimLoop;
import io.kvorum.sim.runtime.SimStoreThread;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.StorageException;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.metadata.HealingMark;
import io.kvorum.storage.table.MemorySettings;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.FaultyDisk.PowerLoss;
import io.kvorum.testing.SimTables;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A simulated machine. Its disk, clock and configuration survive crashes, while each {@link #start} creates a new {@link SimProcess}. Tests
 * inject process and disk faults through this class.
 *
 * <p>It also acts as supervisor and operator: it restarts a process that exits with an error, and salvages or wipes a corrupt disk. At each
 * start it checks that recovery accepts intact files and refuses corrupt ones.
 */
public final class SimNode {
    private static final long RESTART_DELAY_MILLIS = 700;
    private static final long MIN_DISK_NANOS = 20_000;
    private static final int DISK_JITTER_NANOS = 300_000;
    private static final int LOG_SPACE_BYTES = 1024;
    /** The disk refuses one in this many in-place overwrites. */
    private static final int REFUSE_OVERWRITE_ONE_IN = 20;

    private final SimCluster cluster;
    private final String id;
    private final SimClock clock;
    private final Random random;
    private KvorumConfig config;
    private SimListener listener;
    /** The store thread of the latest incarnation, or null if that uses the memory engine. */
    private SimStoreThread latestStoreThread;

    private SimBuild build;
    /** The build that the next incarnation will run. */
    private SimBuild nextBuild;

    private FaultyDisk disk = new FaultyDisk();
    /** The current incarnation, or null while the node is down. */
    private SimProcess process;
    /** The loop of the latest incarnation, or null before the first start. Callbacks compare it to detect a restart. */
    private SimLoop loop;
    /** The upper bound of the extra latency of a slow disk; 0 for a healthy one. */
    private long extraDiskNanos;
    /** The fixed extra latency of a throttled disk; 0 for a healthy one. */
    private long throttleNanos;
    /** This node's own memory limits, or null to use those of the cluster's {@link Tuning}. */
    private MemorySettings memoryOverride;

    /** Whether the crash armed by {@link #crashAtDiskOperation} is a power loss rather than a kill. */
    private boolean pendingCrashLosesPower;
    /** Whether the supervisor restarts the process after it exits. */
    private boolean autoRestart;
    /** Whether the next start uses {@code --salvage}. */
    private boolean salvageNext;
    /** Whether a corrupt disk is always salvaged. Otherwise it is wiped half of the time. */
    private boolean alwaysSalvages;
    /** Whether files were corrupted since the last successful start, so that the node may refuse to start. */
    private boolean damaged;

    /** Whether the corruption cannot be mistaken for a torn write, so that the node must refuse to start. */
    private boolean mustRefuseToStart;

    /** When the latest pause ended: {@code Long.MAX_VALUE} during a pause, and -1 before the first. */
    private long lastPausedNanos = -1;

    private Throwable startFailure;

    /** Whether the node may heal itself. */
    private boolean heals;
    /** Whether the next start is a healing. A crash forgets that, so the node must decide again. */
    private boolean healsNext;
    /** The unreadable rows of the tables that exist at a start; null if there are none. */
    private Predicate<byte[]> badRows;

    private Runnable onHealing;
    private int healings;
    private int refusals;

    SimNode(SimCluster cluster, String id, SimBuild build, KvorumConfig config, Random random) {
        this.cluster = cluster;
        this.id = id;
        this.build = build;
        this.nextBuild = build;
        this.config = config;
        this.clock = new SimClock(cluster.time());
        this.random = random;
    }

    public String id() {
        return id;
    }

    public SimClock clock() {
        return clock;
    }

    public FaultyDisk disk() {
        return disk;
    }

    /** Whether a process exists, even if it is starting, stopping or paused. */
    public boolean isRunning() {
        return process != null && !loop.isTerminated();
    }

    /** Whether the process has finished starting, and is neither stopping nor paused. */
    public boolean isUp() {
        return isRunning() && process.isUp() && !loop.isPaused();
    }

    /** Returns the current process, or null while the node is down. */
    public SimProcess process() {
        return isRunning() ? process : null;
    }

    /** Installs a build, which takes effect at the next start. */
    public void installBuild(SimBuild newBuild) {
        nextBuild = newBuild;
    }

    /** Whether the node has logged that only the operator can decide about its old files. */
    public boolean awaitsOperator() {
        return isUp() && listener.awaitsOperator();
    }

    /** Stops injecting stalls into the current process, if it uses the disk engine. */
    public void disableStalls() {
        if (latestStoreThread != null) {
            latestStoreThread.disableStalls();
        }
    }

    public KvorumConfig config() {
        return config;
    }

    /** Replaces the configuration, with effect from the next start. */
    public void configure(KvorumConfig newConfig) {
        config = newConfig;
    }

    /** Returns the build of the latest incarnation. */
    public SimBuild build() {
        return build;
    }

    /** Returns the build to start. Once the cluster's level has risen, an operator would start only the current one. */
    private SimBuild compatibleBuild(SimBuild requested) {
        if (requested == SimBuild.TODAY || !hasClusterLevelRisen()) {
            return requested;
        }
        cluster.coverage().count("no way back to " + requested);
        return SimBuild.TODAY;
    }

    /** Whether the cluster's level has risen beyond this node's build. */
    public boolean isTooOld() {
        return build != SimBuild.TODAY && hasClusterLevelRisen();
    }

    private boolean hasClusterLevelRisen() {
        return cluster.nodes().stream().anyMatch(SimNode::hasLevelRisen);
    }

    private boolean hasLevelRisen() {
        byte[] identity = disk.files().get("identity.json");
        return identity != null
                && new String(identity, StandardCharsets.UTF_8).contains("\"format\":" + SimBuild.HIGHEST);
    }

    /** Starts a process unless one is running, and enables automatic restarts. Advance time to let it come up. */
    public void start() {
        autoRestart = true;
        if (isRunning()) {
            return;
        }
        loop = new SimLoop(cluster.time(), random, this::drawDiskLatencyNanos, this::onUncaught);
        if (cluster.tuning().hasLongTurns()) {
            loop.delayTurns(this::drawTurnMillis);
        }
        build = compatibleBuild(nextBuild);
        SimLoop incarnation = loop;
        SimBus bus = new SimBus(loop, this::onUncaught);
        bus.onMessage(message -> cluster.recordBusMessage(this, message));
        SimWire wire = new SimWire(id, loop, cluster.time(), cluster.network(), cluster::nodeAt, cluster.spy());
        listener = new SimListener(
                id,
                cluster.coverage(),
                cluster.time(),
                cluster::log,
                cause -> onFatal(incarnation, cause),
                () -> cluster.recordLossDetected(id));
        listener.onCheckAfterExclusion(() -> cluster.recordExclusion(id));
        EngineType engine = memoryOverride == null ? cluster.tuning().engine(random) : EngineType.MEMORY;
        SimStoreThread storeThread =
                engine == EngineType.DISK ? new SimStoreThread(loop, random, cluster.coverage()) : null;
        latestStoreThread = storeThread;
        // Half of the memory engine's incarnations can use asynchronous kernel I/O.
        disk.enableOverwrites(random.nextBoolean() && storeThread == null ? loop.kernel() : null);
        disk.refuseOverwrites(() -> random.nextInt(REFUSE_OVERWRITE_ONE_IN) == 0);
        Tuning tuning = cluster.tuning();
        List<SimFront> fronts = IntStream.rangeClosed(1, tuning.frontLoops())
                .mapToObj(number -> new SimFront(id, number, cluster, incarnation, bus, random))
                .toList();
        ConflictSetting conflicts = new ConflictSetting(tuning.configured(build.configured(config)));
        process = new SimProcess(
                conflicts,
                loop,
                bus,
                fronts,
                tuning.busy(),
                cluster.withTick(tuning.timers()),
                wire,
                clock,
                random::nextLong,
                disk,
                listener);
        cluster.trace("start", id);
        startProcess(storageSettings(conflicts, salvageNext || healsNext).with(engine), storeThread);
    }

    private void startProcess(StorageSettings settings, SimStoreThread storeThread) {
        SimLoop incarnation = loop;
        SimTables tables = new SimTables(disk, random)
                .withFaults(fault -> storeThread != null
                        && extraDiskNanos > 0
                        && isUp()
                        && storeThread.tryInject(fault, cluster::reportViolation));
        if (badRows != null) {
            tables.withDamaged(badRows);
        }
        VoterListChecker voterLists = new VoterListChecker(this);
        Supplier<Future<Void>> start = () -> process.start(
                settings,
                tables,
                storeThread,
                cluster.tuning(),
                cluster.settings().snapshotMillis());
        (heals ? startWithHealing(tables, start) : start.get())
                .andThen(started -> {
                    if (started.succeeded()) {
                        voterLists.afterStart().ifPresent(cluster::reportViolation);
                    }
                })
                .onComplete(up -> onStarted(), failure -> onStartFailed(incarnation, failure));
    }

    /** The rare turn of over a second begins an overload. Turns are short again before the checks at the end. */
    private long drawTurnMillis() {
        boolean hasEnded =
                cluster.time().nowNanos() / 1_000_000 > cluster.settings().durationMillis();
        return hasEnded ? 0 : random.nextInt(5) == 0 ? 1_600 : random.nextInt(300);
    }

    /** Does the work of a real node's {@code Supervisor}. A start that ends in a healing never completes. */
    private Future<Void> startWithHealing(SimTables tables, Supplier<Future<Void>> start) {
        boolean isHealing = healsNext;
        healsNext = false;
        HealingMark mark = new HealingMark(disk, tables);
        HealingWait wait = process.enableHealing(tables, build.build());
        wait.result().onSuccess(replicas -> restartToHeal());
        Future<Void> begun = inBackground(() -> {
            if (isHealing) {
                mark.begin(clock.wallMillis());
            } else if (salvageNext) {
                mark.beforeManualSalvage();
            }
            return null;
        });
        return begun.compose(marked -> start.get())
                .compose(up -> inBackground(mark::finish).mapEmpty(), refusal -> {
                    if (!damaged || isHealing || salvageNext || !HealingWait.isDamage(refusal)) {
                        return Future.failedFuture(refusal);
                    }
                    wait.afterFailure(refusal);
                    return Future.future(ended -> wait.result().onFailure(ended::fail));
                });
    }

    private <T> Future<T> inBackground(Background.Work<T> work) {
        return Future.future(done -> loop.run(work, done::complete, done::fail));
    }

    private void restartToHeal() {
        cluster.coverage().count(isUp() ? "healed while running" : "healed at a start");
        healings++;
        SimLoop incarnation = loop;
        process.stop()
                .onComplete(stopped -> incarnation.enqueue(() -> {
                    kill();
                    healsNext = true;
                    start();
                    onHealing.run();
                }));
    }

    /**
     * Lets the node heal itself from its next start on. The operator then salvages only after the node has given up.
     *
     * @param whenHealing runs whenever a healing begins
     */
    public void enableHealing(Runnable whenHealing) {
        heals = true;
        onHealing = whenHealing;
    }

    /** How often the node has decided to heal itself. */
    public int healings() {
        return healings;
    }

    /** How often the node has refused to start on corrupt files, and so needed the operator. */
    public int refusals() {
        return refusals;
    }

    /**
     * Makes the matching rows unreadable until the next successful start, and lets a compaction notice that. Returns false
     * if the node runs the memory engine.
     */
    public boolean damageRows(Predicate<byte[]> keys) {
        if (latestStoreThread == null) {
            return false;
        }
        process.table().damage(keys);
        process.table().failCompaction();
        badRows = keys;
        damaged = true;
        alwaysSalvages = true;
        return true;
    }

    private void onStarted() {
        cluster.trace("up", id);
        SimLoop incarnation = loop;
        process.restartRequired().onSuccess(now -> incarnation.enqueue(this::restartAfterExclusion));
        startFailure = null;
        if (mustRefuseToStart && !salvageNext) {
            cluster.reportViolation(
                    new Violation(Promise.DAMAGE_IS_REPORTED, id + " started as if its files were whole"));
        }
        // Recovery has read all files, so any corruption has now been reported and salvaged.
        badRows = null;
        damaged = false;
        mustRefuseToStart = false;
        salvageNext = false;
    }

    /** Does the work of a real node's {@code Supervisor}. */
    private void restartAfterExclusion() {
        if (!process.isUp()) {
            return;
        }
        cluster.coverage().count("restarted after an exclusion");
        SimLoop incarnation = loop;
        process.stop()
                .onComplete(stopped -> incarnation.enqueue(() -> {
                    kill();
                    if (autoRestart) {
                        start();
                    }
                }));
    }

    private StorageSettings storageSettings(ConflictSetting conflicts, boolean salvage) {
        StorageSettings base = NodeOptions.storage(config, conflicts, salvage);
        return new StorageSettings(
                base.nodeId(),
                base.clusterName(),
                build.build(),
                base.conflicts(),
                base.fsync(),
                base.fsyncIntervalMillis(),
                cluster.settings().segmentBytes(),
                LOG_SPACE_BYTES,
                base.batchRecords(),
                base.batchBytes(),
                base.maxSiblings(),
                base.maxSkewMillis(),
                base.diskReserveBytes(),
                memory(),
                salvage,
                base.logsKeys(),
                EngineType.MEMORY);
    }

    /** Sets this node's memory limits, with effect from the next start. Null restores those of the cluster. */
    public void limitMemory(MemorySettings memoryOrNull) {
        memoryOverride = memoryOrNull;
    }

    /** What this running node knows of exclusions. */
    public Exclusions exclusions() {
        return process().coordinator().members().incarnationMonitor().exclusions();
    }

    public MemorySettings memory() {
        return memoryOverride == null ? cluster.tuning().memory() : memoryOverride;
    }

    private long drawDiskLatencyNanos() {
        long base = throttleNanos + MIN_DISK_NANOS + random.nextInt(DISK_JITTER_NANOS);
        return extraDiskNanos == 0 ? base : base + (long) (random.nextDouble() * extraDiskNanos);
    }

    /** Handles an exception from a task of the process. Anything but an injected crash or I/O error is a violation. */
    private void onUncaught(Throwable failure) {
        if (failure instanceof PowerLoss) {
            cluster.coverage()
                    .count(pendingCrashLosesPower ? "power lost inside disk work" : "killed inside disk work");
            crash(pendingCrashLosesPower);
        } else if (failure instanceof StorageException refusal && refusal.kind() == StorageException.Kind.IO) {
            cluster.log(() -> id + ": " + refusal.getMessage());
        } else {
            cluster.reportViolation(new Violation(Promise.NO_SURPRISE, id + " failed: " + failure, failure));
        }
    }

    private void onFatal(SimLoop incarnation, Throwable cause) {
        cluster.log(() -> id + ": stops, " + cause);
        startFailure = cause;
        incarnation.enqueue(() -> {
            if (incarnation == loop) {
                kill();
                scheduleRestart();
            }
        });
    }

    private void onStartFailed(SimLoop incarnation, Throwable failure) {
        if (incarnation != loop || incarnation.isTerminated()) {
            return;
        }
        cluster.log(() -> id + ": does not start, " + failure);
        cluster.trace("refused to start", id);
        startFailure = failure;
        boolean corrupt =
                failure instanceof StorageException refusal && refusal.kind() == StorageException.Kind.CORRUPT;
        kill();
        if (corrupt && !damaged) {
            cluster.reportViolation(
                    new Violation(Promise.STARTS_AGAIN, id + " refuses whole files: " + failure, failure));
            return;
        }
        if (corrupt && failure.getCause() instanceof KvorumException) {
            cluster.coverage().count("restarted for its peers");
        } else if (corrupt) {
            refusals++;
            mustRefuseToStart = false;
            cluster.coverage().count("corruption reported");
            if (alwaysSalvages || random.nextBoolean()) {
                cluster.coverage().count("salvaged");
                salvageNext = true;
            } else {
                wipe();
            }
        }
        scheduleRestart();
    }

    /** Restarts the process after a delay, as a supervisor would. */
    private void scheduleRestart() {
        cluster.time().schedule(RESTART_DELAY_MILLIS * 1_000_000, () -> {
            if (autoRestart) {
                start();
            }
        });
    }

    /** Delivers a peer's call to the process. */
    void receive(Wire.Call call, Consumer<Wire.Reply> reply, Runnable onReset) {
        SimProcess incarnation = process;
        Wire.Call arrived = call.hangUp() == null ? call : SimWire.withHangUp(call, onLoop(call.hangUp()));
        loop.run(() ->
                incarnation.receive(incarnation.handlePeerCall(arrived), done -> reply.accept(done.result()), onReset));
    }

    /** Lets the present process notice an event, which it does not while it is paused. */
    private Future<Void> onLoop(Future<Void> event) {
        SimLoop present = loop;
        return Future.future(noticed -> event.onComplete(now -> present.run(noticed::complete)));
    }

    /** Delivers a client's insert that may wait for its key; see {@link #receive(BusMessage, long, Consumer, Runnable)}. */
    public void receiveInsert(
            String key,
            Value value,
            RequestOptions options,
            Future<Void> hangUp,
            Consumer<Future<WriteAnswer>> onResponse,
            Runnable onReset) {
        SimProcess incarnation = process;
        Future<Void> noticed = onLoop(hangUp);
        loop.run(() -> incarnation.receive(incarnation.queue(key, value, options, noticed), onResponse, onReset));
    }

    /**
     * Delivers a client's request to the process, which must be running.
     *
     * @param onResponse receives the completed response
     * @param onReset runs instead if the process is killed first; after a power loss, neither callback runs
     */
    public <A> void receive(
            BusMessage<A> message, long timeoutMillis, Consumer<Future<A>> onResponse, Runnable onReset) {
        SimProcess incarnation = process;
        Runnable recordEnd = cluster.isFaultFree() ? cluster.overlaps().begin(message) : () -> {};
        Consumer<Future<A>> respondAndRecord = onResponse.andThen(response -> recordEnd.run());
        loop.run(() -> incarnation.receive(incarnation.request(message, timeoutMillis), respondAndRecord, onReset));
    }

    /** Reads the key's record directly from this node's storage. Returns null if there is none. */
    public Record storedRecord(String key) {
        Fetched fetched = process.storage().handle(Fetch.of(key)).result();
        return fetched.found().get(0).record();
    }

    /** Reads the key's versions directly from this node's storage. They are empty if there is no record. */
    public Versioned storedState(String key) {
        Record stored = storedRecord(key);
        return stored == null ? Versioned.empty() : stored.versioned();
    }

    /** Whether the node can vote in Paxos rounds for all its keys. */
    public boolean canVote() {
        return isUp()
                && !process.isReceiving()
                && process.voting() != null
                && process.voting().state().equals(VotingStatus.READY);
    }

    /** Why the latest start failed, or the node stopped itself; null if the node has been up since. */
    public Throwable startFailure() {
        return startFailure;
    }

    public boolean wasStarted() {
        return loop != null;
    }

    /** Crashes the process like SIGKILL. Unsynced writes survive in the page cache, and connections are reset. */
    public void kill() {
        crash(false);
    }

    /** Cuts the power. Any part of the unsynced writes may be lost, and callers are left to time out. */
    public void losePower() {
        crash(true);
    }

    private void crash(boolean losesPower) {
        if (!isRunning()) {
            return;
        }
        cluster.trace(losesPower ? "power loss" : "kill", id);
        process.countUnsyncedPromises("unsynced promise lost in a crash");
        process.terminate(!losesPower);
        process = null;
        disk = losesPower ? disk.afterPowerLoss(random) : disk.afterKill();
        pendingCrashLosesPower = false;
    }

    /** Arms a kill or power loss that interrupts a future disk operation, counted from now. */
    public void crashAtDiskOperation(int operation, boolean losesPower) {
        if (isRunning()) {
            pendingCrashLosesPower = losesPower;
            disk.losePowerAt(operation);
        }
    }

    /** Begins a graceful shutdown, like SIGTERM. */
    public void stop() {
        autoRestart = false;
        if (!isRunning()) {
            return;
        }
        SimLoop incarnation = loop;
        cluster.trace("stop", id);
        process.stop().onComplete(stopped -> {
            if (incarnation == loop && isRunning()) {
                cluster.coverage().count(stopped.succeeded() ? "stopped cleanly" : "stopped with a failure");
                crash(false);
                if (autoRestart) {
                    scheduleRestart();
                }
            }
        });
    }

    /** Disables automatic restarts until the next {@link #start}. */
    public void disableAutoRestart() {
        autoRestart = false;
    }

    public void pause() {
        if (isRunning()) {
            lastPausedNanos = Long.MAX_VALUE;
            loop.pause();
        }
    }

    /** Whether the node was paused at or after the given time. */
    public boolean wasPausedSince(long nanos) {
        return lastPausedNanos >= nanos;
    }

    public void resume() {
        if (loop != null && loop.isPaused()) {
            lastPausedNanos = cluster.time().nowNanos();
            loop.resume();
        }
    }

    public boolean hasStoreStalledLongSince(long nanos) {
        return latestStoreThread != null && latestStoreThread.hasStalledLongSince(nanos);
    }

    /** Adds a random latency of up to this much to each disk operation. 0 heals the disk. */
    public void slowDisk(long nanos) {
        extraDiskNanos = nanos;
    }

    /** Adds exactly this latency to each disk operation. 0 heals the disk. */
    public void throttleDisk(long nanos) {
        throttleNanos = nanos;
    }

    /** Replaces the disk with an empty one. The node must be down. */
    public void wipe() {
        cluster.coverage().count("disk wiped");
        cluster.trace("wipe", id);
        disk = new FaultyDisk();
        damaged = false;
        mustRefuseToStart = false;
        salvageNext = false;
        cluster.recordDiskLoss(id, false);
    }

    /** Whether files were corrupted since the last successful start. */
    public boolean isDamaged() {
        return damaged;
    }

    /** Returns a deep copy of the disk's files, by name. */
    public Map<String, byte[]> copyFiles() {
        Map<String, byte[]> files = new TreeMap<>();
        disk.files().forEach((name, bytes) -> files.put(name, bytes.clone()));
        return files;
    }

    /**
     * Rolls the disk back to an earlier copy, and tells the checkers about the loss. The node must be down.
     *
     * @param undetectable whether the cluster may be unable to detect the rollback, as with an unmodified copy from the latest incarnation
     */
    public void restore(Map<String, byte[]> files, boolean undetectable) {
        cluster.coverage().count("old data restored");
        cluster.trace("restore", id);
        disk = FaultyDisk.withFiles(files);
        mustRefuseToStart = false;
        cluster.lostDisks().recordRestore();
        cluster.recordDiskLoss(id, undetectable);
        if (!undetectable) {
            cluster.recordRestore();
        }
    }

    /**
     * Replaces the disk's files with possibly corrupt or foreign ones, without relaxing the history's checks. They are salvaged if the node
     * refuses them as corrupt. The node must be down.
     */
    public void replaceFiles(Map<String, byte[]> files) {
        cluster.trace("damage", id);
        disk = FaultyDisk.withFiles(files);
        damaged = true;
        alwaysSalvages = true;
    }

    /** Reads the stored incarnations of this node and its peers. Returns null if the file is missing or corrupt. */
    Incarnations incarnationsOnDisk() {
        byte[] line = disk.files().get("lives.json");
        try {
            return line == null ? null : Incarnations.fromJson(line);
        } catch (MalformedRecordException torn) {
            return null;
        }
    }

    /**
     * Flips a random bit in the log or the snapshot. The node must be down.
     *
     * @param allowUndetectable if false, the flip is skipped unless recovery is certain to detect it
     */
    public void flipBit(boolean allowUndetectable) {
        Map<String, byte[]> all = copyFiles();
        String[] names = all.entrySet().stream()
                .filter(file ->
                        file.getKey().startsWith("wal-") || file.getKey().equals("snapshot.json"))
                .filter(file -> file.getValue().length > 0)
                .map(Map.Entry::getKey)
                .toArray(String[]::new);
        if (names.length == 0) {
            return;
        }
        String name = names[random.nextInt(names.length)];
        BitFlip flip = new BitFlip(name, random.nextInt(all.get(name).length), random.nextInt(8));
        if (!allowUndetectable && !flip.isDetectable(all)) {
            return;
        }
        mustRefuseToStart |= flip.isDetectable(all);
        all.put(name, flip.applyTo(all.get(name)));
        disk = FaultyDisk.withFiles(all);
        damaged = true;
        cluster.coverage().count("bit flipped");
        cluster.trace("bit flip", id);
        cluster.recordDiskLoss(id, true);
    }
}
