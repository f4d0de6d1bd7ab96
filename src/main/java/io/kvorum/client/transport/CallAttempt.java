package io.kvorum.client.transport;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.connection.HandshakeAdvice;
import io.kvorum.client.failover.EndpointStats;
import io.kvorum.client.failover.HealthChecks.Report;
import io.kvorum.client.failover.RetryReason;
import io.kvorum.client.http.HttpCall;
import io.kvorum.client.protocol.BatchItems;
import io.kvorum.client.protocol.Exceptions;
import io.kvorum.client.protocol.Failure;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.failure.FailureCode;
import io.kvorum.port.Scheduler;
import io.kvorum.request.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.http.ConnectionPoolTooBusyException;
import java.util.concurrent.TimeoutException;

/**
 * One attempt of a {@link RetryingCall} at one endpoint. The attempt probes the endpoint if necessary, is sent alone or in a batch, and
 * reports to the call how it ended: with a response, sent but without a response, or unsent. A closed attempt ignores all further events.
 */
final class CallAttempt implements Outbox.Call, Limiter.Call {
    /** 2 Mbit/s. The network can slow down after it was measured, and a hedge would then make both uploads late. */
    private static final int MAX_UNHEDGED_BYTES_PER_MILLI = 250;

    /**
     * How long a healthy node may take to respond, however short the caller's deadline. Aborting a request closes its connection, and a
     * silent endpoint is probed before each call. Without this grace, a short deadline would cost a connection and a probe for each call.
     */
    private static final long GRACE_MILLIS = 500;

    private final RetryingCall<?> call;
    private final HttpTransport transport;
    private final PendingCall<?> pending;
    final Endpoint endpoint;
    final EndpointStats stats;

    /** How many milliseconds this attempt may take, so that each untried endpoint gets as much of the remaining time. */
    final long share;

    /** How long the node may hold the request if it is a long poll or a waiting insert; otherwise 0. */
    final long heldMillis;

    /** When the request was sent or, until then, when the attempt began or was admitted to the outbox. */
    long sinceNanos;

    /** How long the request may take to reach the node. */
    long uploadMillis;

    /** Whether the attempt's window was cut off at the call's deadline. The two use different clocks, so they cannot be compared. */
    boolean windowEndsAtDeadline;

    /** The progress of the response. Null until the response has begun, and always in a batch. */
    Download download;

    boolean open = true;
    long tookMillis;

    /** Null unless the attempt has failed. */
    RetryReason retryReason;

    /** The response, if it arrived after a later attempt was sent. */
    HttpCall.Answer held;

    /** How many later attempts of the call may take effect. */
    int rivals;

    /** Aborts the request. Null as long as nothing can have been sent. */
    Runnable abandon;

    /** Whether the request has a write without an id. Only closing its connection keeps it from undoing a later write. */
    private boolean lacksId;

    /** Null unless the attempt has come to a {@link Limiter}. */
    private Limiter.Ticket ticket;

    /** Set if the call has ended before its request, and cancelled when that ends too. */
    private Scheduler.Cancellable plannedAbort = () -> {};

    CallAttempt(RetryingCall<?> call, Endpoint endpoint, long heldMillis) {
        this.call = call;
        this.transport = call.transport;
        this.sinceNanos = transport.nowNanos();
        this.pending = call.pending;
        this.endpoint = endpoint;
        this.stats = transport.endpoints().stats(endpoint);
        this.heldMillis = heldMillis;
        this.share = Math.max(1, (pending.remainingMillis() - heldMillis) / (call.routing.untried() + 1));
    }

    void begin() {
        if (transport.endpoints().isSilent(endpoint)
                || (call.payload.wantsIds() && transport.observer().needsTimeProbe(endpoint))) {
            transport.pools().probeBeforeCall(endpoint).onComplete(this::probed, this::failed);
        } else {
            connect();
        }
    }

    /**
     * Skips a proxy whose node is gone, because the proxy's error would leave a write in doubt. Without a better endpoint the request is
     * sent anyway, since the proxy may only be blocking probes.
     */
    private void probed(Report report) {
        if (open && report.foundNoNode()) {
            transport.endpoints().failed(endpoint, sinceNanos);
            if (call.routing.untried() > 0 && transport.endpoints().isBetter(call.routing.target(), endpoint)) {
                skip("The health check of " + endpoint + " reached no node");
                return;
            }
        }
        connect();
    }

    private void connect() {
        if (!open) {
            return;
        }
        if (request() != null) {
            enqueue();
        } else if (call.waitMillis == null && transport.pools().isFull(endpoint)) {
            queueFull();
        } else {
            sendAlone();
        }
    }

    private void enqueue() {
        if (!call.isUrgent && transport.outboxes().isFull(endpoint)) {
            queueFull();
        } else if (transport.options().connections() == 1) {
            // A limiter would change the order of the calls, and only one batch is in flight anyway.
            transport.outboxes().add(endpoint, this);
        } else {
            ticket = transport.outboxes().limiter(endpoint, request()).ticketFor(this);
            // A repeat finishes what has begun.
            ticket.enter(call.isUrgent || call.lastSent != null);
        }
    }

    @Override
    public long elapsedMillis() {
        return pending.elapsedMillis();
    }

    @Override
    public long remainingMillis() {
        return pending.remainingMillis();
    }

    @Override
    public void admitted() {
        sinceNanos = transport.nowNanos();
        transport.outboxes().add(endpoint, this);
    }

    @Override
    public void tooLate() {
        if (!leaveForEndpointWithRoom()) {
            giveUpInBacklog();
            pending.failWithSummary("The request was not sent");
        }
    }

    /** Whether a limiter holds the attempt back. No attempt of the call has been sent then. */
    boolean isInBacklog() {
        return ticket != null && ticket.isHeld();
    }

    /** Whether the endpoint is serving, but has more calls than it can. */
    boolean isInOverload() {
        return ticket != null && ticket.isInOverload();
    }

    /** Returns whether the call has moved on. In another backlog, it would only lose its place. */
    boolean leaveForEndpointWithRoom() {
        boolean hasRoom = call.routing.untried() > 0
                && transport
                        .outboxes()
                        .limiter(call.routing.target(), request())
                        .hasRoomFor(this);
        if (hasRoom) {
            skip("Skipped " + endpoint + " because earlier calls are waiting for it");
        }
        return hasRoom;
    }

    void giveUpInBacklog() {
        boolean isShed = isInOverload();
        pending.log().waitedTooLong(endpoint, isShed);
        if (isShed) {
            transport.budget().shed();
        }
    }

    @Override
    public Future<HttpCall.Answer> sendAlone() {
        try {
            return new SingleRequest(transport, this, call.payload, pending.requestId, call.waitMillis != null)
                    .send(call.nodeDeadline(this))
                    .onComplete(this::answered, this::failed);
        } catch (RuntimeException e) {
            // The client has been closed, or the request cannot be built. Either way, nothing was sent.
            failed(e);
            return Future.failedFuture(e);
        }
    }

    @Override
    public byte[] send(String batchId, int batchBytes, Runnable abandonItem) {
        pending.requestId = batchId;
        return BatchItems.json(request(), markSent(batchBytes, abandonItem), call.nodeDeadline(this));
    }

    /**
     * Records that the request is being sent, and returns the fields that identify this attempt to the node. The
     * window, the range of timestamps that a node may give this attempt of a plain write, opens only now, so that
     * waiting for a connection does not use it up.
     */
    RequestOptions markSent(long bytes, Runnable abandonRequest) {
        abandon = abandonRequest;
        sinceNanos = transport.nowNanos();
        call.lastSent = this;
        countAsRival(1);
        long allowance = transport.uploads().allowanceMillis(bytes);
        if (bytes < Uploads.MIN_BYTES) {
            // The uploads ahead of a small request may be stuck at a sick node. They must leave it time for a retry.
            allowance = Math.min(allowance, pending.timeoutMillis / 8);
        }
        uploadMillis = Math.max(allowance, bytes / MAX_UNHEDGED_BYTES_PER_MILLI);
        long window = Math.min(stats.windowMillis() + call.payload.extraMillis(), pending.timeoutMillis / 2);
        // A window that closes during a large upload costs a second upload, so such a window may extend to the
        // deadline, even though that leaves no time for a retry.
        long remaining = pending.remainingMillis();
        windowEndsAtDeadline = window + allowance >= remaining;
        RequestOptions fields =
                call.payload.beginAttempt(Math.max(window, Math.min(window + allowance, remaining)), remaining);
        lacksId = !call.payload.canRepeat();
        return fields;
    }

    /**
     * Adjusts the {@link #rivals} of all earlier attempts: by 1 when this attempt is sent, and by -1 when it is known
     * to have had no effect.
     */
    void countAsRival(int change) {
        for (int i = pending.attempts.indexOf(this) - 1; i >= 0; i--) {
            pending.attempts.get(i).rivals += change;
        }
    }

    @Override
    public KvRequest request() {
        return call.keyRequest;
    }

    @Override
    public boolean fitsBatch() {
        return call.fitsBatch;
    }

    @Override
    public boolean isWanted() {
        return open;
    }

    @Override
    public long patienceMillis() {
        return Math.max(1, share - ageMillis());
    }

    long ageMillis() {
        return NANOSECONDS.toMillis(transport.nowNanos() - sinceNanos);
    }

    /** A full queue is the client's own limit, so it does not count against the endpoint. */
    @Override
    public void queueFull() {
        if (open) {
            pending.log().queueFull(endpoint);
            endUnsent();
        }
    }

    void skip(String why) {
        pending.log().add(endpoint, why);
        endUnsent();
    }

    private void endUnsent() {
        close();
        retryReason = RetryReason.UNSENT;
        call.unsent(this);
    }

    @Override
    public void returned() {
        plannedAbort.cancel();
        if (open) {
            unsend();
            if (this != call.latest) {
                endUnsent();
            }
        }
    }

    /** Reverts {@link #markSent}, because it has turned out that no node has run the request. */
    void unsend() {
        if (abandon != null && this == call.lastSent) {
            countAsRival(-1);
            call.payload.failed(
                    Exceptions.unavailable(Failure.of(FailureCode.UNAVAILABLE, "The request was not sent")), true);
        }
        abandon = null;
    }

    @Override
    public void answered(HttpCall.Answer answer) {
        plannedAbort.cancel();
        if (open && ticket != null && answer.status() < 500) {
            ticket.served();
        } else if (open && ticket != null && wasNotStarted(answer)) {
            ticket.overloaded();
        }
        if (close()) {
            call.answered(this, answer);
        }
    }

    /** Other refusals as overloaded concern one key or a slow disk, and must not hold up the remaining calls. */
    private static boolean wasNotStarted(HttpCall.Answer answer) {
        return answer.problem().containsKey("queuedMs");
    }

    @Override
    public void failed(Throwable failure) {
        plannedAbort.cancel();
        if (!open) {
            return;
        }
        if (failure instanceof ConnectionPoolTooBusyException) {
            queueFull();
        } else if (abandon == null || HandshakeAdvice.refusedOurCertificate(failure)) {
            unsend();
            if (share < GRACE_MILLIS && (failure instanceof TimeoutException || ageMillis() >= share)) {
                ranOutOfTime();
            } else {
                transport.endpoints().failed(endpoint, sinceNanos);
            }
            pending.log().unreachable(endpoint, failure);
            endUnsent();
        } else {
            close();
            call.unanswered(this, failure);
            abandon.run();
        }
    }

    /** Makes later calls avoid the endpoint. It counts as silent only if nothing is heard from it until the grace has ended. */
    void ranOutOfTime() {
        long halfwayNanos = sinceNanos + MILLISECONDS.toNanos(ageMillis() / 2);
        transport.endpoints().avoid(endpoint, sinceNanos);
        afterGrace(() -> {
            if (!stats.wasHeardSince(halfwayNanos)) {
                transport.endpoints().failed(endpoint, sinceNanos);
            }
        });
    }

    /** Aborts the request of a call that has ended, unless its response arrives within the grace. */
    void abortWhenOverdue() {
        // A large body would take bandwidth from the next call, and a client's only connection would keep it waiting.
        if (lacksId
                || download != null
                || call.payload.bytes() >= Uploads.MIN_BYTES
                || transport.options().connections() == 1) {
            abandon.run();
        } else {
            plannedAbort = afterGrace(abandon);
        }
    }

    private Scheduler.Cancellable afterGrace(Runnable task) {
        long leftMillis = GRACE_MILLIS - ageMillis();
        if (leftMillis > 0) {
            return pending.timers.after(leftMillis, task);
        }
        task.run();
        return () -> {};
    }

    /** Closes the attempt, and returns whether it was still open. */
    boolean close() {
        if (!open) {
            return false;
        }
        open = false;
        tookMillis = ageMillis();
        if (ticket != null) {
            ticket.leave();
        }
        return true;
    }
}
