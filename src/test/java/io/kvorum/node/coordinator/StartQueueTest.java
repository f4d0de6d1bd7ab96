package io.kvorum.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages.Read;
import io.kvorum.bus.CoordinatorMessages.Write;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.request.ETags;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteRequest;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.ManualScheduler;
import io.kvorum.version.Value;
import io.kvorum.version.Window;
import io.kvorum.version.WriteId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StartQueueTest {
    private static final int MIN_STARTS = 16;
    private static final long TIMEOUT_MILLIS = 2_000;
    private static final long LONG_MILLIS = StartQueue.LONG_TURN_MILLIS + 25;
    private static final RequestOptions LINEARIZABLE =
            RequestOptions.NONE.with(RequestFields.R, QuorumLevel.LINEARIZABLE);
    private static final RequestOptions INSERT = RequestOptions.NONE.with(RequestFields.IF_NONE_MATCH, ETags.ANY);
    private static final RequestOptions IF_MATCH = RequestOptions.NONE.with(RequestFields.IF_MATCH, ETags.ANY);

    private final ManualClock clock = new ManualClock();
    private final Queue<Runnable> nextTurn = new ArrayDeque<>();
    private final ManualScheduler timers = new ManualScheduler(clock);
    private final Scheduler loop = new Scheduler() {
        @Override
        public Cancellable after(long delayMillis, Runnable task) {
            return timers.after(delayMillis, task);
        }

        @Override
        public void nextTurn(Runnable task) {
            nextTurn.add(task);
        }
    };
    private final StartQueue queue = new StartQueue(loop, clock, MIN_STARTS);

    private final List<BusMessage<?>> started = new ArrayList<>();
    private final List<Promise<Void>> running = new ArrayList<>();
    private int keys;

    @Test
    void a_burst_starts_at_once_however_long_it_then_waits_for_disks_and_peers() {
        for (int burst = 1; burst <= 3; burst++) {
            reads(4_000, TIMEOUT_MILLIS);
            assertThat(started).hasSize(4_000 * burst);
            endTurnAfter(1);
            clock.advanceMillis(5_000);
        }
        assertThat(nextTurn).isEmpty();
    }

    @Test
    void a_light_load_schedules_nothing() {
        reads(MIN_STARTS, TIMEOUT_MILLIS);

        assertThat(nextTurn).isEmpty();
    }

    @Test
    void a_turn_that_has_become_long_starts_no_more() {
        reads(20, TIMEOUT_MILLIS);
        clock.advanceMillis(LONG_MILLIS);
        reads(20, TIMEOUT_MILLIS);

        assertThat(started).hasSize(20);
    }

    @Test
    void after_a_long_turn_few_start_and_each_that_ends_adds_one() {
        haveLongTurn();
        reads(100, TIMEOUT_MILLIS);
        endTurnAfter(1);
        assertThat(started).hasSize(2 * MIN_STARTS);

        running.subList(0, 10).forEach(Promise::complete);
        endTurnAfter(1);
        assertThat(started).hasSize(3 * MIN_STARTS + 10);
    }

    @Test
    void a_burst_may_use_all_of_its_time_and_then_begins_no_overload() {
        haveLongTurn();
        List<Future<Void>> burst = reads(1_000, TIMEOUT_MILLIS);
        endTurnsFor(1_875);
        assertThat(burst).noneMatch(Future::failed);

        endTurnAfter(LONG_MILLIS);
        assertThat(burst.stream().filter(Future::failed))
                .hasSize(1_000 - started.size())
                .isNotEmpty()
                .allMatch(refused -> codeOf(refused) == FailureCode.OVERLOADED);

        List<Future<Void>> next = reads(100, TIMEOUT_MILLIS);
        endTurnsFor(1_000);
        assertThat(next).noneMatch(Future::failed);
    }

    /** Offers four times what starts, until the first request has been refused after three quarters of its time. */
    private void beginOverload() {
        haveLongTurn();
        List<Future<Void>> offered = new ArrayList<>();
        for (int turn = 0; turn < 100 && offered.stream().noneMatch(Future::failed); turn++) {
            offered.addAll(reads(4 * MIN_STARTS, TIMEOUT_MILLIS));
            endTurnAfter(LONG_MILLIS);
        }
        assertThat(offered.stream().filter(Future::failed).map(StartQueueTest::queuedMillis))
                .containsOnly(1_500L);
    }

    @Test
    void a_standing_queue_is_kept_short_until_the_overload_has_ended() {
        beginOverload();
        endTurnsFor(TIMEOUT_MILLIS);

        List<Future<Void>> during = reads(200, TIMEOUT_MILLIS);
        endTurnsFor(StartQueue.SHORT_WAIT_MILLIS);
        assertThat(queuedMillis(during.get(199))).isEqualTo(250);

        reads(MIN_STARTS, TIMEOUT_MILLIS);
        Future<Void> renewal = start(new Write(put("a", IF_MATCH)));
        endTurnAfter(1_000);
        assertThat(renewal.failed()).isFalse();

        endTurnsFor(StartQueue.CALM_MILLIS);
        List<Future<Void>> after = reads(100, TIMEOUT_MILLIS);
        endTurnsFor(1_000);
        assertThat(after).noneMatch(Future::failed);
    }

    @Test
    void a_plain_write_keeps_its_time_in_an_overload() {
        beginOverload();
        Future<Void> insert = start(new Write(put("a", INSERT)));
        Future<Void> plain = start(new Write(put("b", RequestOptions.NONE)));
        endTurnAfter(1_000);

        assertThat(codeOf(insert)).isEqualTo(FailureCode.OVERLOADED);
        assertThat(plain.failed()).isFalse();
    }

    @Test
    void a_patient_write_holds_up_neither_a_read_nor_a_renewal_of_its_key() {
        beginOverload();
        endTurnsFor(TIMEOUT_MILLIS);
        reads(4 * MIN_STARTS, TIMEOUT_MILLIS);
        List<BusMessage<?>> ofKey = List.of(
                new Write(WriteRequest.put("a", Value.text("v"), RequestOptions.NONE, nanosIn(30_000))),
                plainRead("a"),
                new Write(put("a", IF_MATCH)));
        ofKey.forEach(this::start);
        for (int turn = 0; turn < 4; turn++) {
            reads(4 * MIN_STARTS, TIMEOUT_MILLIS);
            endTurnAfter(LONG_MILLIS);
        }

        assertThat(started).containsSubsequence(ofKey);
    }

    @Test
    void plain_reads_start_with_the_write_that_they_have_waited_for() {
        haveLongTurn();
        reads(MIN_STARTS, TIMEOUT_MILLIS);
        started.clear();
        start(new Write(put("a", INSERT)));
        IntStream.range(0, 100).forEach(i -> start(plainRead("a")));
        endTurnAfter(1);

        assertThat(started).hasSize(101);
    }

    @Test
    void a_patient_burst_holds_up_no_other_request_and_outlasts_an_overload() {
        haveLongTurn();
        List<Future<Void>> patient = reads(1_000, 30_000);
        Write insert = new Write(put("a", INSERT));
        start(insert);
        endTurnAfter(LONG_MILLIS);
        assertThat(started).contains(insert);

        beginOverload();
        endTurnsFor(10_000);
        assertThat(patient).noneMatch(Future::failed);
    }

    @Test
    void the_refusal_of_a_hurried_request_begins_no_overload() {
        haveLongTurn();
        List<Future<Void>> hurried = reads(100, 250);
        endTurnsFor(200);
        assertThat(codeOf(hurried.get(99))).isEqualTo(FailureCode.OVERLOADED);

        List<Future<Void>> next = reads(100, TIMEOUT_MILLIS);
        endTurnsFor(1_000);
        assertThat(next).noneMatch(Future::failed);
    }

    @Test
    void a_pause_refuses_no_request_with_a_short_timeout() {
        haveLongTurn();
        List<Future<Void>> requests = reads(MIN_STARTS + 1, 50);
        endTurnAfter(45);

        assertThat(started).hasSameSizeAs(requests);
    }

    @Test
    void what_has_begun_and_plain_reads_go_first_but_none_passes_its_own_key() {
        haveLongTurn();
        reads(MIN_STARTS, TIMEOUT_MILLIS);
        started.clear();
        Write put = new Write(put("a", RequestOptions.NONE));
        Read readBehind = new Read(new ReadRequest("a", RequestOptions.NONE, nanosIn(300)));
        Write ifMatchBehind = new Write(put("a", IF_MATCH));
        Write renewal = new Write(put("b", IF_MATCH));
        Write forwarded = new Write(put("c", INSERT).asForwarded());
        Read read = new Read(new ReadRequest("d", RequestOptions.NONE, nanosIn(TIMEOUT_MILLIS)));
        List.of(put, readBehind, ifMatchBehind, renewal, forwarded, read).forEach(this::start);
        endTurnAfter(1);

        assertThat(started).containsExactly(forwarded, read, renewal, put, readBehind, ifMatchBehind);
    }

    @Test
    void a_put_with_a_window_does_not_wait() {
        haveLongTurn();
        reads(2 * MIN_STARTS, TIMEOUT_MILLIS);
        RequestOptions attempt = RequestOptions.NONE
                .with(RequestFields.ID, WriteId.parse("10000.00000-abc"))
                .with(RequestFields.WINDOW, Window.parse("10000.00000-10200.00000"));
        Write write = new Write(put("a", attempt));
        start(write);

        assertThat(started).contains(write);
    }

    @Test
    void a_long_turn_halves_the_starts_of_a_burst() {
        reads(1_000, TIMEOUT_MILLIS);
        endTurnAfter(LONG_MILLIS);
        reads(1_000, TIMEOUT_MILLIS);

        assertThat(started).hasSize(1_500);
    }

    @Test
    void a_write_whose_caller_has_hung_up_never_starts() {
        haveLongTurn();
        reads(MIN_STARTS, TIMEOUT_MILLIS);
        Write write = new Write(put("a", INSERT).withAbandonment(() -> Optional.of("The client left")));
        Future<Void> result = start(write);
        endTurnAfter(1);

        assertThat(started).doesNotContain(write);
        assertThat(codeOf(result)).isEqualTo(FailureCode.DEADLINE_EXPIRED);
    }

    private void haveLongTurn() {
        reads(MIN_STARTS + 1, TIMEOUT_MILLIS);
        endTurnAfter(LONG_MILLIS);
        started.clear();
        running.clear();
    }

    private void endTurnsFor(long millis) {
        for (long passed = 0; passed < millis; passed += LONG_MILLIS) {
            endTurnAfter(LONG_MILLIS);
        }
    }

    private void endTurnAfter(long millis) {
        clock.advanceMillis(millis);
        IntStream.range(0, timers.pendingTasks()).forEach(task -> timers.runOne());
        if (!nextTurn.isEmpty()) {
            nextTurn.remove().run();
        }
    }

    private List<Future<Void>> reads(int count, long timeoutMillis) {
        return IntStream.range(0, count)
                .mapToObj(i -> start(new Read(new ReadRequest("k" + keys++, LINEARIZABLE, nanosIn(timeoutMillis)))))
                .toList();
    }

    private Read plainRead(String key) {
        return new Read(new ReadRequest(key, RequestOptions.NONE, nanosIn(TIMEOUT_MILLIS)));
    }

    private WriteRequest put(String key, RequestOptions options) {
        return WriteRequest.put(key, Value.text("v"), options, nanosIn(TIMEOUT_MILLIS));
    }

    private long nanosIn(long millis) {
        return clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private Future<Void> start(BusMessage<?> message) {
        return queue.start(message, () -> {
            started.add(message);
            return Future.future(running::add);
        });
    }

    private static FailureCode codeOf(Future<?> failed) {
        return ((KvorumException) failed.cause()).code();
    }

    private static long queuedMillis(Future<?> refused) {
        return (Long) ((KvorumException) refused.cause()).facts().get("queuedMs");
    }
}
