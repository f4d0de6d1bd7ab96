package io.kvorum.sim.cluster;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.StorageMessages.Fetch;
import io.kvorum.bus.StorageMessages.Fetched;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.status.VotingStatus;
import io.kvorum.config.KvorumConfig;
import io.kvorum.node.settings.NodeOptions;
import io.kvorum.node.state.ConflictSetting;
import io.kvorum.peer.Wire;
import io.kvorum.sim.runtime.SimBus;
import io.kvorum.sim.runtime.SimClock;
import io.kvorum.sim.runtime.SimLoop;
import io.kvorum.sim.runtime.SimStoreThread;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.StorageException;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.table.MemorySettings;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.FaultyDisk.PowerLoss;
import io.kvorum.testing.SimTables;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** A machine with a disk and a clock, on which a node lives one life after the other. */
public final class SimNode {
    private static final long RETRY_MILLIS = 700;
    private static final long MIN_DISK_NANOS = 20_000;
    private static final int USUAL_DISK_NANOS = 300_000;
    private static final int LOG_SPACE_BYTES = 1024;
    /** One of so many is refused. */
    private static final int REFUSED_OVERWRITES = 20;

    private final SimCluster cluster;
    private final String id;
    private final SimClock clock;
    private final Random random;
    private KvorumConfig config;
    private SimListener listener;
    private SimStoreThread latestStoreThread;
    private SimBuild build;
    /** The next process is of this one. */
    private SimBuild nextBuild;

    private FaultyDisk disk = new FaultyDisk();
    private SimProcess process;
    private SimLoop loop;
    private long extraDiskNanos;
    /** Null while the node has the memory of the cluster's {@link Tuning}. */
    private MemorySettings ownMemory;

    private boolean powerGoes;
    private boolean wanted;
    private boolean salvageNext;
    private boolean alwaysSalvages;
    /** Bits were flipped on the disk, so a refusal to start is right. */
    private boolean damaged;

    /** The damage cannot be a torn tail, so a start without a refusal is wrong. */
    private boolean mustRefuse;

    private long lastPausedNanos = -1;
    private Throwable startFailure;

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

    /** Whether there is a process that takes connections. */
    public boolean isRunning() {
        return process != null && !loop.hasExpired();
    }

    public boolean isUp() {
        return isRunning() && process.isUp() && !loop.isPaused();
    }

    /** The process, null while there is none. */
    public SimProcess process() {
        return isRunning() ? process : null;
    }

    /** From its next start on the node is of this build. */
    public void exchange(SimBuild other) {
        nextBuild = other;
    }

    /** Whether the node has logged that only the operator can decide about its old files. */
    public boolean awaitsOperator() {
        return isUp() && listener.awaitsOperator();
    }

    /** Ends the random stalls of the running process's store, if it is on disk. */
    public void endStalls() {
        if (latestStoreThread != null) {
            latestStoreThread.endStalls();
        }
    }

    public KvorumConfig config() {
        return config;
    }

    /** From its next start on the node has this configuration. */
    public void configure(KvorumConfig other) {
        config = other;
    }

    /** What runs, or ran last. */
    public SimBuild build() {
        return build;
    }

    /** Whoever runs the nodes reads that a cluster which has risen takes no other build any more. */
    private SimBuild allowed(SimBuild wish) {
        if (wish == SimBuild.TODAY || !clusterHasRisen()) {
            return wish;
        }
        cluster.coverage().count("no way back to " + wish);
        return SimBuild.TODAY;
    }

    /** Whether the others refuse what runs here. */
    public boolean isTooOld() {
        return build != SimBuild.TODAY && clusterHasRisen();
    }

    private boolean clusterHasRisen() {
        return cluster.nodes().stream().anyMatch(SimNode::hasRisen);
    }

    private boolean hasRisen() {
        byte[] identity = disk.files().get("identity.json");
        return identity != null && !new String(identity, StandardCharsets.UTF_8).contains("\"format\":1");
    }

    /** Starts the node and, as a supervisor does, starts it again whenever it ends by itself. */
    public void start() {
        wanted = true;
        if (isRunning()) {
            return;
        }
        loop = new SimLoop(cluster.time(), random, this::diskNanos, this::broken);
        build = allowed(nextBuild);
        SimLoop incarnation = loop;
        SimBus bus = new SimBus(loop, this::broken);
        bus.onMessage(message -> cluster.noteBusMessage(this, message));
        if (build == SimBuild.RELEASED) {
            // The first release serves any caller with its cluster's name, so newer nodes must protect themselves.
            bus.skip(CoordinatorMessages.CheckCluster.class);
        }
        SimWire wire = new SimWire(id, build, loop, cluster.time(), cluster.network(), cluster::nodeAt, cluster.spy());
        listener = new SimListener(
                id,
                cluster.coverage(),
                cluster.time(),
                cluster::log,
                cause -> fatal(incarnation, cause),
                () -> cluster.foundBehind(id));
        EngineType engine = ownMemory == null ? cluster.tuning().engine(random) : EngineType.MEMORY;
        SimStoreThread storeThread =
                engine == EngineType.DISK ? new SimStoreThread(loop, random, cluster.coverage()) : null;
        latestStoreThread = storeThread;
        // Half of all lives are without a loop that can.
        disk.overwriteOn(random.nextBoolean() && storeThread == null ? loop.kernel() : null);
        disk.refuseOverwrites(() -> random.nextInt(REFUSED_OVERWRITES) == 0);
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
                cluster.ticking(tuning.timers()),
                wire,
                clock,
                random::nextLong,
                disk,
                listener);
        cluster.trace("start", id);
        process.start(
                        storageSettings(conflicts, salvageNext).with(engine),
                        new SimTables(disk, random)
                                .withFaults(fault -> storeThread != null
                                        && extraDiskNanos > 0
                                        && isUp()
                                        && storeThread.strikes(fault, cluster::broken)),
                        storeThread,
                        tuning,
                        cluster.settings().snapshotMillis())
                .onComplete(up -> started(), failure -> startFailed(incarnation, failure));
    }

    private void started() {
        cluster.trace("up", id);
        startFailure = null;
        if (mustRefuse && !salvageNext) {
            cluster.broken(new Violation(Promise.DAMAGE_IS_REPORTED, id + " started as if its files were whole"));
        }
        // All files were read whole, so whatever was wrong with them is known now. A salvage has said so and mended it.
        damaged = false;
        mustRefuse = false;
        salvageNext = false;
    }

    private StorageSettings storageSettings(ConflictSetting conflicts, boolean salvage) {
        StorageSettings usual = NodeOptions.storage(config, conflicts::policy, salvage);
        return new StorageSettings(
                usual.nodeId(),
                usual.clusterName(),
                build.build(),
                usual.conflicts(),
                usual.fsync(),
                usual.fsyncIntervalMillis(),
                cluster.settings().segmentBytes(),
                LOG_SPACE_BYTES,
                usual.batchRecords(),
                usual.batchBytes(),
                usual.maxSiblings(),
                usual.maxSkewMillis(),
                usual.diskReserveBytes(),
                memory(),
                salvage,
                EngineType.MEMORY);
    }

    /** From its next start on the node has this memory; with null, as much as the others. */
    public void limitMemory(MemorySettings memoryOrNull) {
        ownMemory = memoryOrNull;
    }

    public MemorySettings memory() {
        return ownMemory == null ? cluster.tuning().memory() : ownMemory;
    }

    private long diskNanos() {
        long usual = MIN_DISK_NANOS + random.nextInt(USUAL_DISK_NANOS);
        return extraDiskNanos == 0 ? usual : usual + (long) (random.nextDouble() * extraDiskNanos);
    }

    /** What a task of the process threw. */
    private void broken(Throwable failure) {
        if (failure instanceof PowerLoss) {
            cluster.coverage().count(powerGoes ? "power lost inside disk work" : "killed inside disk work");
            crash(powerGoes);
        } else if (failure instanceof StorageException refusal && refusal.kind() == StorageException.Kind.IO) {
            cluster.log(() -> id + ": " + refusal.getMessage());
        } else {
            cluster.broken(new Violation(Promise.NO_SURPRISE, id + " failed: " + failure, failure));
        }
    }

    private void fatal(SimLoop incarnation, Throwable cause) {
        cluster.log(() -> id + ": stops, " + cause);
        incarnation.later(() -> {
            if (incarnation == loop) {
                kill();
                restartSoon();
            }
        });
    }

    private void startFailed(SimLoop incarnation, Throwable failure) {
        if (incarnation != loop || incarnation.hasExpired()) {
            return;
        }
        cluster.log(() -> id + ": does not start, " + failure);
        cluster.trace("refused to start", id);
        startFailure = failure;
        boolean corrupt =
                failure instanceof StorageException refusal && refusal.kind() == StorageException.Kind.CORRUPT;
        kill();
        if (corrupt && !damaged) {
            cluster.broken(new Violation(Promise.STARTS_AGAIN, id + " refuses whole files: " + failure, failure));
            return;
        }
        if (corrupt) {
            mustRefuse = false;
            cluster.coverage().count("corruption reported");
            if (alwaysSalvages || random.nextBoolean()) {
                cluster.coverage().count("salvaged");
                salvageNext = true;
            } else {
                wipe();
            }
        }
        restartSoon();
    }

    /** As a supervisor does. */
    private void restartSoon() {
        cluster.time().after(RETRY_MILLIS * 1_000_000, () -> {
            if (wanted) {
                start();
            }
        });
    }

    /** Hands a call to the process. */
    void receive(Wire.Call call, Consumer<Wire.Reply> reply, Runnable reset) {
        SimProcess incarnation = process;
        loop.run(() -> incarnation.receive(incarnation.answer(call), done -> reply.accept(done.result()), reset));
    }

    /** Hands a client's request to the process. */
    public <A> void receive(BusMessage<A> message, long timeoutMillis, Consumer<Future<A>> answered, Runnable reset) {
        SimProcess incarnation = process;
        Runnable ended = cluster.isCalm() && message instanceof CoordinatorMessages.Write write
                ? cluster.overlaps().begin(write.request())
                : () -> {};
        Consumer<Future<A>> noted = answered.andThen(answer -> ended.run());
        loop.run(() -> incarnation.receive(incarnation.request(message, timeoutMillis), noted, reset));
    }

    /** What the node itself has of a key, null when it never heard of it. */
    public Record held(String key) {
        Fetched fetched = process.storage().handle(Fetch.of(key)).result();
        return fetched.found().get(0).record();
    }

    /** The same as a state, which is empty then. */
    public Versioned state(String key) {
        Record held = held(key);
        return held == null ? Versioned.empty() : held.versioned();
    }

    /** Whether the node takes part in the rounds of all its keys. */
    public boolean votes() {
        return isUp()
                && !process.isReceiving()
                && process.voting() != null
                && process.voting().state().equals(VotingStatus.READY);
    }

    /** Why the latest start failed; null if the node has been up since. */
    public Throwable startFailure() {
        return startFailure;
    }

    public boolean wasStarted() {
        return loop != null;
    }

    /** SIGKILL: what was written is in the cache still. */
    public void kill() {
        crash(false);
    }

    /** The plug is pulled: of what was not synced any part may be gone. */
    public void losePower() {
        crash(true);
    }

    private void crash(boolean power) {
        if (!isRunning()) {
            return;
        }
        cluster.trace(power ? "power loss" : "kill", id);
        process.end(!power);
        process = null;
        disk = power ? disk.afterPowerLoss(random) : disk.afterKill();
        powerGoes = false;
    }

    /** Ends the process inside its disk work, at the operation with this number from now on. */
    public void crashInDiskWork(int operation, boolean power) {
        if (isRunning()) {
            powerGoes = power;
            disk.losePowerAt(operation);
        }
    }

    /** SIGTERM. */
    public void stop() {
        wanted = false;
        if (!isRunning()) {
            return;
        }
        SimLoop incarnation = loop;
        cluster.trace("stop", id);
        process.stop().onComplete(stopped -> {
            if (incarnation == loop && isRunning()) {
                cluster.coverage().count(stopped.succeeded() ? "stopped cleanly" : "stopped with a failure");
                crash(false);
                if (wanted) {
                    restartSoon();
                }
            }
        });
    }

    /** Nobody starts the node again before {@link #start} is called. */
    public void leaveDown() {
        wanted = false;
    }

    public void pause() {
        if (isRunning()) {
            lastPausedNanos = Long.MAX_VALUE;
            loop.pause();
        }
    }

    /** Whether the node was paused at any time since then. */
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

    public void slowDisk(long nanos) {
        extraDiskNanos = nanos;
    }

    /** The disk is replaced by an empty one; only while the node is down. */
    public void wipe() {
        cluster.coverage().count("disk wiped");
        cluster.trace("wipe", id);
        disk = new FaultyDisk();
        damaged = false;
        mustRefuse = false;
        salvageNext = false;
        cluster.lostDisk(id, false);
    }

    /** Whether a bit of its files turned over that it has not read since. */
    public boolean isDamaged() {
        return damaged;
    }

    /** All files as they are now. */
    public Map<String, byte[]> backup() {
        Map<String, byte[]> files = new TreeMap<>();
        disk.files().forEach((name, bytes) -> files.put(name, bytes.clone()));
        return files;
    }

    /**
     * The disk gets the files of an earlier moment; only while the node is down.
     *
     * @param unnoticed whether nobody can tell: the files are of the node's last start, and the operator left them so
     */
    public void restore(Map<String, byte[]> files, boolean unnoticed) {
        cluster.coverage().count("old data restored");
        cluster.trace("restore", id);
        disk = FaultyDisk.holding(files);
        mustRefuse = false;
        cluster.lostDisks().restored();
        cluster.lostDisk(id, unnoticed);
        if (!unnoticed) {
            cluster.putBack();
        }
    }

    /** The disk holds these files, which are salvaged if the node refuses them; only while the node is down. */
    public void damage(Map<String, byte[]> files) {
        cluster.trace("damage", id);
        disk = FaultyDisk.holding(files);
        damaged = true;
        alwaysSalvages = true;
    }

    /** What the disk says of this node's life and the others'; null when it says nothing that can be read. */
    Incarnations incarnationsOnDisk() {
        byte[] line = disk.files().get("lives.json");
        try {
            return line == null ? null : Incarnations.fromJson(line);
        } catch (MalformedRecordException torn) {
            return null;
        }
    }

    /**
     * One bit of the disk turns over; only while the node is down.
     *
     * @param mayGoUnnoticed whether it may be one that looks like a torn tail
     */
    public void flipBit(boolean mayGoUnnoticed) {
        Map<String, byte[]> all = backup();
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
        if (!mayGoUnnoticed && !flip.isNoTear(all)) {
            return;
        }
        mustRefuse |= flip.isNoTear(all);
        all.put(name, flip.applied(all.get(name)));
        disk = FaultyDisk.holding(all);
        damaged = true;
        cluster.coverage().count("bit flipped");
        cluster.trace("bit flip", id);
        cluster.lostDisk(id, true);
    }
}
