package io.kvorum.cli.bulk;

import io.kvorum.client.KvClientException;
import io.kvorum.client.UnavailableException;
import io.kvorum.client.UnknownOutcomeException;
import java.util.List;
import java.util.function.Supplier;

/**
 * The cluster calls that an export or import needs. Each call starts immediately, and returns a supplier that waits for its result. The
 * supplier throws a {@link KvClientException} if no node responds successfully.
 */
public interface Cluster {
    /**
     * Keys with their values, in order.
     *
     * @param after the last key of the page before, null for the first page
     * @return {@code {"keys":[…],"next":"…"}}
     */
    Supplier<String> page(String prefix, String after);

    /**
     * Several reads or writes. Those of one key run in order, and others may run at the same time on different nodes.
     *
     * @param puts each an object as {@code POST /kv} takes it
     * @return the outcome of each, in the same order
     */
    Supplier<List<String>> batch(List<String> puts);

    /** When the command began, in milliseconds since 1970 by the cluster's clock. The first call waits for a node. */
    long beganMillis();

    /** Sleeps before a retry. */
    void rest(long millis);

    /** Whether waiting may help. If not, the request was refused, perhaps by a proxy that hides its route. */
    static boolean isOutage(KvClientException failure) {
        boolean mayPass = failure instanceof UnavailableException || failure instanceof UnknownOutcomeException;
        return mayPass && (failure.status() < 200 || failure.status() >= 500);
    }
}
