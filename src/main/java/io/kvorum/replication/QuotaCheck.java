package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.request.AnswerJson;
import io.kvorum.request.Attempt;
import io.kvorum.request.RateLimitCall;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteRequest;
import io.kvorum.storage.quota.QuotaUsage;
import io.kvorum.storage.quota.Quotas;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Expiry;
import io.kvorum.version.Receipts;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Refuses a client's write that would exceed one of this node's quotas. The check runs before any replica has seen the
 * write, so the refusal is definite. It costs a read of the key, but only for a write that comes close to a quota.
 */
final class QuotaCheck {
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final ReadPath reads;
    private final Supplier<Layout> layout;

    QuotaCheck(ReplicationSettings settings, ReplicationPorts ports, ReadPath reads, Supplier<Layout> layout) {
        this.settings = settings;
        this.ports = ports;
        this.reads = reads;
        this.layout = layout;
    }

    /** Whether the write would exceed a quota if its key were new. If not, {@link #require} can be skipped. */
    boolean isNeeded(WriteRequest request) {
        Quotas quotas = ports.replicas().quotas();
        return !quotas.isEmpty()
                && quotas.exceededBy(request.key(), growth(request, List.of())) != null
                && !isExempt(request);
    }

    private boolean isExempt(WriteRequest request) {
        Attempt attempt = request.attempt();
        if (attempt != null && !attempt.first() && (attempt.isPlainRetry() || isTooOldForReceipt(attempt))) {
            // No read can rule out that an earlier attempt was applied.
            return true;
        }
        return switch (request.kind()) {
            case DELETE, TAKE, CHANGE_EXPIRY -> true;
            case PUT, REWRITE -> isEviction(request);
            case ADD -> false;
            case RATE_LIMIT -> RateLimitCall.of(request.options()).cost() == 0;
        };
    }

    private boolean isTooOldForReceipt(Attempt attempt) {
        return attempt.id().birth().millis()
                < ports.clock().fastestMillis() - settings.retention().longestRequestMillis();
    }

    /** Whether the write is a cache eviction. Caches delete by writing an empty value that has already expired. */
    private boolean isEviction(WriteRequest request) {
        Expiry expiry = request.expiry();
        return request.value().bytes().length == 0
                && expiry != null
                && !expiry.fromWrite()
                && expiry.millis() <= ports.clock().wallMillis();
    }

    /**
     * Checks the quota against a quorum read of the key, because this node's own copy may be stale. Fails with
     * QUOTA_EXCEEDED, or with WRITE_QUORUM_UNAVAILABLE if the key cannot be read.
     */
    Future<Void> require(WriteRequest request) {
        boolean isRepeat = request.attempt() != null && !request.attempt().first();
        RequestOptions options =
                isRepeat ? RequestOptions.NONE.with(RequestFields.R, QuorumLevel.LINEARIZABLE) : RequestOptions.NONE;
        ReadRequest read = new ReadRequest(request.key(), options, request.deadlineNanos(), request.waits());
        return Coordinator.guarded(() -> reads.read(read))
                .recover(failure -> Future.failedFuture(new KvorumException(
                        FailureCode.WRITE_QUORUM_UNAVAILABLE,
                        "Cannot check the quota because the key could not be read. " + failure.getMessage())))
                .map(seen -> {
                    if (!mayHaveReceipt(request.attempt(), seen.versioned())) {
                        requireRoom(request, seen.versioned());
                    }
                    return null;
                });
    }

    /**
     * Whether a Paxos round may answer the write from a receipt. If the key was written after a retry's id was issued, that may have
     * been an earlier attempt. A first attempt may be a proxy's copy.
     */
    private static boolean mayHaveReceipt(Attempt attemptOrNull, Versioned seen) {
        if (attemptOrNull == null) {
            return false;
        }
        return attemptOrNull.first()
                ? Receipts.isIn(seen.last(), attemptOrNull.id())
                : seen.latest().compareTo(attemptOrNull.id().birth()) >= 0;
    }

    private void requireRoom(WriteRequest request, Versioned seen) {
        if (!request.conditionsHold(AnswerJson.onlyValue(seen))) {
            // The write will fail its condition, and the client needs that failure rather than a quota error.
            return;
        }
        long growth = growth(request, replaced(request, seen));
        Quotas quotas = ports.replicas().quotas();
        QuotaUsage exceeded = growth <= 0 ? null : quotas.exceededBy(request.key(), growth);
        if (exceeded != null) {
            quotas.refused(exceeded, growth);
            throw refusal(exceeded, growth);
        }
    }

    private List<Sibling> replaced(WriteRequest request, Versioned seen) {
        if (settings.policy() == ConflictPolicy.LWW) {
            return seen.values();
        }
        ContextToken context = request.context();
        return seen.values().stream()
                .filter(value -> context != null && context.clock().covers(value.dot()))
                .toList();
    }

    /**
     * A lower bound of the bytes that the write adds. It ignores the record's metadata, and the few digits that an add
     * may gain.
     */
    private static long growth(WriteRequest request, List<Sibling> replaced) {
        long bytes = request.value() == null ? 0 : request.value().bytes().length;
        if (replaced.isEmpty()) {
            return bytes + request.key().length();
        }
        return bytes
                - replaced.stream()
                        .mapToLong(value -> value.value().bytes().length)
                        .sum();
    }

    private KvorumException refusal(QuotaUsage usage, long growth) {
        String prefix = usage.quota().prefix();
        return new KvorumException(
                FailureCode.QUOTA_EXCEEDED,
                "Quota exceeded for prefix \"" + prefix + "\" on node " + settings.self() + ": " + usage.usedBytes()
                        + " of " + usage.limitBytes() + " bytes are in use, and the write needs " + growth
                        + " more. Delete keys or increase storage.quotas. Run \"kvorum usage\" to see what is using the space"
                        + purgeObstacle(),
                Map.of("prefix", prefix, "usedBytes", usage.usedBytes(), "limitBytes", usage.limitBytes()));
    }

    /** Explains why deleting keys might not free the quota now; empty if it would. */
    private String purgeObstacle() {
        if (!settings.retention().isLimited()) {
            return ". Deleted keys still use some of the quota, because tombstones.keepSeconds is 0";
        }
        if (layout.get().isMoving()) {
            return ". Deleted and expired keys keep using some of the quota until the layout change ends";
        }
        List<String> down = layout.get().ring().nodes().stream()
                .filter(node -> !ports.replicas().isUp(node))
                .toList();
        return down.isEmpty()
                ? ""
                : ". Deleted keys may keep using some of the quota until you start or remove the "
                        + (down.size() == 1 ? "node that is down: " : "nodes that are down: ")
                        + String.join(", ", down);
    }
}
