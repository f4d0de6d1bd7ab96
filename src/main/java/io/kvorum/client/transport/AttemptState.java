package io.kvorum.client.transport;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.failover.EndpointStats;
import io.kvorum.client.failover.RetryReason;

/** How one attempt of a call at one endpoint has fared so far. */
class AttemptState {
    final Endpoint endpoint;
    final EndpointStats stats;
    /** When it was sent; before that, when it began. */
    long sinceNanos = HttpTransport.nanoTime();

    /** How long its request may take to reach the node. */
    long uploadMillis;
    /** Null until the response to a request of its own has begun. */
    Download download;

    long tookMillis;
    boolean open = true;
    /** Null unless it has failed. */
    RetryReason retryReason;
    /** Milliseconds that the endpoint may take, so that as much is left for each of the others. */
    final long share;

    AttemptState(Endpoint endpoint, EndpointStats stats, long share) {
        this.endpoint = endpoint;
        this.stats = stats;
        this.share = share;
    }

    long ageMillis() {
        return NANOSECONDS.toMillis(HttpTransport.nanoTime() - sinceNanos);
    }

    /** Returns whether it was open. */
    boolean close() {
        if (!open) {
            return false;
        }
        open = false;
        tookMillis = ageMillis();
        return true;
    }
}
