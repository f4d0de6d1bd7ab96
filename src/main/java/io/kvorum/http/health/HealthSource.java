package io.kvorum.http.health;

import io.kvorum.cluster.NodeHealth;
import io.kvorum.cluster.Sickness;
import io.kvorum.storage.quota.Quotas;
import java.util.Locale;

/**
 * The node's life cycle and health, as the API sees them. Queried on the event loop for every request, so it must be
 * cheap.
 */
public interface HealthSource {
    /** The node's current life cycle stage. */
    Status status();

    /** Milliseconds since the node began to start. */
    long uptimeMillis();

    NodeHealth node();

    default Quotas quotas() {
        return Quotas.NONE;
    }

    /** The time from which clients build the ids of their writes; 0 while this node accepts no ids. */
    default long timeForIds() {
        return 0;
    }

    /** The value of {@link Sickness#HEADER}; null while callers have no reason to prefer another node. */
    default String sickness() {
        if (status() != Status.UP) {
            return status().wireName();
        }
        Sickness suspected = node().diagnosis().suspected();
        return suspected == null ? null : suspected.wireName();
    }

    /** The stages of a node's life cycle. */
    enum Status {
        STARTING,
        UP,
        STOPPING;

        /** The name used in JSON: {@code starting}, {@code up} or {@code stopping}. */
        public String wireName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
