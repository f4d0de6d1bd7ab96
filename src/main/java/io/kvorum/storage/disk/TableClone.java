package io.kvorum.storage.disk;

import io.kvorum.port.Table;
import io.kvorum.storage.StoragePorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Copies every row of an intact table into a new one. Runs only in the background, while nothing changes the source. */
public final class TableClone {
    private TableClone() {}

    /** Returns a store on the new table, which is not flushed yet. */
    public static DiskStore of(DiskStore source, StoragePorts ports, String actor) throws IOException {
        long number = 1 + ports.tables().list().stream().reduce(source.number(), Math::max);
        Table target = ports.tables().create(number);
        byte[] cursor = Rows.FIRST;
        while (cursor != null) {
            List<Table.Row> rows = new ArrayList<>();
            cursor = Slice.uncached(source.table())
                    .rows(cursor, Rows.end(Rows.FIRST), (key, value) -> rows.add(new Table.Row(key, value)));
            target.apply(rows);
        }
        return DiskStore.open(number, target, actor, ports.readers(), 0);
    }
}
