package io.kvorum.client;

import io.kvorum.failure.FailureCode;
import io.kvorum.port.Scheduler;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.ConnectionPoolTooBusyException;
import io.vertx.core.http.HttpClientRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * One request on its way from endpoint to endpoint, on one context.
 *
 * <p>It goes on to the next endpoint only when the failure was definite: no connection, or an answer that says nothing
 * was applied. A read may also go on when an endpoint stays silent, and for that waits on each only an even share of what
 * is left of its deadline. A write that was sent waits for its answer to the end and is never sent twice. An endpoint in trouble
 * gets the request only after it has answered a question for its health.
 *
 * <p>The wait of a long poll comes on top of the deadline. The next endpoint is asked to wait only for what is left of it.
 *
 * <p>These rules are the same whether an attempt is a request of its own, or waits in an {@link Outbox} and travels in a batch.
 */
final class HttpExchange<T> {
    private final HttpTransport transport;
    private final LazyCall<T> call;
    private final Scheduler timers;
    private final Duration explicitTimeout;
    private final Promise<T> promise = Promise.promise();

    private final long timeoutMillis;
    private final long deadlineNanos;
    /** Null unless the request is a long poll. */
    private final Long waitEndsNanos;

    private final Deque<Endpoint> left;
    private final long firstShare;
    private final List<String> troubles = new ArrayList<>();

    /** That of its batch, once it has been in one. */
    private String requestId = HttpTransport.newRequestId();

    /** What it asks of its key; null unless its attempts go through outboxes. */
    private KvRequest ofKey;

    private boolean fitsBatch;
    /** Null until the call has been sent as a request of its own. */
    private HttpCall<T> made;

    private boolean done;
    private Scheduler.Cancellable deadlineTimer = () -> {};
    private Scheduler.Cancellable attemptTimer = () -> {};
    private Endpoint endpoint;
    private long attemptNanos;
    /** Abandons the request of the current attempt. Set once that has a connection, as the mark that it may have been sent. */
    private Runnable sent;
    /** Counts attempts, so that a late callback of an abandoned one is known by its number. */
    private int attempt;
    /** The last refusal by a node, which says more than that another one could not be reached. */
    private KvClientException refusal;

    private boolean foundQueueFull;

    /** The last handshake that failed. */
    private Throwable handshake;

    /** Null unless the request had to wait for its token. */
    private Promise<Void> renewal;

    HttpExchange(
            HttpTransport transport,
            LazyCall<T> call,
            Scheduler timers,
            Duration explicitTimeout,
            Duration patience,
            Long waitMillis,
            List<Endpoint> endpoints) {
        this.transport = transport;
        this.call = call;
        this.timers = timers;
        this.explicitTimeout = explicitTimeout;
        this.timeoutMillis = patience.toMillis() + (waitMillis == null ? 0 : waitMillis);
        this.waitEndsNanos = waitMillis == null ? null : HttpTransport.nanoTime() + waitMillis * 1_000_000;
        this.deadlineNanos = HttpTransport.nanoTime() + timeoutMillis * 1_000_000;
        this.left = new ArrayDeque<>(endpoints);
        this.firstShare = patience.toMillis() / left.size();
    }

    Future<T> result() {
        return promise.future();
    }

    /** To be called on the context of the outboxes. */
    Future<T> startInOutboxes(KvRequest request, boolean fits) {
        fitsBatch = fits;
        ofKey = request;
        start();
        return result();
    }

    void start() {
        deadlineTimer = timers.after(timeoutMillis, this::deadlinePassed);
        if (!transport.endpoints().isInTrouble(left.peek())) {
            transport.askRested();
        }
        if (transport.authorization().isStale()) {
            awaitToken();
        } else {
            next();
        }
    }

    private void awaitToken() {
        Context context = transport.vertx().getOrCreateContext();
        renewal = Promise.promise();
        renewal.future()
                .onComplete(renewed -> context.runOnContext(back -> ifCurrent(0, () -> {
                    if (renewed.succeeded()) {
                        next();
                    } else {
                        fail(unavailable("Nothing was sent. " + renewed.cause().getMessage()));
                    }
                })));
        transport.authorization().renew(renewal);
    }

    private void next() {
        attempt++;
        sent = null;
        attemptNanos = HttpTransport.nanoTime();
        endpoint = left.poll();
        if (endpoint == null) {
            giveUp();
            return;
        }
        if (ofKey == null && waitEndsNanos == null && transport.isPoolFull(endpoint)) {
            queueFull();
            return;
        }
        if (!transport.endpoints().isInTrouble(endpoint)) {
            connect();
            return;
        }
        int current = attempt;
        transport
                .hear(endpoint, share())
                .onComplete(
                        heard -> ifCurrent(current, this::connect),
                        failure -> ifCurrent(current, () -> unreachable(failure)));
    }

    private void giveUp() {
        KvClientException failure = refusal != null ? refusal : unavailable("No endpoint could take the request: ");
        if (!foundQueueFull) {
            fail(failure);
            return;
        }
        finish();
        timers.after(Math.min(transport.refusalDelay().nextMillis(), remainingMillis()), () -> promise.fail(failure));
    }

    /** Milliseconds that the endpoint may take, so that as much is left for each of the others. */
    private long share() {
        return Math.max(1, (remainingMillis() - remainingWaitMillis()) / (left.size() + 1));
    }

    private long remainingWaitMillis() {
        return waitEndsNanos == null ? 0 : Math.max(0, (waitEndsNanos - HttpTransport.nanoTime()) / 1_000_000);
    }

    private void connect() {
        if (ofKey == null) {
            long share = share();
            send(share, share);
        } else {
            Queued queued = new Queued();
            queued.limitWait();
            transport.outboxes().add(endpoint, queued);
        }
    }

    /** Sends the current attempt as a request of its own. The result completes when that has ended. */
    private Future<?> send(long share, long connectMillis) {
        int current = attempt;
        Long waitMillis = waitEndsNanos == null ? null : remainingWaitMillis();
        try {
            return new SingleRequest(transport, endpoint, request(), requestId, waitMillis)
                    .send(nodeDeadline(share), connectMillis, request -> connected(current, share, request))
                    .onComplete(
                            answer -> ifCurrent(current, () -> answered(answer)),
                            failure -> ifCurrent(current, () -> failed(failure)));
        } catch (RuntimeException e) {
            // The client was closed meanwhile, or the request cannot be built: either way nothing was sent.
            unreachable(e);
            return Future.failedFuture(e);
        }
    }

    private HttpCall<T> request() {
        if (made == null) {
            made = call.maker().get();
        }
        return made;
    }

    /** Null for the node's default. */
    private Long nodeDeadline(long share) {
        if (explicitTimeout == null) {
            return null;
        }
        // A node refuses a deadline beyond its limit: what the first would take must do for the next as well.
        return KvClientOptions.nodeBudgetMillis(call.write() ? remainingMillis() : Math.min(share, firstShare));
    }

    /** Gives the request back when it is to be sent. */
    private Future<HttpClientRequest> connected(int number, long share, HttpClientRequest request) {
        if (!isCurrent(number)) {
            // Only an abandoned attempt's connection: nothing was sent on it.
            request.reset();
            return Future.failedFuture("The attempt was abandoned");
        }
        markSent(share, request::reset);
        return Future.succeededFuture(request);
    }

    private void markSent(long share, Runnable abandon) {
        sent = abandon;
        attemptTimer.cancel();
        if (!call.write()) {
            limitAttempt(share + remainingWaitMillis(), "no answer");
        }
    }

    /** Lets the current attempt fail after so long. The last endpoint has until the deadline. */
    private void limitAttempt(long millis, String missing) {
        int number = attempt;
        if (!left.isEmpty()) {
            attemptTimer = timers.after(
                    millis,
                    () -> ifCurrent(number, () -> failed(new IOException(missing + " within " + millis + " ms"))));
        }
    }

    private void answered(HttpCall.Answer answer) {
        attemptTimer.cancel();
        if (answer.status() == FailureCode.UNAUTHENTICATED.status()) {
            transport.authorization().refused();
        }
        if (answer.status() >= 500) {
            refused(answer, answer.failure(call.write()));
            return;
        }
        try {
            T result = call.parser().apply(answer);
            transport.endpoints().answered(endpoint);
            succeed(result);
        } catch (KvClientException e) {
            refused(answer, e);
        } catch (RuntimeException e) {
            unanswered(new IOException(
                    "the answer with status " + answer.status() + " was cut short or is not one of Kvorum's", e));
        }
    }

    private void refused(HttpCall.Answer answer, KvClientException failure) {
        boolean isOutage = failure.codeText().isEmpty() && !(failure instanceof RejectedException);
        if (isOutage) {
            transport.endpoints().failed(endpoint, attemptNanos);
        } else {
            transport.endpoints().answered(endpoint);
        }
        if (failure instanceof UnavailableException && (isOutage || answer.status() >= 500)) {
            refusal = isOutage && refusal != null ? refusal : failure;
            next();
        } else {
            fail(Handshakes.explainRefusal(failure, transport.options().credentials()));
        }
    }

    private void failed(Throwable failure) {
        if (sent == null) {
            unreachable(failure);
        } else {
            unanswered(failure);
        }
    }

    /** Nothing was sent. */
    private void unreachable(Throwable failure) {
        if (failure instanceof ConnectionPoolTooBusyException) {
            queueFull();
            return;
        }
        attemptTimer.cancel();
        transport.endpoints().failed(endpoint, attemptNanos);
        if (Handshakes.failed(failure)) {
            handshake = failure;
            troubles.add(endpoint + ": " + Handshakes.explain(endpoint, failure));
        } else {
            troubles.add(endpoint + ": " + reason(failure));
        }
        next();
    }

    /** The client's own limit says nothing against the endpoint, and a probe of its health would only take a place in the queue. */
    private void queueFull() {
        attemptTimer.cancel();
        foundQueueFull = true;
        troubles.add(endpoint + ": " + transport.options().waitQueue()
                + " calls wait already, and waitQueue allows no more");
        next();
    }

    /** The request was sent and no usable answer came. */
    private void unanswered(Throwable failure) {
        attemptTimer.cancel();
        if (Handshakes.refusedOurCertificate(failure)) {
            unreachable(failure);
            return;
        }
        transport.endpoints().failed(endpoint, attemptNanos);
        if (call.write()) {
            fail(unknown(endpoint + ": " + reason(failure), failure));
            return;
        }
        Runnable abandon = sent;
        troubles.add(endpoint + ": " + reason(failure));
        next();
        abandon.run();
    }

    private void deadlinePassed() {
        String limit = "no answer within " + timeoutMillis + " ms";
        if (attempt == 0) {
            transport.authorization().forget(renewal);
            fail(unavailable("Nothing was sent. The token's supplier or file gave " + limit));
            return;
        }
        transport.endpoints().failed(endpoint, attemptNanos);
        Runnable abandon = sent;
        if (call.write() && abandon != null) {
            fail(unknown(endpoint + ": " + limit, null));
        } else {
            troubles.add(endpoint + ": " + limit);
            fail(unavailable("No endpoint answered in time: "));
        }
        if (abandon != null) {
            abandon.run();
        }
    }

    private KvClientException unavailable(String sentence) {
        return new UnavailableException(
                Failure.of(FailureCode.UNAVAILABLE, sentence + String.join("; ", troubles) + advice())
                        .from(requestId)
                        .because(handshake));
    }

    private String advice() {
        if (!foundQueueFull) {
            return "";
        }
        return transport.options().batching()
                ? ". Make fewer calls at once, or raise waitQueue"
                : ". Turn on batching in KvClientOptions, make fewer calls at once, or raise waitQueue";
    }

    private KvClientException unknown(String what, Throwable cause) {
        return new UnknownOutcomeException(
                Failure.ofSentWrite(what).from(requestId).because(cause));
    }

    static String reason(Throwable failure) {
        String message = failure.getMessage();
        return message == null || message.isBlank() ? failure.getClass().getSimpleName() : message;
    }

    private boolean isCurrent(int number) {
        return !done && number == attempt;
    }

    private void ifCurrent(int number, Runnable step) {
        if (isCurrent(number)) {
            step.run();
        }
    }

    private long remainingMillis() {
        return Math.max(1, (deadlineNanos - HttpTransport.nanoTime()) / 1_000_000);
    }

    private void succeed(T result) {
        finish();
        promise.complete(result);
    }

    private void fail(Throwable failure) {
        finish();
        promise.fail(failure);
    }

    private void finish() {
        done = true;
        attemptTimer.cancel();
        deadlineTimer.cancel();
    }

    /** The current attempt, as an outbox sees it. */
    private final class Queued implements Outbox.Call {
        private final int number = attempt;
        private final long share = share();
        private final long queuedNanos = HttpTransport.nanoTime();

        void limitWait() {
            limitAttempt(patienceMillis(), "no free connection");
        }

        @Override
        public KvRequest request() {
            return ofKey;
        }

        @Override
        public boolean fitsBatch() {
            return fitsBatch;
        }

        @Override
        public boolean isWanted() {
            return isCurrent(number);
        }

        @Override
        public boolean isLastAttempt() {
            return left.isEmpty();
        }

        @Override
        public long patienceMillis() {
            return Math.max(1, share - (HttpTransport.nanoTime() - queuedNanos) / 1_000_000);
        }

        @Override
        public Long nodeDeadline() {
            return HttpExchange.this.nodeDeadline(share);
        }

        @Override
        public Future<?> sendAlone() {
            return send(share, patienceMillis());
        }

        @Override
        public void sent(String batchId, Runnable abandon) {
            requestId = batchId;
            markSent(share, abandon);
        }

        @Override
        public void queueFull() {
            ifCurrent(number, HttpExchange.this::queueFull);
        }

        @Override
        public void returned() {
            ifCurrent(number, () -> {
                sent = null;
                attemptTimer.cancel();
                limitWait();
            });
        }

        @Override
        public void answered(HttpCall.Answer answer) {
            ifCurrent(number, () -> HttpExchange.this.answered(answer));
        }

        @Override
        public void failed(Throwable failure) {
            ifCurrent(number, () -> HttpExchange.this.failed(failure));
        }
    }
}
