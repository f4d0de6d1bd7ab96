package io.kvorum.testing;

import io.kvorum.port.Disk;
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
        latest = new SimTable(disk, Tables.name(number), random);
        latest.flush();
        return latest;
    }

    @Override
    public SimTable open(long number) throws IOException {
        latest = new SimTable(disk, Tables.name(number), random);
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
