package io.kvorum.storage.metadata;

import io.kvorum.port.Background;
import io.kvorum.port.DamagedTableException;
import io.kvorum.port.Disk;
import io.kvorum.port.Tables;
import java.io.IOException;

/**
 * The mark of a table in which damage was found, {@code table-<n>.damaged}. A start verifies such a table before it uses it, and never
 * deletes it. The file is empty, so that a full disk has room for it.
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
     * Has the mark written if this failure of a running node is damage. Without the mark, the node would only find the damage later.
     *
     * @return what to tell the operator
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
