package io.kvorum.gateway;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.gateway.KeyRequests.KeyRequest;
import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import io.kvorum.request.Abandonment;
import io.kvorum.request.Operation;
import io.kvorum.request.ProblemJson;
import io.kvorum.request.RequestOptions;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.Function;

/**
 * Runs the items of one batch: those of the same key one after the other, all others side by side. Answers come in the order of the
 * items, unless the transport takes them in any. The next item is taken only when there is room for it, so a batch of any length takes little. Used on one event loop.
 */
public final class Batch {
    /** Items that may wait for an answer, their own or that of one before them. */
    static final int MAX = 256;
    /** What their values and answers may take together; one alone may take more. */
    private static final long MAX_BYTES = 4L << 20;

    /** How soon large answers are forgotten, in answers. */
    private static final int FADING = 8;

    /** An answer with more bytes counts as memory until it is its turn. */
    private static final int LARGE_ANSWER = 64 * 1024;

    private final KeyRequests requests;
    private final Admission admission;
    private final Clock clock;
    private final Scheduler scheduler;
    private final Sender sender;
    private final Function<Operation, RequestOptions> others;
    private final String requestId;
    private final Transport transport;
    /** In the order of the items; the answers of all before them are on their way. */
    private final Queue<Place> places = new ArrayDeque<>();
    /** Of each key the last item that has no answer yet. */
    private final Map<String, Place> lastOfKey = new HashMap<>();

    private long items;
    private int unanswered;
    /** What all places take. */
    private long bytes;
    /** What an answer may take, by those that came lately. */
    private long expected;

    private boolean taking;
    private boolean stopped;

    /** Where the items come from, and where the answers go. */
    public interface Transport {
        /** The next item; null when there is none at present. */
        BatchItem next();

        /** Whether more answers may come. */
        boolean hasRoom();

        /** The next answer, a line of JSON. */
        void answer(byte[] line);

        /** If not, each answer comes as soon as it is there, and its first member {@code item} says whose it is. */
        default boolean keepsOrder() {
            return true;
        }
    }

    /** One item from when it is taken to its answer. */
    private static final class Place {
        private final long number;
        private final long line;
        private final long takenNanos;
        /** Null when the item could not be read. */
        private KeyRequest request;

        private Abandonment abandonment;
        private Place nextOfKey;
        private long bytes;
        private byte[] answer;
        /** Null unless the item failed. */
        private KvorumException problem;

        Place(long number, long line, long takenNanos) {
            this.number = number;
            this.line = line;
            this.takenNanos = takenNanos;
        }
    }

    Batch(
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

    /** Whether all items that were taken have been answered. */
    public boolean isIdle() {
        return places.isEmpty();
    }

    /** Takes as many items as there is room for. To be called when there are new ones, or new room for answers. */
    public void advance() {
        if (taking) {
            return;
        }
        taking = true;
        try {
            for (int taken = 0; hasRoom(); taken++) {
                if (taken == MAX) {
                    // Bad items are answered at once and leave their room to the next; there may be very many.
                    scheduler.soon(this::advance);
                    return;
                }
                // The first item runs in the place of the batch itself.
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
        } finally {
            taking = false;
        }
    }

    private boolean hasRoom() {
        return !stopped
                && places.size() < MAX
                && (places.isEmpty() || bytes + expected < MAX_BYTES)
                && transport.hasRoom();
    }

    private void leave() {
        if (unanswered > 0) {
            admission.release();
        }
    }

    /** Begins nothing more: nobody waits for the answers. */
    public void stop() {
        stopped = true;
    }

    private void take(BatchItem item) {
        Place place = new Place(++items, item.line(), clock.nanoTime());
        places.add(place);
        unanswered++;
        try {
            place.request = item.read(requests, others);
        } catch (RuntimeException refused) {
            answered(place, problem(place, refused));
            return;
        }
        place.abandonment = sender.abandonment(place.request.timeoutMillis());
        keep(place, Math.max(expected, valueBytes(place.request)));
        Place before = lastOfKey.put(place.request.key(), place);
        if (before == null) {
            begin(place);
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

    private void begin(Place place) {
        KeyRequest request = place.request;
        Future<byte[]> answer;
        try {
            requireWanted();
            answer = admission.pass(
                    valueBytes(request),
                    request.timeoutMillis(),
                    () -> sender.asCaller(
                            caller -> requests.answerWithStatus(caller, request, place.abandonment, sender.waits())));
        } catch (RuntimeException refused) {
            answer = Future.failedFuture(refused);
        }
        answer.onComplete(done -> ended(place, done.succeeded() ? done.result() : problem(place, done.cause())));
    }

    private void requireWanted() {
        if (stopped) {
            throw new KvorumException(
                    FailureCode.DEADLINE_EXPIRED, "The client disconnected before the item was processed");
        }
    }

    private void ended(Place place, byte[] answer) {
        lastOfKey.remove(place.request.key(), place);
        answered(place, answer);
        if (place.nextOfKey != null) {
            begin(place.nextOfKey);
        }
        advance();
    }

    private void answered(Place place, byte[] answer) {
        unanswered--;
        leave();
        place.answer = kept(place, answer);
        sender.itemEnded(outcome(place));
        keep(place, place.answer.length);
        expected = Math.max(answer.length, expected - expected / FADING);
        if (!transport.keepsOrder()) {
            places.remove(place);
            handOn(place, numbered(place));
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
                        ? KeyRequests.status(place.answer)
                        : place.problem.code().status(),
                place.problem,
                request == null ? Long.MAX_VALUE : request.timeoutMillis(),
                clock.nanoTime() - place.takenNanos);
    }

    private void handOn(Place place, byte[] line) {
        keep(place, 0);
        admission.bodies().giveBack(counted(place.answer));
        transport.answer(line);
    }

    private static byte[] numbered(Place place) {
        return KeyRequests.withFirst(
                ("{\"item\":" + place.number + ",").getBytes(StandardCharsets.US_ASCII), place.answer);
    }

    /** The answer, or why there is no room for it. */
    private byte[] kept(Place place, byte[] answer) {
        try {
            admission.bodies().takeForAnswer(counted(answer), mayWrite(place));
            return answer;
        } catch (KvorumException refused) {
            byte[] problem = problem(place, refused);
            admission.bodies().takeForAnswer(counted(problem), true);
            return problem;
        }
    }

    private static int counted(byte[] answer) {
        return answer.length > LARGE_ANSWER ? answer.length : 0;
    }

    private static boolean mayWrite(Place place) {
        return place.request == null || place.request.operation().isWrite();
    }

    private byte[] problem(Place place, Throwable failure) {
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
        return ProblemJson.encode(
                new KvorumException(known.code(), known.getMessage(), facts), requestId, mayWrite(place));
    }
}
