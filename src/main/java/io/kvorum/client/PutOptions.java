package io.kvorum.client;

import io.kvorum.request.ETags;
import java.time.Duration;
import java.time.Instant;

/**
 * How one write is done; null leaves a choice to the client's or the node's default. Each setter returns a changed copy.
 *
 * @param w replicas that must acknowledge
 * @param timeout for the whole request, failover included; at least 1 ms
 * @param context the token of an earlier answer for the same key: what this write replaces
 * @param returnBody whether {@link PutResult#siblings()} shall hold what is stored after the write
 * @param ttl how long the value lives, in whole milliseconds; null when it lasts
 * @param expires when the value ends, instead of {@code ttl}; null when it lasts
 * @param ifMatch the header {@code If-Match}: the write is done only if the key has such a value; null for no such condition
 * @param ifNoneMatch the header {@code If-None-Match}: the write is done only if the key has no such value; null for no such condition
 */
public record PutOptions(
        QuorumLevel w,
        Duration timeout,
        String context,
        boolean returnBody,
        Duration ttl,
        Instant expires,
        String ifMatch,
        String ifNoneMatch) {
    /** Every default. */
    public static final PutOptions DEFAULT = new PutOptions(null, null, null, false);

    public PutOptions {
        KvClientOptions.checkTimeout(timeout);
        if (ttl != null && ttl.toMillis() < 1) {
            throw new IllegalArgumentException("A value lives for at least 1 ms, found a ttl of " + ttl);
        }
        ifMatch = Conditions.spelt(ifMatch, ETags::ofIfMatch);
        ifNoneMatch = Conditions.spelt(ifNoneMatch, ETags::ofIfNoneMatch);
    }

    /** The options of a write without a condition. */
    public PutOptions(
            QuorumLevel w, Duration timeout, String context, boolean returnBody, Duration ttl, Instant expires) {
        this(w, timeout, context, returnBody, ttl, expires, null, null);
    }

    /** The options of a write of a value that lasts. */
    public PutOptions(QuorumLevel w, Duration timeout, String context, boolean returnBody) {
        this(w, timeout, context, returnBody, null, null);
    }

    /** {@code one}, {@code quorum}, {@code all} or a number. */
    public PutOptions w(String level) {
        return new PutOptions(new QuorumLevel(level), timeout, context, returnBody, ttl, expires, ifMatch, ifNoneMatch);
    }

    /** This many replicas, at least 1. */
    public PutOptions w(int replicas) {
        return new PutOptions(
                QuorumLevel.of(replicas), timeout, context, returnBody, ttl, expires, ifMatch, ifNoneMatch);
    }

    /** The whole request's deadline. */
    public PutOptions timeout(Duration limit) {
        return new PutOptions(w, limit, context, returnBody, ttl, expires, ifMatch, ifNoneMatch);
    }

    /** What this write replaces; null for none. */
    public PutOptions context(String token) {
        return new PutOptions(w, timeout, token, returnBody, ttl, expires, ifMatch, ifNoneMatch);
    }

    /** Whether to answer with what is stored after the write. */
    public PutOptions returnBody(boolean wanted) {
        return new PutOptions(w, timeout, context, wanted, ttl, expires, ifMatch, ifNoneMatch);
    }

    /** How long the value lives; null when it lasts. */
    public PutOptions ttl(Duration time) {
        return new PutOptions(w, timeout, context, returnBody, time, null, ifMatch, ifNoneMatch);
    }

    /** When the value ends; null when it lasts. */
    public PutOptions expires(Instant moment) {
        return new PutOptions(w, timeout, context, returnBody, null, moment, ifMatch, ifNoneMatch);
    }

    /** Writes only if the key has no value, instead of any other condition. Else it fails with {@link ConditionFailedException}. */
    public PutOptions ifAbsent() {
        return new PutOptions(w, timeout, context, returnBody, ttl, expires, null, "*");
    }

    /**
     * Writes only if the value has this ETag, instead of any other condition. Else it fails with {@link ConditionFailedException}.
     *
     * @param etag of an earlier answer, or {@code *} for any value
     * @throws IllegalArgumentException when it is null, empty or malformed
     */
    public PutOptions ifMatch(String etag) {
        return new PutOptions(w, timeout, context, returnBody, ttl, expires, Conditions.required(etag), null);
    }
}
