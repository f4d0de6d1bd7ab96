package io.kvorum.cli.transfer;

import io.kvorum.client.KvClientException;
import java.util.function.Supplier;

/** A cluster as a backup sees it, in addition to {@link Cluster}. Calls throw a {@link KvClientException} when no node answered as it should. */
public interface BackupPages {
    /**
     * A request for a page.
     *
     * @param after the last key of the page before, null for the first page
     * @param known the versions that the backup has, one after another
     * @param upTo the last key to list, null for no limit
     */
    record Request(String prefix, String after, int limit, String known, String upTo) {}

    /** Sends the request at once. The supplier waits for the {@linkplain io.kvorum.request.BackupPageJson lines of the response}. */
    Supplier<byte[]> backupPage(Request request);

    /** Which cluster answers. */
    Origin origin();
}
