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
 * Shows how much room the disk has, how much the log takes, and what is set aside. The storage knows its room only while it writes, and others may
 * fill it, so the disk is asked every few seconds. Scrapes get what it last said: they must go on while it hangs.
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
    /** Whether the disk has been asked and has not answered yet. */
    private boolean asking;

    private Scheduler.Cancellable next = () -> {};

    public interface Figure {
        double read() throws IOException;
    }

    /**
     * Asks the disk for the first time, and blocks until it answers.
     *
     * @param reserveBytes room below which writes are refused, without what a table adds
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

    /** Goes on asking. This and {@link #stop} are called on the scheduler's loop. */
    public void start(Background background, Scheduler scheduler) {
        next = scheduler.after(PERIOD_MILLIS, () -> {
            if (!asking) {
                asking = true;
                background.run(this::ask, answered -> asking = false, failure -> asking = false);
            }
            start(background, scheduler);
        });
    }

    /** Shows the open table too. Completes when it has been asked for the first time. */
    public Future<Void> watch(Tables opened, Background background) {
        tables = opened;
        return Future.future(asked -> background.run(this::ask, asked::complete, unknown -> asked.complete()));
    }

    /** The number of records in each set-aside file, by its path in this directory. Callable from any thread. */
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
            // The last figures stand, as they do while the disk hangs.
        }
        return null;
    }

    private double fileBytes() throws IOException {
        double bytes = tableBytes.read();
        for (String name : disk.list()) {
            double size = valueOf(() -> disk.size(name));
            // A file may go meanwhile.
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
