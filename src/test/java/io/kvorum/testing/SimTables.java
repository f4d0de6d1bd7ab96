package io.kvorum.testing;

import io.kvorum.port.Disk;
import io.kvorum.port.TableUsage;
import io.kvorum.port.Tables;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;

/** Creates and opens the {@link SimTable}s on a disk. An instance models one process, so a restart needs a new one. */
public final class SimTables implements Tables {
    private final Disk disk;
    private final Random random;
    private Predicate<byte[]> damaged = key -> false;
    private Predicate<SimTable.Fault> shouldInject = fault -> false;
    private TableUsage usage = TableUsage.NONE;
    private SimTable latest;

    public SimTables(Disk disk, Random random) {
        this.disk = disk;
        this.random = random;
    }

    /** Makes the matching rows unreadable in existing tables when they are opened. Newly created tables are intact. */
    public SimTables withDamaged(Predicate<byte[]> keys) {
        damaged = keys;
        return this;
    }

    /** Sets the predicate that decides, at each call of a table, whether to inject a fault. */
    public SimTables withFaults(Predicate<SimTable.Fault> faults) {
        shouldInject = faults;
        return this;
    }

    public void setUsage(TableUsage reported) {
        usage = reported;
    }

    @Override
    public TableUsage usage() {
        return usage;
    }

    @Override
    public List<TableFile> files(long number) {
        return List.of(rows -> open(number).readFile(rows));
    }

    /** Returns the most recently opened or created table. */
    public SimTable latest() {
        return latest;
    }

    @Override
    public List<Long> list() throws IOException {
        return Tables.numbers(disk.list().stream());
    }

    @Override
    public SimTable create(long number) throws IOException {
        latest = new SimTable(disk, Tables.name(number), random, shouldInject);
        latest.flush();
        return latest;
    }

    @Override
    public SimTable open(long number) throws IOException {
        latest = new SimTable(disk, Tables.name(number), random, shouldInject);
        latest.load();
        // A bad block holds rows. Otherwise a salvage would rightly keep the table, and later rows would be unreadable.
        if (latest.hasRow(damaged)) {
            latest.damage(damaged);
        }
        return latest;
    }

    @Override
    public void delete(long number) throws IOException {
        disk.delete(Tables.name(number));
    }

    @Override
    public void setAside(long number, String ending) throws IOException {
        disk.rename(Tables.name(number), Tables.name(number) + ending);
    }
}
