package io.kvorum.api;

import io.kvorum.client.DeleteOptions;
import io.kvorum.client.PutOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;

/** Options for a write or delete. Instances are immutable; each setter returns a modified copy. */
public final class WriteOptions {
    /** No expiry, no condition, the node's default quorum, and the client's timeout. */
    public static final WriteOptions DEFAULT = new WriteOptions(PutOptions.DEFAULT);

    private final PutOptions options;

    private WriteOptions(PutOptions options) {
        this.options = options;
    }

    /** Sets the value's time to live, which must be at least 1 ms. */
    public WriteOptions ttl(Duration ttl) {
        return new WriteOptions(options.ttl(Objects.requireNonNull(ttl, "ttl")));
    }

    /** Sets when the value expires. */
    public WriteOptions expires(Instant moment) {
        return new WriteOptions(options.expires(Objects.requireNonNull(moment, "moment")));
    }

    /** Keeps the expiry of the value being replaced. */
    public WriteOptions keepTtl() {
        return new WriteOptions(options.keepTtl());
    }

    /** Writes only if the key has no value. This replaces any other condition. */
    public WriteOptions ifAbsent() {
        return new WriteOptions(options.ifAbsent());
    }

    /** Writes only if the key has a value. This replaces any other condition. */
    public WriteOptions ifPresent() {
        return ifMatch("*");
    }

    /** Writes only if the value has this {@link Entry#etag() ETag}. This replaces any other condition. */
    public WriteOptions ifMatch(String etag) {
        return new WriteOptions(options.ifMatch(etag));
    }

    /**
     * Makes the write replace the versions seen by the read that returned the given {@link Entry#context() context}.
     */
    public WriteOptions context(String context) {
        return new WriteOptions(options.context(context));
    }

    /** Sets how many replicas must acknowledge: {@code one}, {@code quorum} or {@code all}. */
    public WriteOptions w(String level) {
        return new WriteOptions(options.w(level));
    }

    /** Sets how many replicas must acknowledge. */
    public WriteOptions w(int replicas) {
        return new WriteOptions(options.w(replicas));
    }

    /** Sets the timeout for this request, including failover. */
    public WriteOptions timeout(Duration timeout) {
        return new WriteOptions(options.timeout(timeout));
    }

    /** @param level the client's default, or null */
    WriteOptions orW(String level) {
        return level == null || options.w() != null ? this : w(level);
    }

    PutOptions forPut() {
        return options;
    }

    boolean setsExpiry() {
        return options.ttl() != null || options.expires() != null;
    }

    DeleteOptions forDelete() {
        if (setsExpiry() || options.ifNoneMatch() != null) {
            throw new IllegalArgumentException("A TTL, an expiry time or ifAbsent() cannot be used with a delete");
        }
        return new DeleteOptions(options.w(), options.timeout(), options.context(), options.ifMatch());
    }
}
