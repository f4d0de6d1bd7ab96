package io.kvorum.node.meters;

import io.kvorum.cluster.status.HealingStatus;
import io.kvorum.port.Clock;
import io.kvorum.port.DamagedTableException;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.FsyncFailedException;
import io.kvorum.storage.StorageListener;
import io.kvorum.storage.metadata.Damage;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns the storage engine's events into metrics, and into log lines for the operator. */
public final class StorageMeters implements StorageListener {
    private static final Logger LOG = LoggerFactory.getLogger("io.kvorum.storage");

    private final MeterRegistry registry;
    private final Clock clock;
    private final Consumer<Throwable> fatal;
    private final Counter snapshots;
    private final Counter snapshotsFailed;
    private final Counter skewRefused;
    private final Counter scrubErrors;
    private final Timer fsync;
    private final DistributionSummary batchRecords;
    private final DistributionSummary batchBytes;
    private final Promise<String> damage = Promise.promise();
    private final RecoveryPace recoveryPace = new RecoveryPace();
    /** When a snapshot was last written, or skipped as unnecessary. */
    private volatile long coveredMillis;

    private volatile long scrubbedSeconds;
    private volatile LongSupplier tableRecordBytes = () -> 0;

    /**
     * Registers the metrics.
     *
     * @param fatal called when the node cannot continue
     */
    public StorageMeters(MeterRegistry registry, Clock clock, Consumer<Throwable> fatal) {
        this.registry = registry;
        this.clock = clock;
        this.fatal = fatal;
        this.coveredMillis = clock.wallMillis();
        snapshots = snapshots("done");
        snapshotsFailed = snapshots("failed");
        skewRefused = Counter.builder("kvorum.clock.skew.refused")
                .description("Timestamps rejected as too far ahead of this node's clock")
                .register(registry);
        scrubErrors = Counter.builder("kvorum.scrub.errors")
                .description("Damaged or missing files that the scrub has found")
                .register(registry);
        gauge(
                "kvorum.scrub.last.completed.timestamp.seconds",
                "When the scrub last finished checking all files; 0 until it has since startup",
                () -> scrubbedSeconds);
        fsync = Timer.builder("kvorum.wal.fsync")
                .description("Fsync latency per group commit; with io_uring, it includes the write")
                .publishPercentileHistogram()
                .minimumExpectedValue(Duration.ofNanos(50_000))
                .maximumExpectedValue(Duration.ofSeconds(5))
                .register(registry);
        batchRecords = DistributionSummary.builder("kvorum.wal.batch.records")
                .description("Records per group commit")
                .register(registry);
        batchBytes = DistributionSummary.builder("kvorum.wal.batch.bytes")
                .description("Bytes per group commit")
                .baseUnit("bytes")
                .register(registry);
        Gauge.builder("kvorum.snapshot.age", this, metrics -> metrics.snapshotAgeSeconds())
                .description("Time since startup, or since a snapshot was last taken or skipped as unnecessary")
                .baseUnit("seconds")
                .register(registry);
    }

    private Counter snapshots(String result) {
        return Counter.builder("kvorum.snapshots")
                .description("Snapshots written")
                .tag("result", result)
                .register(registry);
    }

    private double snapshotAgeSeconds() {
        return (clock.wallMillis() - coveredMillis) / 1000.0;
    }

    /**
     * Registers gauges of the key count and of the used, free and maximum record memory. Scrapes call the suppliers
     * from any thread.
     */
    public void watch(LongSupplier keys, LongSupplier memory, LongSupplier free, LongSupplier limit) {
        watchKeys(keys);
        gauge("kvorum.record.memory.bytes", "Memory used by records, including an allowance for fragmentation", memory);
        gauge("kvorum.record.memory.free.bytes", "Memory left for records before writes are rejected", free);
        gauge("kvorum.record.memory.limit.bytes", "Effective memory limit for records", limit);
    }

    /** Registers only the key count, for the disk engine, whose records are not limited by memory. */
    public void watchKeys(LongSupplier keys) {
        gauge("kvorum.keys", "Keys with a value, including expired values that have not been removed yet", keys);
    }

    public void watchTombstones(LongSupplier records) {
        gauge("kvorum.purge.waiting", "Records without a value that wait for a purge", records);
    }

    public void watchHealing(Supplier<HealingStatus> healing) {
        gauge(
                "kvorum.storage.damaged",
                "1 while the node has damaged files that it has not salvaged",
                () -> healing.get().damaged() ? 1 : 0);
        gauge(
                "kvorum.storage.last.healed.timestamp.seconds",
                "When the node last salvaged damaged files by itself; 0 if it never has",
                () -> healing.get().healedMillis() / 1_000);
    }

    /** Completes with a description, on the store's thread, when the running store has found its table damaged. */
    public Future<String> damage() {
        return damage.future();
    }

    @Override
    public void tableDamaged(String message) {
        damage.tryComplete(message);
    }

    public void showEngine(EngineType engine) {
        Gauge.builder("kvorum.storage.engine", () -> 1)
                .description("Always 1; the label names the storage engine")
                .tag("engine", engine.name().toLowerCase(Locale.ROOT))
                .register(registry);
        gauge(
                "kvorum.table.record.bytes",
                "Uncompressed size of the records in RocksDB",
                () -> tableRecordBytes.getAsLong());
    }

    @Override
    public void tableOpened(LongSupplier recordBytes) {
        tableRecordBytes = recordBytes;
    }

    private void gauge(String name, String description, LongSupplier value) {
        Gauge.builder(name, value, LongSupplier::getAsLong)
                .description(description)
                // Nothing else references the supplier, so with a weak reference it would be garbage collected.
                .strongReference(true)
                .register(registry);
    }

    @Override
    public void snapshotTaken() {
        snapshotNotDue();
        snapshots.increment();
    }

    /** Resets the snapshot age, because the log since the last snapshot is short, however old that snapshot is. */
    @Override
    public void snapshotNotDue() {
        coveredMillis = clock.wallMillis();
    }

    @Override
    public void snapshotFailed() {
        snapshotsFailed.increment();
    }

    @Override
    public void skewRefused() {
        skewRefused.increment();
    }

    @Override
    public void batchCommitted(int records, long bytes, long fsyncNanos) {
        fsync.record(fsyncNanos, TimeUnit.NANOSECONDS);
        batchRecords.record(records);
        batchBytes.record((double) bytes);
    }

    @Override
    public void fatal(Throwable cause) {
        if (cause instanceof FsyncFailedException failed && failed.isForWantOfRoom()) {
            LOG.error(
                    "This node is stopping because the disk ran out of space while flushing writes."
                            + " Free some space, then restart the node",
                    cause);
        } else if (cause instanceof DamagedTableException) {
            LOG.error("This node has stopped serving. {}", Damage.withoutRemedy(cause.getMessage()));
        } else if (cause instanceof IOException) {
            LOG.error("This node is stopping because of an I/O error. Its disk may be unreliable", cause);
        } else {
            LOG.error(
                    "The storage engine failed; this node is stopping."
                            + " All acknowledged writes are safe in the write-ahead log",
                    cause);
        }
        fatal.accept(cause);
    }

    @Override
    public void recoveryProgress(String file, long bytesRead, long bytesTotal, int keys) {
        if (recoveryPace.isDue(bytesRead, bytesTotal, clock.nanoTime())) {
            LOG.info(
                    "Recovery: {} of {} MiB read (now reading {}), {} keys loaded",
                    bytesRead >> 20,
                    bytesTotal >> 20,
                    file,
                    keys);
        }
    }

    @Override
    public void notice(String message) {
        LOG.warn("{}", message);
    }

    @Override
    public void scrubFoundDamage() {
        scrubErrors.increment();
    }

    @Override
    public void scrubCompleted() {
        scrubbedSeconds = clock.wallMillis() / 1_000;
    }
}
