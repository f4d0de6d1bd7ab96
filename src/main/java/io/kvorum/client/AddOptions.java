package io.kvorum.client;

import java.time.Duration;
import java.time.Instant;

/**
 * Options for an add. A null component selects the default of the client or node. Each setter returns a modified copy.
 *
 * @param w the number of replicas that must acknowledge, if more than a majority
 * @param timeout the timeout for the whole request, including failover; at least 1 ms
 * @param ttl the key's time to live if this add creates it, or null for no expiry. An existing key keeps its expiry
 * @param expires when the key expires if this add creates it; an alternative to {@code ttl}
 * @param min the lowest sum that may be stored, or null for no limit
 * @param max the highest sum that may be stored, or null for no limit
 */
public record AddOptions(QuorumLevel w, Duration timeout, Duration ttl, Instant expires, Long min, Long max) {
    /** The default options. */
    public static final AddOptions DEFAULT = new AddOptions(null, null, null, null, null, null);

    public AddOptions {
        timeout = KvClientOptions.checkedTimeout(timeout);
        if (ttl != null && ttl.toMillis() < 1) {
            throw new IllegalArgumentException("The TTL must be at least 1 ms, got " + ttl);
        }
    }

    /** Sets the write quorum to {@code one}, {@code quorum}, {@code all} or a number. */
    public AddOptions w(String level) {
        return new AddOptions(new QuorumLevel(level), timeout, ttl, expires, min, max);
    }

    /** Sets the write quorum to a number of replicas, at least 1. */
    public AddOptions w(int replicas) {
        return new AddOptions(QuorumLevel.of(replicas), timeout, ttl, expires, min, max);
    }

    /** Sets the timeout for the whole request, including failover. */
    public AddOptions timeout(Duration limit) {
        return new AddOptions(w, limit, ttl, expires, min, max);
    }

    /** Sets the key's time to live if this add creates it; null means no expiry. */
    public AddOptions ttl(Duration time) {
        return new AddOptions(w, timeout, time, null, min, max);
    }

    /** Sets when the key expires if this add creates it; null means no expiry. */
    public AddOptions expires(Instant moment) {
        return new AddOptions(w, timeout, null, moment, min, max);
    }

    /** Sets the lowest allowed sum. An add that would go below it fails with {@link ConditionFailedException}. */
    public AddOptions min(long lowest) {
        return new AddOptions(w, timeout, ttl, expires, lowest, max);
    }

    /** Sets the highest allowed sum. An add that would exceed it fails with {@link ConditionFailedException}. */
    public AddOptions max(long highest) {
        return new AddOptions(w, timeout, ttl, expires, min, highest);
    }
}
