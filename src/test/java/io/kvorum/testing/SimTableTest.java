package io.kvorum.testing;

import io.kvorum.port.Tables;
import java.util.Random;

/** Checks that {@link SimTable} meets the same contract as the real table. */
class SimTableTest extends TableContract {
    private final FaultyDisk disk = new FaultyDisk();

    @Override
    protected Tables restart() {
        return new SimTables(disk, new Random(1));
    }
}
