package io.kvorum.node.meters;

import io.kvorum.port.Background;
import io.kvorum.port.Disk;
import io.kvorum.port.Scheduler;
import io.kvorum.port.TableUsage;
import io.kvorum.port.Tables;
import io.kvorum.storage.metadata.SetAsideCount;
import io.kvorum.storage.wal.LogFiles;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Future;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.DoubleSupplier;

/**
 * The disk metrics: free space, the sizes of the log and the table, and set-aside keys. Storage learns the free space
 * only when it writes, and other processes may fill the disk, so this class polls the disk every few seconds. Scrapes
 * get the last sample, because they must keep working while the disk hangs.
 */
public final class DiskMeters {
    private static final long PERIOD_MILLIS = 5_000;

    private final Disk disk;
    private final Figure tableBytes;
    private final SetAsideCount setAsideCount;
    private volatile Map<String, Long> setAside = Map.of();
    private volatile double freeBytes;
    private volatile double usedBytes;
    private volatile double logBytes;
    private volatile Tables tables = Tables.NONE;
    private volatile TableUsage table = TableUsage.NONE;
    /** True while a poll is in progress. */
    private boolean asking;

    private Scheduler.Cancellable next = () -> {};

    public interface Figure {
        double read() throws IOException;
    }

    /**
     * Takes the first sample, and blocks until the disk responds.
     *
     * @param reserveBytes the free space below which writes are refused, not counting the table's own reserve
     */
    public DiskMeters(MeterRegistry registry, Disk disk, Figure tableBytes, long reserveBytes) {
        this.tableBytes = tableBytes;
        this.disk = disk;
        this.setAsideCount = new SetAsideCount(disk);
        ask();
        gauge(registry, "kvorum.disk.free.bytes", "Free disk space for the data directory", () -> freeBytes);
        gauge(registry, "kvorum.disk.used.bytes", "Disk space used by the node's files", () -> usedBytes);
        gauge(registry, "kvorum.disk.reserve.bytes", "Free disk space below which writes are refused", () ->
                (double) (reserveBytes + table.reserveBytes()));
        gauge(registry, "kvorum.wal.bytes", "Disk space used by the write-ahead log", () -> logBytes);
        gauge(registry, "kvorum.set.aside.keys", "Keys in the node's set-aside files", () ->
                (double) setAside.values().stream().mapToLong(Long::longValue).sum());
        gauge(registry, "kvorum.table.bytes", "Size of the RocksDB files", () -> (double) table.bytes());
        gauge(registry, "kvorum.table.compaction.pending.bytes", "Bytes that compaction has yet to rewrite", () ->
                (double) table.pendingCompactionBytes());
        gauge(registry, "kvorum.table.memory.bytes", "Memory used by the disk engine's cache and write buffers", () ->
                (double) table.memoryBytes());
    }

    private static void gauge(MeterRegistry registry, String name, String description, DoubleSupplier value) {
        Gauge.builder(name, value, DoubleSupplier::getAsDouble)
                .description(description)
                .strongReference(true)
                .register(registry);
    }

    /** Starts polling. This method and {@link #stop} are called on the scheduler's loop. */
    public void start(Background background, Scheduler scheduler) {
        next = scheduler.after(PERIOD_MILLIS, () -> {
            if (!asking) {
                asking = true;
                background.run(this::ask, answered -> asking = false, failure -> asking = false);
            }
            start(background, scheduler);
        });
    }

    /** Adds the open table to the metrics. Completes after its first sample. */
    public Future<Void> watch(Tables opened, Background background) {
        tables = opened;
        return Future.future(asked -> background.run(this::ask, asked::complete, unknown -> asked.complete()));
    }

    /**
     * Returns the number of records in each set-aside file, keyed by its path under this directory. Callable from any
     * thread.
     */
    public SortedMap<String, Long> setAside(Path directory) {
        SortedMap<String, Long> byPath = new TreeMap<>();
        setAside.forEach((name, records) -> byPath.put(directory.resolve(name).toString(), records));
        return byPath;
    }

    public void stop() {
        next.cancel();
    }

    private Void ask() {
        freeBytes = valueOf(disk::usableBytes);
        logBytes = valueOf(() -> LogFiles.bytes(disk));
        usedBytes = valueOf(this::fileBytes);
        try {
            setAside = setAsideCount.update();
            table = tables.usage();
        } catch (IOException | UncheckedIOException unknown) {
            // Keep the last sample, as when the disk hangs.
        }
        return null;
    }

    private double fileBytes() throws IOException {
        double bytes = tableBytes.read();
        for (String name : disk.list()) {
            double size = valueOf(() -> disk.size(name));
            // The file may have been deleted since it was listed.
            bytes += Double.isNaN(size) ? 0 : size;
        }
        return bytes;
    }

    private static double valueOf(Figure figure) {
        try {
            return figure.read();
        } catch (IOException | UncheckedIOException unknown) {
            return Double.NaN;
        }
    }
}
