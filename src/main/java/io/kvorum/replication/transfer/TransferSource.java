package io.kvorum.replication.transfer;

import io.kvorum.cluster.Member;
import io.vertx.core.Future;

/** The port that requests the records of key ranges from another node, page by page. */
@FunctionalInterface
public interface TransferSource {
    /**
     * Yields the next page. The source learns this node's current topology before it sends the first page.
     *
     * @param cursor null for the first page
     * @return fails if the source cannot be reached, or no longer knows the cursor
     */
    Future<TransferPage> next(Member source, TransferRequest request, String cursor);
}
