package io.kvorum.storage.metadata;

import io.kvorum.port.Background;
import io.kvorum.port.DamagedTableException;
import io.kvorum.port.Disk;
import io.kvorum.port.Tables;
import java.io.IOException;

/**
 * The marker of a table in which damage was found, {@code table-<n>.damaged}. Recovery verifies such a table before
 * using it, and never deletes it. The file is empty, so that it can be created on a full disk.
 */
public final class DamageMark {

    private DamageMark() {}

    private static String file(long table) {
        return Tables.name(table) + ".damaged";
    }

    public static void write(Disk disk, long table) throws IOException {
        disk.open(file(table)).close();
        Durable.syncDirectory(disk);
    }

    /**
     * Writes the marker in the background if this failure of a running node is table damage. Without the marker, a
     * restarted node would find the damage only later.
     *
     * @return the failure to report to the operator
     */
    public static Throwable noting(Throwable cause, long table, Disk disk, Background background) {
        if (!(cause instanceof DamagedTableException)) {
            return cause;
        }
        background.run(
                () -> {
                    write(disk, table);
                    return null;
                },
                written -> {},
                notWritten -> {});
        return new DamagedTableException(Damage.ofTable(table, cause.getMessage()), cause);
    }

    public static boolean exists(Disk disk, long table) throws IOException {
        return disk.exists(file(table));
    }

    public static void remove(Disk disk, long table) throws IOException {
        disk.delete(file(table));
    }
}
