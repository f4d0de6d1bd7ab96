package io.kvorum.testing;

import io.kvorum.port.Disk;
import io.kvorum.port.TableUsage;
import io.kvorum.port.Tables;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;

/** The {@link SimTable}s on a disk, as one process sees them. */
public final class SimTables implements Tables {
    private final Disk disk;
    private final Random random;
    private Predicate<byte[]> damaged = key -> false;
    private Predicate<SimTable.Fault> strikes = fault -> false;
    private TableUsage usage = TableUsage.NONE;
    private SimTable latest;

    public SimTables(Disk disk, Random random) {
        this.disk = disk;
        this.random = random;
    }

    /** These rows cannot be read in tables that exist already. */
    public SimTables withDamaged(Predicate<byte[]> keys) {
        damaged = keys;
        return this;
    }

    /** This is asked at each call of a table that a fault could strike. */
    public SimTables withFaults(Predicate<SimTable.Fault> faults) {
        strikes = faults;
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

    /** The table that was opened or created last. */
    public SimTable latest() {
        return latest;
    }

    @Override
    public List<Long> list() throws IOException {
        return Tables.numbers(disk.list().stream());
    }

    @Override
    public SimTable create(long number) throws IOException {
        latest = new SimTable(disk, Tables.name(number), random, strikes);
        latest.flush();
        return latest;
    }

    @Override
    public SimTable open(long number) throws IOException {
        latest = new SimTable(disk, Tables.name(number), random, strikes);
        latest.load();
        latest.damage(damaged);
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
