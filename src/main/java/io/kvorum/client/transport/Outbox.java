package io.kvorum.client.transport;

import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.http.HttpCall;
import io.kvorum.client.protocol.BatchItems;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.cluster.Pipelining;
import io.kvorum.failure.FailureCode;
import io.kvorum.port.Scheduler;
import io.kvorum.request.Operation;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The queue of key operations that wait for one endpoint. The outbox decides when calls are sent, and which of them
 * share a batch. Each call's {@link RetryingCall} decides what a response or failure means. Confined to one context.
 *
 * <ol>
 *   <li>If no request is in flight, a call is sent at once, as a request of its own.
 *   <li>While two or more calls are in flight, further calls are queued until those have ended, a batch is full, or 10
 *       to 50 ms have passed ({@link QueueingDelay}). They wait longer only when all connections are in use. See
 *       also {@link Linger} and {@link #ENOUGH_READS}.
 *   <li>Where that wait would be spent on the network, calls are {@linkplain Pipelining pipelined} instead, on up to half
 *       of the connections.
 *   <li>Calls are sent in the order in which they were made. A batch contains each key once, because a node runs the
 *       items for one key in sequence, and each would wait for the disk. Identical reads share an item, and adds
 *       {@linkplain #canShareRound a round}.
 *   <li>Batches go only to an endpoint that has shown that it returns results in any order. Otherwise a slow item would
 *       delay the rest.
 * </ol>
 */
final class Outbox {
    static final int MAX_CALLS = 64;

    /**
     * This many queued calls are sent at once if the last one is a read, unless more calls than that are in flight. The
     * client then works on one half of its calls while the node works on the other half. Writes gain more from sharing
     * an fsync.
     */
    static final int ENOUGH_READS = MAX_CALLS / 2;

    /** The maximum size of a batch, far below the default limits of nodes and proxies. */
    private static final int MAX_BYTES = 64 * 1024;

    /**
     * With this many calls in flight, further calls are queued for a batch. A request costs as much as about a dozen of
     * its calls.
     */
    static final int BUSY = 2;

    /**
     * How long to wait before probing an endpoint again that does not support batches. It may have been upgraded by
     * then.
     */
    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The parameters of {@link Pipelining}. A call takes two round trips: to the node, and from there to a replica. */
    private static final long NEAR_MILLIS = 2;

    private static final int REQUEST_COST = 12;

    private final HttpTransport transport;
    private final Linger linger;
    private final Scheduler scheduler;
    private final Endpoint endpoint;
    private final Deque<Call> waiting = new ArrayDeque<>();
    private final QueueingDelay queueing = new QueueingDelay();
    private final Pipelining pipelining = new Pipelining(NEAR_MILLIS, REQUEST_COST);

    /** The requests in flight, each with its calls. */
    private final Set<List<Call>> underWay = Collections.newSetFromMap(new IdentityHashMap<>());
    /** The requests in flight that do not count as slow yet. */
    private final Set<List<Call>> awaited = Collections.newSetFromMap(new IdentityHashMap<>());

    private int awaitedCalls;

    private boolean flushesSoon;
    /** Null unless queued calls are waiting for the requests in flight. */
    private Scheduler.Cancellable lingerTimer;

    private boolean takesBatches;
    private long nextProbeNanos;

    /** One attempt of one call, as the outbox sees it. The attempt ignores all events once it is no longer wanted. */
    interface Call {
        KvRequest request();

        /** See {@link BatchItems#fits}. */
        boolean fitsBatch();

        /** False once the call has ended or moved to another endpoint. The attempt must not be sent after that. */
        boolean isWanted();

        /** Returns how much longer the attempt may wait for a connection. */
        long patienceMillis();

        /** Sends the attempt as a request of its own. The result completes when that request has ended. */
        Future<HttpCall.Answer> sendAlone();

        /**
         * Tells the attempt that it is being sent in a batch, and may be applied from now on.
         *
         * @param batchBytes the approximate size of the batch
         * @param abandon must be run if the attempt stops waiting for its result
         * @return the attempt's item in the batch
         */
        byte[] send(String requestId, int batchBytes, Runnable abandon);

        /** Tells the attempt that it is queued again, because its batch was rejected before any item was run. */
        void returned();

        void answered(HttpCall.Answer answer);

        void failed(Throwable failure);
    }

    Outbox(HttpTransport transport, Scheduler scheduler, Linger linger, Endpoint endpoint) {
        this.transport = transport;
        this.nextProbeNanos = transport.nowNanos();
        this.linger = linger;
        this.scheduler = scheduler;
        this.endpoint = endpoint;
    }

    boolean isFull() {
        return first() != null && waiting.size() >= transport.options().waitQueue();
    }

    void add(Call call) {
        waiting.add(call);
        if (underWay.isEmpty() && waiting.size() == 1 && !linger.isOn()) {
            flush();
        } else if (hasEnoughReads(call)) {
            sendDue(waiting.size());
        } else if (mayLeave()) {
            flushSoon();
        } else {
            linger();
        }
    }

    /** Returns the number of calls that are queued or in flight, not counting slow requests. */
    int calls() {
        return waiting.size() + awaitedCalls;
    }

    /** Whether so many calls are in flight that further calls are queued for a batch. */
    boolean isBusy() {
        return awaitedCalls >= BUSY;
    }

    private boolean mayLeave() {
        return !takesBatches || waiting.size() >= MAX_CALLS || (!isBusy() && !linger.isOn()) || mayPipeline();
    }

    /**
     * A slow disk looks like distance, but writers that are split into two batches wait for two fsyncs. So unless the
     * network is known to be the cause, only a load that causes no queueing is pipelined.
     */
    private boolean mayPipeline() {
        if (underWay.size() >= transport.options().connections() / 2) {
            return false;
        }
        return pipelining.isNetworkBound()
                ? pipelining.allows(waiting.size(), transport.nowNanos())
                : !linger.isOn() && pipelining.allows(1, transport.nowNanos());
    }

    private boolean hasEnoughReads(Call last) {
        return waiting.size() == ENOUGH_READS && awaitedCalls <= ENOUGH_READS && isRead(last);
    }

    private static boolean isRead(Call call) {
        return call.request().operation() == Operation.GET;
    }

    private void linger() {
        if (lingerTimer == null) {
            lingerTimer = scheduler.after(queueing.lingerMillis(), () -> {
                lingerTimer = null;
                awaited.clear();
                awaitedCalls = 0;
                flush();
            });
        }
    }

    /**
     * Returns the call that has waited longest, or null if none is waiting. Drops calls at the head that are no longer
     * wanted.
     */
    private Call first() {
        while (!waiting.isEmpty() && !waiting.peek().isWanted()) {
            waiting.remove();
        }
        return waiting.peek();
    }

    /** Flushes in a later task, so that calls that are already on their way to this context can join the batch. */
    private void flushSoon() {
        if (!flushesSoon) {
            flushesSoon = true;
            scheduler.soon(() -> {
                flushesSoon = false;
                flush();
            });
        }
    }

    /** Sends the calls that need not wait any longer. */
    void flush() {
        if (first() == null) {
            return;
        }
        if (!mayLeave()) {
            linger();
            return;
        }
        // All of these calls are due, so that those that cannot share a batch do not wait for each other.
        sendDue(waiting.size() < MAX_CALLS ? waiting.size() : 0);
    }

    /** Sends the given number of calls, as far as connections are free, and any further calls that need not wait. */
    private void sendDue(int calls) {
        if (lingerTimer != null) {
            lingerTimer.cancel();
            lingerTimer = null;
        }
        int due = calls;
        while (first() != null && underWay.size() < transport.options().connections() && (due > 0 || mayLeave())) {
            due -= sendNext();
        }
        if (first() != null && !mayLeave()) {
            linger();
        }
    }

    /** Sends one request, and returns the number of calls in it. */
    private int sendNext() {
        boolean hasCompany = waiting.size() > 1 || underWay.size() >= BUSY;
        boolean probes = !takesBatches && hasCompany && transport.nowNanos() - nextProbeNanos >= 0;
        List<Call> calls = probes ? new ArrayList<>() : takeNext();
        long leftNanos = transport.nowNanos();
        if (underWay.isEmpty()) {
            pipelining.resumed(leftNanos);
        }
        underWay.add(calls);
        awaited.add(calls);
        awaitedCalls += calls.size();
        Future<?> request = probes ? probe() : calls.size() == 1 ? sendAlone(calls.get(0)) : send(calls);
        request.onComplete(any -> ended(calls, leftNanos));
        return calls.size();
    }

    private void ended(List<Call> calls, long leftNanos) {
        underWay.remove(calls);
        if (awaited.remove(calls)) {
            awaitedCalls -= calls.size();
        }
        if (calls.size() > 1) {
            linger.batchEnded(calls.size(), TimeUnit.NANOSECONDS.toMillis(transport.nowNanos() - leftNanos));
        }
        if (!waiting.isEmpty()) {
            flushSoon();
        }
    }

    /** Removes the calls for the next request from the queue, and returns at least one. */
    private List<Call> takeNext() {
        List<Call> calls = new ArrayList<>();
        calls.add(waiting.remove());
        KvRequest leader = calls.get(0).request();
        if (!takesBatches || first() == null || !calls.get(0).fitsBatch()) {
            return calls;
        }
        Map<String, KvRequest> byKey = new HashMap<>(Map.of(leader.key(), leader));
        int bytes = BatchItems.size(leader);
        while (calls.size() < MAX_CALLS && first() != null) {
            KvRequest next = first().request();
            KvRequest ofSameKey = byKey.putIfAbsent(next.key(), next);
            if (!first().fitsBatch()
                    || bytes + BatchItems.size(next) > MAX_BYTES
                    || (ofSameKey != null
                            && !SharedBatch.canShareItem(ofSameKey, next)
                            && !canShareRound(ofSameKey, next))) {
                break;
            }
            bytes += BatchItems.size(next);
            calls.add(waiting.remove());
        }
        return calls;
    }

    /**
     * Whether the node would decide both adds or rate limits in one round. Any other node than the key's home may forward
     * them one by one. An item may then start after its caller has gone, and only its id keeps it from undoing a later write.
     */
    private boolean canShareRound(KvRequest earlier, KvRequest later) {
        return later.canShareRoundWith(earlier)
                && transport.retriesWrites()
                && transport.choice().isHome(endpoint, later.key());
    }

    private Future<?> sendAlone(Call call) {
        long leftNanos = transport.nowNanos();
        return call.sendAlone().onSuccess(answer -> {
            // A large value takes long even at an idle node nearby.
            if (call.fitsBatch() && (answer.status() / 100 == 2 || answer.status() == FailureCode.NOT_FOUND.status())) {
                pipelining.served(isRead(call), leftNanos, transport.nowNanos());
            }
        });
    }

    private Future<?> send(List<Call> calls) {
        SharedBatch batch = new SharedBatch(transport, endpoint, calls);
        long leftNanos = transport.nowNanos();
        return batch.send().onSuccess(end -> {
            // A batch that failed at once would make a distant endpoint look saturated ever after.
            if (batch.hasResults()) {
                boolean onlyReads = calls.stream().allMatch(Outbox::isRead);
                long now = transport.nowNanos();
                queueing.record(onlyReads, now - leftNanos);
                pipelining.served(onlyReads, leftNanos, now);
            }
            if (end == SharedBatch.End.REFUSED) {
                takesBatches = false;
                nextProbeNanos = transport.nowNanos() + PROBE_NANOS;

                for (int i = calls.size() - 1; i >= 0; i--) {
                    calls.get(i).returned();
                    waiting.addFirst(calls.get(i));
                }
            }
        });
    }

    /** Checks whether the endpoint supports batches. Meanwhile, calls are sent one by one on the other connections. */
    private Future<?> probe() {
        nextProbeNanos = transport.nowNanos() + PROBE_NANOS;
        return transport
                .sendWithoutFailover(endpoint, SharedBatch.probe())
                .onSuccess(inAnyOrder -> takesBatches = inAnyOrder);
    }
}
