package io.kvorum.cli.bulk;

import io.kvorum.cli.backupfile.Origin;
import io.kvorum.client.KvClientException;
import java.util.function.Supplier;

/**
 * The calls that a backup needs in addition to {@link Cluster}. They throw a {@link KvClientException} if no node responds successfully.
 */
public interface BackupPages {
    /**
     * A request for a page.
     *
     * @param after the last key of the previous page, or null for the first page
     * @param known the concatenated versions that the backup already has
     * @param upTo the last key to list, or null for no limit
     */
    record Request(String prefix, String after, int limit, String known, String upTo) {}

    /** Sends the request at once. The supplier waits for the {@linkplain io.kvorum.request.BackupPageJson lines of the response}. */
    Supplier<byte[]> backupPage(Request request);

    /** Identifies the cluster that responds. */
    Origin origin();
}
