package io.kvorum.client;

import io.kvorum.client.protocol.Conditions;
import io.kvorum.request.ETags;
import java.time.Duration;
import java.util.Objects;

/**
 * Options for a read. A null component selects the default of the client or node. Each setter returns a modified copy.
 *
 * @param r the number of replicas that must respond
 * @param timeout the timeout for the whole request, including failover but excluding {@code maxWait}; at least 1 ms
 * @param maxWait how long the read may wait for a change, or null to return immediately
 * @param ifNoneMatch with {@code maxWait}, the ETag of the value that must change, or {@code *} for any value. If null,
 *     the read waits until the key has a value
 */
public record GetOptions(QuorumLevel r, Duration timeout, Duration maxWait, String ifNoneMatch) {
    /** The default options. */
    public static final GetOptions DEFAULT = new GetOptions(null, null);

    /**
     * Validates the options.
     *
     * @throws IllegalArgumentException if a duration is out of range, or the ETag is malformed or given without a wait
     */
    public GetOptions {
        timeout = KvClientOptions.checkedTimeout(timeout);
        if (maxWait != null && maxWait.isNegative()) {
            throw new IllegalArgumentException("The wait time must not be negative, got " + maxWait);
        }
        if (ifNoneMatch != null && maxWait == null) {
            throw new IllegalArgumentException("ifNoneMatch requires maxWait; use waitForChange() to set both");
        }
        ifNoneMatch = Conditions.spelt(ifNoneMatch, ETags::ofIfNoneMatch);
    }

    /** Creates options for a read that does not wait. */
    public GetOptions(QuorumLevel r, Duration timeout) {
        this(r, timeout, null, null);
    }

    /** Sets the read quorum to {@code one}, {@code quorum}, {@code all}, {@code linearizable} or a number. */
    public GetOptions r(String level) {
        return new GetOptions(new QuorumLevel(level), timeout, maxWait, ifNoneMatch);
    }

    /** Sets the read quorum to a number of replicas, at least 1. */
    public GetOptions r(int replicas) {
        return new GetOptions(QuorumLevel.of(replicas), timeout, maxWait, ifNoneMatch);
    }

    /**
     * Makes the read linearizable, replacing any {@code r}. It returns the value that a majority has agreed on, and no
     * later linearizable read returns an older one.
     */
    public GetOptions linearizable() {
        return r("linearizable");
    }

    /** Sets the timeout for the whole request, including failover. */
    public GetOptions timeout(Duration limit) {
        return new GetOptions(r, limit, maxWait, ifNoneMatch);
    }

    /** Waits up to the given time for the key to have a value. If the time elapses, the result has no value. */
    public GetOptions waitForValue(Duration most) {
        return waitForChange(null, most);
    }

    /**
     * Waits up to the given time for the key's value to change. If the time elapses, the result has the same ETag.
     *
     * @param etag the ETag of an earlier result, or null if that result had no value; {@code *} waits until the key has
     *     no value
     */
    public GetOptions waitForChange(String etag, Duration most) {
        return new GetOptions(r, timeout, Objects.requireNonNull(most, "most"), etag);
    }

    /** Returns whether the result is the one that this read was waiting for. If not, the wait timed out. */
    public boolean isAwaited(GetResult found) {
        if (ifNoneMatch == null) {
            return found.found();
        }
        ETags unwanted = ETags.ofIfNoneMatch(ifNoneMatch);
        if (unwanted.equals(ETags.ANY)) {
            return !found.found();
        }
        return found.etag() == null || !unwanted.tags().contains(found.etag());
    }
}
