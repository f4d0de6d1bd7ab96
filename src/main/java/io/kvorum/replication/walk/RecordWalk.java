package io.kvorum.replication.walk;

import io.kvorum.replication.Replicas;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Predicate;

/** Leads over all records of this node, page by page; writes may go on meanwhile, and may be seen or not. */
@FunctionalInterface
public interface RecordWalk {
    /**
     * Yields the next page.
     *
     * @param wanted keys whose records are to be shown; asked on another thread, and of the first page only
     * @param cursor null for the first page
     * @return fails when the cursor is not known any more, because nobody asked for minutes
     */
    Future<Page> next(Predicate<String> wanted, String cursor);

    /**
     * Some of the records, perhaps none.
     *
     * @param cursor asks for the next page; null when this is the last one
     */
    record Page(List<Replicas.Held> records, String cursor) {
        public Page {
            records = List.copyOf(records);
        }
    }
}
