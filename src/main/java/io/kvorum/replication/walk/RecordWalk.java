package io.kvorum.replication.walk;

import io.kvorum.replication.Replicas;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Predicate;

/** A source of this node's records, page by page. Writes may continue during a scan, and may or may not be seen. */
@FunctionalInterface
public interface RecordWalk {
    /**
     * Yields the next page.
     *
     * @param wanted selects the keys whose records are returned. It is called on another thread, and only the filter
     *     given for the first page counts
     * @param cursor null for the first page
     * @return fails if the cursor has expired because it was unused for minutes
     */
    Future<Page> next(Predicate<String> wanted, String cursor);

    /**
     * A page of records, which may be empty.
     *
     * @param cursor requests the next page; null on the last page
     */
    record Page(List<Replicas.DigestedRecord> records, String cursor) {
        public Page {
            records = List.copyOf(records);
        }
    }
}
