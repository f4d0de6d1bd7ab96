package io.kvorum.client.transport;

import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.http.HttpCall;
import io.kvorum.client.protocol.BatchItems;
import io.kvorum.client.protocol.KvRequest;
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
 * The calls of keys that wait for one endpoint. It decides when they leave, and which of them share a batch. What an answer or a
 * failure means is left to each call's {@link RetryingCall}. Used on one context.
 *
 * <ol>
 *   <li>A call that finds no request under way leaves at once, as a request of its own.
 *   <li>While two calls or more are under way, further ones gather until these have ended, a batch is full, or 10 ms have passed.
 *       They wait longer only when all connections are in use. See also {@link Linger} and {@link #ENOUGH_READS}.
 *   <li>Calls leave in the order in which they came. A batch has each key once, because a node runs the items of one key one after
 *       the other, and each would wait for the disk. Equal reads share an item.
 *   <li>Batches go only to an endpoint that has shown that it answers items in any order. Else a slow item would hold up the rest.
 * </ol>
 */
final class Outbox {
    static final int MAX_CALLS = 64;

    /**
     * So many calls leave at once when the last is a read, unless more are under way. The client then works on one half of its calls
     * while the node works on the other. Writes gain more from sharing an fsync.
     */
    static final int ENOUGH_READS = MAX_CALLS / 2;

    /** Far below what nodes and proxies take by default. */
    private static final int MAX_BYTES = 64 * 1024;

    /** With so many calls under way, further ones gather. A request costs as much as some dozen of its calls. */
    static final int BUSY = 2;

    /** After this time the requests under way count as slow, and nobody waits for them any more. */
    private static final long LINGER_MILLIS = 10;

    /** How long an endpoint that takes no batches is not asked again. It may be upgraded meanwhile. */
    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final HttpTransport transport;
    private final Linger linger;
    private final Scheduler scheduler;
    private final Endpoint endpoint;
    private final Deque<Call> waiting = new ArrayDeque<>();

    /** Requests, of one call or many. */
    private final Set<List<Call>> underWay = Collections.newSetFromMap(new IdentityHashMap<>());
    /** Those of them that do not count as slow. */
    private final Set<List<Call>> awaited = Collections.newSetFromMap(new IdentityHashMap<>());

    private int awaitedCalls;

    private boolean flushesSoon;
    /** Null while no call lingers. */
    private Scheduler.Cancellable lingerTimer;

    private boolean takesBatches;
    private long nextProbeNanos = HttpTransport.nanoTime();

    /** One attempt of one call. It ignores what it is told once it is no longer wanted. */
    interface Call {
        KvRequest request();

        /** See {@link BatchItems#fits}. */
        boolean fitsBatch();

        /** False once the call has ended or gone on to another endpoint. It must not be sent then. */
        boolean isWanted();

        /** How much longer it waits for a connection. */
        long patienceMillis();

        /** Sends it as a request of its own. The result completes when that request has ended. */
        Future<?> sendAlone();

        /**
         * It leaves in a batch, and may be applied from now on.
         *
         * @param batchBytes about how large the batch is
         * @param abandon to be run if it stops waiting for its answer
         * @return its item in the batch
         */
        byte[] send(String requestId, int batchBytes, Runnable abandon);

        /** It was not taken, because too many calls wait already. */
        void queueFull();

        /** Its batch was refused before any item began, so it waits again. */
        void returned();

        void answered(HttpCall.Answer answer);

        void failed(Throwable failure);
    }

    Outbox(HttpTransport transport, Scheduler scheduler, Linger linger, Endpoint endpoint) {
        this.transport = transport;
        this.linger = linger;
        this.scheduler = scheduler;
        this.endpoint = endpoint;
    }

    void add(Call call) {
        if (first() != null && waiting.size() >= transport.options().waitQueue()) {
            call.queueFull();
            return;
        }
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

    /** Those that wait or are under way, without the slow ones. */
    int calls() {
        return waiting.size() + awaitedCalls;
    }

    /** Whether so many calls are under way that further ones gather. */
    boolean isBusy() {
        return awaitedCalls >= BUSY;
    }

    private boolean mayLeave() {
        return !takesBatches || waiting.size() >= MAX_CALLS || (!isBusy() && !linger.isOn());
    }

    private boolean hasEnoughReads(Call last) {
        return waiting.size() == ENOUGH_READS
                && awaitedCalls <= ENOUGH_READS
                && last.request().operation() == Operation.GET;
    }

    private void linger() {
        if (lingerTimer == null) {
            lingerTimer = scheduler.after(LINGER_MILLIS, () -> {
                lingerTimer = null;
                awaited.clear();
                awaitedCalls = 0;
                flush();
            });
        }
    }

    /** The call that has waited longest; null when none waits. */
    private Call first() {
        while (!waiting.isEmpty() && !waiting.peek().isWanted()) {
            waiting.remove();
        }
        return waiting.peek();
    }

    /** Lets the calls come along that are on their way to this context already. */
    private void flushSoon() {
        if (!flushesSoon) {
            flushesSoon = true;
            scheduler.soon(() -> {
                flushesSoon = false;
                flush();
            });
        }
    }

    /** Sends what may leave now. */
    void flush() {
        if (first() == null) {
            return;
        }
        if (!mayLeave()) {
            linger();
            return;
        }
        // Of calls that cannot share a batch, none has to wait for the one before.
        sendDue(waiting.size() < MAX_CALLS ? waiting.size() : 0);
    }

    /** Sends so many calls, if there are connections for them, and any others that may leave. */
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

    /** Yields how many calls have left. */
    private int sendNext() {
        boolean hasCompany = waiting.size() > 1 || underWay.size() >= BUSY;
        boolean probes = !takesBatches && hasCompany && HttpTransport.nanoTime() - nextProbeNanos >= 0;
        List<Call> calls = probes ? new ArrayList<>() : takeNext();
        underWay.add(calls);
        awaited.add(calls);
        awaitedCalls += calls.size();
        long leftNanos = HttpTransport.nanoTime();
        Future<?> request = probes ? probe() : calls.size() == 1 ? calls.get(0).sendAlone() : send(calls);
        request.onComplete(any -> ended(calls, leftNanos));
        return calls.size();
    }

    private void ended(List<Call> calls, long leftNanos) {
        underWay.remove(calls);
        if (awaited.remove(calls)) {
            awaitedCalls -= calls.size();
        }
        if (calls.size() > 1) {
            linger.batchEnded(calls.size(), TimeUnit.NANOSECONDS.toMillis(HttpTransport.nanoTime() - leftNanos));
        }
        if (!waiting.isEmpty()) {
            flushSoon();
        }
    }

    /** The calls of the next request: at least one. */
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
                    || (ofSameKey != null && !SharedBatch.canShareItem(ofSameKey, next))) {
                break;
            }
            bytes += BatchItems.size(next);
            calls.add(waiting.remove());
        }
        return calls;
    }

    private Future<?> send(List<Call> calls) {
        return new SharedBatch(transport, endpoint, calls).send().onSuccess(end -> {
            if (end != SharedBatch.End.DONE) {
                takesBatches = false;
                nextProbeNanos = HttpTransport.nanoTime() + PROBE_NANOS;
            }
            if (end == SharedBatch.End.REFUSED) {
                for (int i = calls.size() - 1; i >= 0; i--) {
                    calls.get(i).returned();
                    waiting.addFirst(calls.get(i));
                }
            }
        });
    }

    /** Calls leave alone meanwhile, on the other connections. */
    private Future<?> probe() {
        nextProbeNanos = HttpTransport.nanoTime() + PROBE_NANOS;
        return transport.ask(endpoint, SharedBatch.probe()).onSuccess(inAnyOrder -> takesBatches = inAnyOrder);
    }
}
