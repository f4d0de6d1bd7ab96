package io.kvorum.gateway;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.gateway.KeyRequests.KeyRequest;
import io.kvorum.gateway.KeyRequests.Started;
import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import io.kvorum.request.Abandonment;
import io.kvorum.request.DetachedForm;
import io.kvorum.request.Operation;
import io.kvorum.request.ProblemJson;
import io.kvorum.request.RequestOptions;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The execution of one batch. Items with the same key run in sequence, and all others run concurrently. Adds that
 * follow each other among a key's items share a Paxos round; rate limits count as adds here. Responses are delivered in
 * item order, unless the transport accepts any order. The next item is read only when there is capacity for it, so a
 * batch of any length needs little memory. Used on one event loop.
 *
 * <p>The first reads start before any size is known. While the node's memory is scarce, a result that would have to wait
 * is therefore dropped. Its key is read again when the client is ready for it.
 */
public final class BatchExecution {
    /** The maximum number of items that wait for their own response, or for that of an earlier item. */
    static final int MAX = 256;
    /** The same for a bulk load, whose items then share fewer calls to the replicas, and fewer fsyncs. */
    static final int MAX_IN_BACKGROUND = 1_024;
    /** If their round is preempted, this many adds can still be retried one by one before their ids expire. */
    private static final int MAX_ADDS_IN_ROUND = 64;
    /** The maximum total size of the pending items' values and responses. A single item may exceed it. */
    private static final long MAX_BYTES = 4L << 20;

    /** The same for responses alone while memory is scarce. Small results still fit, and so are read only once. */
    private static final long MAX_BYTES_IF_SCARCE = 256 * 1024;

    /** The decay of the expected response size: each response lowers it by one part in this many. */
    private static final int FADING = 8;

    /** The result of a read that is larger than this is refused if the node's body memory is used up. */
    private static final int LARGE_ANSWER = 64 * 1024;

    private final KeyRequests requests;
    private final Admission admission;
    private final Clock clock;
    private final Scheduler scheduler;
    private final Sender sender;
    private final Function<Operation, RequestOptions> others;
    private final String requestId;
    private final Transport transport;
    /** The pending items, in order. The responses of all earlier items have been handed to the transport. */
    private final Queue<Place> places = new ArrayDeque<>();
    /** For each key, the last item that has no response yet. */
    private final Map<String, Place> lastOfKey = new HashMap<>();
    /** The adds that may begin, once {@link #advance} has read the items that could share their rounds. */
    private final Queue<Place> dueAdds = new ArrayDeque<>();

    private long items;
    private int unanswered;
    /** The memory accounted to all pending items. */
    private long bytes;
    /** The part of it that the values of writes take. Holding these back would cost fsyncs, and free little. */
    private long bytesOfWrites;
    /** The expected size of a response, estimated from recent responses. */
    private long expected;

    /** The responses that wait for an earlier one. They count against the node's body memory. */
    private long waitingBytes;
    /** The number of items whose result was dropped, and that have not started again. */
    private int dropped;
    /** The item that is being read again; null if there is none. */
    private Place rereading;

    private boolean taking;
    private boolean stopped;

    /** The source of a batch's items and the destination of its responses. */
    public interface Transport {
        /** Returns the next item, or null if none is available at the moment. */
        BatchItem next();

        /** Whether the transport can accept more responses. */
        boolean hasRoom();

        /** Delivers the next response. */
        void answer(ItemAnswer answer);

        /** Whether responses may have the {@link DetachedForm}. */
        default boolean detachesValues() {
            return false;
        }

        /**
         * Whether responses must be in item order. If not, each is delivered when ready, and its first field,
         * {@code item}, identifies the item.
         */
        default boolean keepsOrder() {
            return true;
        }

        /** Whether the batch is part of a bulk load, which values throughput over the latency of an item. */
        default boolean isBackground() {
            return false;
        }
    }

    /** The state of one item, from when it is read until its response is delivered. */
    private static final class Place {
        private final long number;
        private final long line;
        private final long takenNanos;
        /** Null when the item could not be read. */
        private KeyRequest request;

        private Abandonment abandonment;
        private Place nextOfKey;
        /** Whether a shared round has left the item out. */
        private boolean runsAlone;
        /** Whether its result was dropped, and it has not started again. */
        private boolean isDropped;

        private long bytes;
        /** The size of the value that it writes. */
        private int valueBytes;

        private ItemAnswer answer;
        /** Null unless the item failed. */
        private KvorumException problem;

        Place(long number, long line, long takenNanos) {
            this.number = number;
            this.line = line;
            this.takenNanos = takenNanos;
        }
    }

    BatchExecution(
            KeyRequests requests,
            Admission admission,
            Clock clock,
            Scheduler scheduler,
            Sender sender,
            Function<Operation, RequestOptions> others,
            String requestId,
            Transport transport) {
        this.others = others;
        this.requests = requests;
        this.admission = admission;
        this.clock = clock;
        this.scheduler = scheduler;
        this.sender = sender;
        this.requestId = requestId;
        this.transport = transport;
    }

    /** Whether the responses of all items read so far have been delivered. */
    public boolean isIdle() {
        return places.isEmpty();
    }

    /**
     * Reads and starts as many items as capacity allows. Call it when new items arrive, or when the transport can
     * accept responses again.
     */
    public void advance() {
        if (taking) {
            return;
        }
        taking = true;
        try {
            readDropped();
            takeItems();
        } finally {
            taking = false;
        }
        while (!dueAdds.isEmpty()) {
            beginAdds(dueAdds.remove());
        }
    }

    /** Reads one key at a time, and only one whose result can be delivered at once. */
    private void readDropped() {
        while (dropped > 0 && rereading == null && (stopped || transport.hasRoom())) {
            Place place = transport.keepsOrder()
                    ? places.element()
                    : places.stream().filter(each -> each.isDropped).findFirst().orElseThrow();
            if (!place.isDropped) {
                return;
            }
            place.isDropped = false;
            dropped--;
            rereading = place;
            if (unanswered++ > 0) {
                admission.readmitItem();
            }
            begin(place);
        }
    }

    private void takeItems() {
        for (int taken = 0; hasRoom(); taken++) {
            if (taken == MAX) {
                // Yield the loop. Invalid items fail at once and so never use up the capacity, and there may be
                // very many.
                scheduler.soon(this::advance);
                return;
            }
            // The first item runs in the admission slot of the batch itself.
            if (unanswered > 0 && !admission.tryAdmitItem()) {
                return;
            }
            BatchItem item = transport.next();
            if (item == null) {
                leave();
                return;
            }
            take(item);
        }
    }

    private boolean hasRoom() {
        return !stopped
                && places.size() < (transport.isBackground() ? MAX_IN_BACKGROUND : MAX)
                && (places.isEmpty() || fits(bytes + expected))
                && transport.hasRoom();
    }

    private boolean fits(long wanted) {
        boolean responsesAreSmall = wanted - bytesOfWrites < MAX_BYTES_IF_SCARCE;
        return wanted < MAX_BYTES && (responsesAreSmall || !admission.bodies().isScarce());
    }

    private void leave() {
        if (unanswered > 0) {
            admission.release();
        }
    }

    /** Starts no further items, because the client no longer waits for the responses. */
    public void stop() {
        stopped = true;
        advance();
    }

    private void take(BatchItem item) {
        Place place = new Place(++items, item.line(), clock.nanoTime());
        places.add(place);
        unanswered++;
        try {
            place.request = item.read(requests, others);
            sender.checkItem(place.request.options());
        } catch (RuntimeException refused) {
            answered(place, problem(place, refused));
            return;
        }
        place.abandonment = sender.abandonment(place.request.timeoutMillis());
        place.valueBytes = valueBytes(place.request);
        bytesOfWrites += place.valueBytes;
        keep(place, Math.max(expected, place.valueBytes));
        Place before = lastOfKey.put(place.request.key(), place);
        if (before == null) {
            giveTurn(place);
        } else {
            before.nextOfKey = place;
        }
    }

    private static int valueBytes(KeyRequest request) {
        return request.value() == null ? 0 : request.value().bytes().length;
    }

    private void keep(Place place, long now) {
        bytes += now - place.bytes;
        place.bytes = now;
    }

    private void giveTurn(Place place) {
        if (place.request.isArithmetic() && !place.runsAlone) {
            dueAdds.add(place);
        } else {
            begin(place);
        }
    }

    private void beginAdds(Place first) {
        Predicate<Place> sharesRound = place -> place != null && first.request.canShareRoundWith(place.request);
        if (!sharesRound.test(first.nextOfKey)) {
            begin(first);
            return;
        }
        List<Started> adds = Stream.iterate(first, sharesRound, place -> place.nextOfKey)
                .limit(MAX_ADDS_IN_ROUND)
                .map(place -> new Started(place.request, place.abandonment, sender.waits()))
                .toList();
        Future.succeededFuture()
                .compose(now -> {
                    requireWanted();
                    return sender.asCaller(caller -> requests.executeTogether(caller, adds));
                })
                .otherwise(failure -> Collections.nCopies(adds.size(), Future.failedFuture(failure)))
                .onSuccess(outcomes -> addsEnded(first, adds.size(), outcomes));
    }

    private void addsEnded(Place first, int count, List<AsyncResult<ItemAnswer>> outcomes) {
        Place next = first;
        for (AsyncResult<ItemAnswer> outcome : outcomes) {
            ended(next, outcome);
            next = next.nextOfKey;
        }
        Place left = next;
        for (int i = outcomes.size(); i < count; i++) {
            left.runsAlone = true;
            left = left.nextOfKey;
        }
        continueWith(next);
    }

    private void begin(Place place) {
        KeyRequest request = place.request;
        Future<ItemAnswer> answer;
        try {
            requireWanted();
            answer = admission.throttle(
                    place.valueBytes,
                    request.timeoutMillis(),
                    () -> sender.asCaller(caller -> requests.executeWithStatus(
                            caller, request, place.abandonment, sender.waits(), transport.detachesValues())));
        } catch (RuntimeException refused) {
            answer = Future.failedFuture(refused);
        }
        answer.onComplete(done -> {
            if (place == rereading) {
                rereading = null;
            } else if (done.succeeded() && shouldDrop(place, done.result())) {
                drop(place, done.result());
                return;
            }
            ended(place, done);
            continueWith(place.nextOfKey);
        });
    }

    private boolean shouldDrop(Place place, ItemAnswer result) {
        boolean waitsForEarlier = transport.keepsOrder() && place != places.peek();
        boolean lacksRoom =
                !transport.hasRoom() || (waitsForEarlier && waitingBytes + result.length() >= MAX_BYTES_IF_SCARCE);
        return lacksRoom && !mayWrite(place) && admission.bodies().isScarce();
    }

    /** The later items of the key go on waiting for this one. Its size keeps further items from starting. */
    private void drop(Place place, ItemAnswer result) {
        place.isDropped = true;
        dropped++;
        keep(place, result.length());
        unanswered--;
        leave();
    }

    private void requireWanted() {
        if (stopped) {
            throw new KvorumException(
                    FailureCode.DEADLINE_EXPIRED, "The client disconnected before the item was processed");
        }
    }

    private void ended(Place place, AsyncResult<ItemAnswer> done) {
        lastOfKey.remove(place.request.key(), place);
        answered(place, done.succeeded() ? done.result() : problem(place, done.cause()));
    }

    private void continueWith(Place nextOfKeyOrNull) {
        if (nextOfKeyOrNull != null) {
            giveTurn(nextOfKeyOrNull);
        }
        advance();
    }

    private void answered(Place place, ItemAnswer answer) {
        unanswered--;
        leave();
        place.answer = kept(place, answer);
        waitingBytes += place.answer.length();
        sender.itemEnded(outcome(place));
        bytesOfWrites -= place.valueBytes;
        keep(place, place.answer.length());
        expected = Math.max(answer.length(), expected - expected / FADING);
        if (!transport.keepsOrder()) {
            places.remove(place);
            handOn(place, new ItemAnswer(numbered(place.number, place.answer.line()), place.answer.value()));
        }
        while (!places.isEmpty() && places.peek().answer != null) {
            Place first = places.remove();
            handOn(first, first.answer);
        }
    }

    private ItemOutcome outcome(Place place) {
        KeyRequest request = place.request;
        return new ItemOutcome(
                request == null ? null : request.operation(),
                place.problem == null
                        ? KeyRequests.status(place.answer.line())
                        : place.problem.code().status(),
                place.problem,
                request == null ? Long.MAX_VALUE : request.timeoutMillis(),
                clock.nanoTime() - place.takenNanos);
    }

    private void handOn(Place place, ItemAnswer answer) {
        keep(place, 0);
        waitingBytes -= place.answer.length();
        admission.bodies().release(place.answer.length());
        transport.answer(answer);
    }

    static byte[] numbered(long number, byte[] answer) {
        return KeyRequests.prependField(("{\"item\":" + number + ",").getBytes(StandardCharsets.US_ASCII), answer);
    }

    /** Reserves memory for a response and returns it, or returns a problem document if there is not enough memory. */
    private ItemAnswer kept(Place place, ItemAnswer answer) {
        try {
            admission.bodies().reserveForResponse(answer.length(), mayWrite(place) || answer.length() <= LARGE_ANSWER);
            return answer;
        } catch (KvorumException refused) {
            ItemAnswer problem = problem(place, refused);
            admission.bodies().reserveForResponse(problem.length(), true);
            return problem;
        }
    }

    private static boolean mayWrite(Place place) {
        return place.request == null || place.request.operation().isWrite();
    }

    private ItemAnswer problem(Place place, Throwable failure) {
        String what = requestId == null ? "A batch item" : "An item in batch " + requestId;
        KvorumException known = InternalErrors.known(what, failure);
        place.problem = known;
        Map<String, Object> facts = new LinkedHashMap<>();
        if (place.line > 0) {
            facts.put("line", place.line);
        }
        if (place.request != null) {
            facts.put("key", place.request.key());
        }
        facts.putAll(known.facts());
        return ItemAnswer.of(ProblemJson.encode(
                new KvorumException(known.code(), known.getMessage(), facts), requestId, mayWrite(place)));
    }
}
