package io.kvorum.client;

import io.kvorum.client.protocol.Conditions;
import io.kvorum.request.ETags;
import java.time.Duration;
import java.time.Instant;

/**
 * Options for a write. A null component selects the default of the client or node. Each setter returns a modified copy.
 *
 * @param w the number of replicas that must acknowledge
 * @param timeout the timeout for the whole request, including failover; at least 1 ms
 * @param context the context of an earlier response for the same key, which identifies the versions to replace
 * @param returnBody whether {@link PutResult#siblings()} includes what is stored after the write
 * @param ttl the value's time to live, in whole milliseconds, or null for no expiry
 * @param expires when the value expires, as an alternative to {@code ttl}, or null for no expiry
 * @param ifMatch the {@code If-Match} header: writes only if the current value matches; null for no such condition
 * @param ifNoneMatch the {@code If-None-Match} header: writes only if no current value matches; null for no such
 *     condition
 * @param keepsTtl whether the new value inherits the expiry of the value it replaces, as an alternative to {@code ttl}
 *     and {@code expires}
 */
public record PutOptions(
        QuorumLevel w,
        Duration timeout,
        String context,
        boolean returnBody,
        Duration ttl,
        Instant expires,
        String ifMatch,
        String ifNoneMatch,
        boolean keepsTtl) {
    /** The default options. */
    public static final PutOptions DEFAULT = new PutOptions(null, null, null, false);

    public PutOptions {
        timeout = KvClientOptions.checkedTimeout(timeout);
        if (ttl != null && ttl.toMillis() < 1) {
            throw new IllegalArgumentException("The TTL must be at least 1 ms, got " + ttl);
        }
        if (keepsTtl && (ttl != null || expires != null)) {
            throw new IllegalArgumentException("A write cannot both keep the key's current TTL and set a new one");
        }
        ifMatch = Conditions.spelt(ifMatch, ETags::ofIfMatch);
        ifNoneMatch = Conditions.spelt(ifNoneMatch, ETags::ofIfNoneMatch);
    }

    /** Creates options for a write that does not keep the previous expiry. */
    public PutOptions(
            QuorumLevel w,
            Duration timeout,
            String context,
            boolean returnBody,
            Duration ttl,
            Instant expires,
            String ifMatch,
            String ifNoneMatch) {
        this(w, timeout, context, returnBody, ttl, expires, ifMatch, ifNoneMatch, false);
    }

    /** Creates options for an unconditional write. */
    public PutOptions(
            QuorumLevel w, Duration timeout, String context, boolean returnBody, Duration ttl, Instant expires) {
        this(w, timeout, context, returnBody, ttl, expires, null, null);
    }

    /** Creates options for a write without an expiry. */
    public PutOptions(QuorumLevel w, Duration timeout, String context, boolean returnBody) {
        this(w, timeout, context, returnBody, null, null);
    }

    /** Sets the write quorum to {@code one}, {@code quorum}, {@code all} or a number. */
    public PutOptions w(String level) {
        return new PutOptions(
                new QuorumLevel(level), timeout, context, returnBody, ttl, expires, ifMatch, ifNoneMatch, keepsTtl);
    }

    /** Sets the write quorum to a number of replicas, at least 1. */
    public PutOptions w(int replicas) {
        return new PutOptions(
                QuorumLevel.of(replicas), timeout, context, returnBody, ttl, expires, ifMatch, ifNoneMatch, keepsTtl);
    }

    /** Sets the timeout for the whole request, including failover. */
    public PutOptions timeout(Duration limit) {
        return new PutOptions(w, limit, context, returnBody, ttl, expires, ifMatch, ifNoneMatch, keepsTtl);
    }

    /** Sets the context that identifies the versions to replace; null means none. */
    public PutOptions context(String token) {
        return new PutOptions(w, timeout, token, returnBody, ttl, expires, ifMatch, ifNoneMatch, keepsTtl);
    }

    /** Sets whether the response includes what is stored after the write. */
    public PutOptions returnBody(boolean wanted) {
        return new PutOptions(w, timeout, context, wanted, ttl, expires, ifMatch, ifNoneMatch, keepsTtl);
    }

    /** Sets the value's time to live; null means no expiry. */
    public PutOptions ttl(Duration time) {
        return new PutOptions(w, timeout, context, returnBody, time, null, ifMatch, ifNoneMatch, false);
    }

    /** Sets when the value expires; null means no expiry. */
    public PutOptions expires(Instant moment) {
        return new PutOptions(w, timeout, context, returnBody, null, moment, ifMatch, ifNoneMatch, false);
    }

    /** Keeps the expiry of the value being replaced. If the key has no value, the new one does not expire. */
    public PutOptions keepTtl() {
        return new PutOptions(w, timeout, context, returnBody, null, null, ifMatch, ifNoneMatch, true);
    }

    /**
     * Writes only if the key has no value, and otherwise fails with {@link ConditionFailedException}. This replaces any
     * other condition.
     */
    public PutOptions ifAbsent() {
        return new PutOptions(w, timeout, context, returnBody, ttl, expires, null, "*", keepsTtl);
    }

    /**
     * Writes only if the value has the given ETag, and otherwise fails with {@link ConditionFailedException}. This
     * replaces any other condition.
     *
     * @param etag the ETag of an earlier response, or {@code *} for any value
     * @throws IllegalArgumentException if the ETag is null, empty or malformed
     */
    public PutOptions ifMatch(String etag) {
        return new PutOptions(w, timeout, context, returnBody, ttl, expires, Conditions.required(etag), null, keepsTtl);
    }
}
