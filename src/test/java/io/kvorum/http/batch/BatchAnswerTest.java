package io.kvorum.http.batch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.Bus;
import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages.Read;
import io.kvorum.bus.NodeBus;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.gateway.Admission;
import io.kvorum.gateway.BatchItem;
import io.kvorum.gateway.Gateway;
import io.kvorum.gateway.Sender;
import io.kvorum.http.ApiFixture;
import io.kvorum.http.exchange.Answer;
import io.kvorum.http.exchange.MediaType;
import io.kvorum.port.Scheduler;
import io.kvorum.request.RequestOptions;
import io.kvorum.runtime.SystemClock;
import io.kvorum.testing.Configs;
import io.kvorum.testing.VirtualTime;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How much of a batch is under way at one time. */
class BatchAnswerTest {
    private static final String VALUE = "x".repeat(900);
    private static final String LARGE_VALUE = "x".repeat(100_000);

    private final List<Promise<Object>> asked = new ArrayList<>();
    private final VirtualTime time = new VirtualTime();
    /** Defers even the tasks that are due soon, because a batch yields the loop with them. */
    private final Scheduler scheduler = (millis, task) -> time.scheduler().after(millis, task);
    /** What bodies and large answers may take. */
    private static final long BODY_BYTES = 1_000_000_000;

    private Admission admission;
    private boolean answering;
    private String stored = VALUE;

    /** Answers when the test does, or at once. */
    private final class Coordinator implements Bus {
        @Override
        @SuppressWarnings("unchecked")
        public <A> Future<A> ask(String address, BusMessage<A> question, long timeoutMillis) {
            Promise<Object> answer = Promise.promise();
            asked.add(answer);
            if (answering) {
                answer.complete(value(((Read) question).request().key()));
            }
            return (Future<A>) answer.future();
        }

        @Override
        public Registration serve(String address, Function<BusMessage<?>, Future<?>> handler) {
            throw new UnsupportedOperationException();
        }
    }

    private Object value(String key) {
        return ApiFixture.read(key, ApiFixture.text(stored));
    }

    /** Reads of so many keys. */
    private static final class Reads implements BatchSource {
        private final int count;
        private int taken;

        Reads(int count) {
            this.count = count;
        }

        @Override
        public BatchItem next() {
            return isOver() ? null : BatchItem.of(("{\"op\":\"get\",\"key\":\"k" + taken++ + "\"}").getBytes(UTF_8));
        }

        @Override
        public boolean isOver() {
            return taken == count;
        }
    }

    private BatchAnswer batch(String... settings) {
        KvorumConfig config = Configs.of(settings);
        admission = new Admission(config.limits().inFlightRequests(), () -> BODY_BYTES).onLoop(scheduler);
        // The batch itself.
        admission.admit();
        Gateway gateway = new Gateway(
                new NodeBus(new Coordinator(), "node1"), () -> config, new SystemClock(), scheduler, admission);
        return new BatchAnswer(
                transport -> gateway.batch(Sender.TRUSTED, operation -> RequestOptions.NONE, "id", transport),
                MediaType.NDJSON_NAME,
                admission.bodies(),
                scheduler);
    }

    private void runAllLater() {
        time.advance(10);
    }

    @Test
    void no_item_starts_while_a_batch_is_held() {
        BatchAnswer batch = batch();
        Promise<Void> release = Promise.promise();
        batch.runInBackground(release.future());
        batch.run(new Reads(3));
        batch.advance();
        assertThat(asked).isEmpty();
        release.complete();
        assertThat(asked).hasSize(3);
    }

    @Test
    void a_bulk_load_runs_more_items_at_once_and_still_yields_the_loop() {
        BatchAnswer batch = batch();
        batch.runInBackground(Future.succeededFuture());
        batch.run(new Reads(5_000));
        assertThat(asked).hasSize(256);
        runAllLater();
        assertThat(asked).hasSize(1_024);
    }

    @Test
    void a_held_batch_ends_when_its_client_leaves() {
        BatchAnswer batch = batch();
        Promise<Void> release = Promise.promise();
        batch.runInBackground(release.future());
        Future<Answer> answer = batch.run(new Reads(3));
        batch.stop();
        assertThat(answer.isComplete()).isTrue();
        release.complete();
        assertThat(asked).isEmpty();
    }

    @Test
    void in_any_order_an_answer_waits_for_a_moment_and_not_for_a_slower_item() {
        BatchAnswer batch = batch();
        batch.answerInAnyOrder();
        Future<Answer> answer = batch.run(new Reads(3));
        asked.get(2).complete(value("k2"));
        assertThat(answer.isComplete()).isFalse();
        runAllLater();
        assertThat(new String(answer.result().parts().get(0), UTF_8))
                .startsWith("{\"item\":3,\"status\":200,\"key\":\"k2\"")
                .hasLineCount(1);

        Future<byte[]> rest = answer.result().rest().get();
        asked.get(1).complete(value("k1"));
        assertThat(rest.isComplete()).isFalse();
        asked.get(0).complete(value("k0"));
        assertThat(new String(rest.result(), UTF_8).lines().map(line -> line.substring(0, 10)))
                .containsExactly("{\"item\":2,", "{\"item\":1,");
        assertThat(time.pendingTimers()).isZero();
        assertThat(admission.requests()).isOne();
    }

    @Test
    @Tag("medium")
    void no_more_items_begin_while_the_reader_takes_no_answers() {
        answering = true;
        Reads reads = new Reads(100_000);
        Future<Answer> answer = batch().run(reads);
        runAllLater();
        assertThat(answer.succeeded()).isTrue();
        assertThat(answer.result().rest()).isNotNull();
        assertThat(reads.taken).isBetween(1_000, 5_000);
        assertThat(admission.requests()).isOne();

        long lines = lines(answer.result().parts().get(0));
        for (byte[] piece = next(answer.result()); piece != null; piece = next(answer.result())) {
            lines += lines(piece);
        }
        assertThat(lines).isEqualTo(100_000);
    }

    private byte[] next(Answer answer) {
        Future<byte[]> piece = answer.rest().get();
        runAllLater();
        return piece.result();
    }

    private static long lines(byte[] piece) {
        return new String(piece, UTF_8).lines().count();
    }

    @Test
    void so_many_run_side_by_side_and_each_counts_as_a_request() {
        batch().run(new Reads(1_000));
        assertThat(asked).hasSize(256);
        assertThat(admission.requests()).isEqualTo(256);
        asked.get(0).complete(value("k0"));
        assertThat(asked).hasSize(257);
    }

    @Test
    void once_half_of_the_places_are_taken_the_items_run_one_after_the_other() {
        BatchAnswer batch = batch("limits.inFlightRequests=4");
        // Another request.
        admission.admit();
        Future<Answer> answer = batch.run(new Reads(3));
        for (int i = 0; i < 3; i++) {
            assertThat(asked).hasSize(i + 1);
            asked.get(i).complete(value("k" + i));
        }
        assertThat(answer.succeeded()).isTrue();
        assertThat(admission.requests()).isEqualTo(2);
    }

    @Test
    void what_has_not_begun_never_does_when_the_client_goes_away() {
        BatchAnswer batch = batch();
        Future<Answer> answer = batch.run(new Reads(1_000));
        batch.stop();
        for (int i = 0; i < 256; i++) {
            asked.get(i).complete(value("k" + i));
        }
        assertThat(asked).hasSize(256);
        assertThat(answer.isComplete()).isTrue();
        assertThat(admission.requests()).isOne();
    }

    /** Starts 256 reads while the memory has room for 20 large results, and answers them from the last to the first. */
    private Future<Answer> readLargeValues(BatchAnswer batch) {
        admission.bodies().reserveForResponse(BODY_BYTES - 20L * LARGE_VALUE.length(), true);
        Future<Answer> answer = batch.run(new Reads(256));
        answering = true;
        stored = LARGE_VALUE;
        for (int i = 255; i >= 0; i--) {
            asked.get(i).complete(ApiFixture.read("k" + i, ApiFixture.text(LARGE_VALUE)));
        }
        return answer;
    }

    private long heldValues() {
        return 20 - (BODY_BYTES - admission.bodies().reservedBytes()) / LARGE_VALUE.length();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_slow_reader_gets_every_large_value_while_the_node_holds_only_a_few(boolean isOrdered) {
        BatchAnswer batch = batch();
        if (!isOrdered) {
            batch.answerInAnyOrder();
        }
        Answer answer = readLargeValues(batch).result();
        assertThat(admission.requests()).isLessThan(3);

        List<String> keys = new ArrayList<>();
        for (byte[] piece = answer.parts().get(0); piece != null; piece = next(answer)) {
            assertThat(heldValues()).isLessThan(6);
            new String(piece, UTF_8).lines().map(JsonObject::new).forEach(result -> {
                assertThat(result.getString("value")).hasSameSizeAs(LARGE_VALUE);
                keys.add(result.getString("key"));
            });
        }

        List<String> all = IntStream.range(0, 256).mapToObj(i -> "k" + i).toList();
        assertThat(keys).containsExactlyInAnyOrderElementsOf(all);
        assertThat(keys.equals(all)).isEqualTo(isOrdered);
        assertThat(asked).hasSizeLessThan(2 * 256);
        assertThat(heldValues()).isZero();
        assertThat(admission.requests()).isOne();
    }

    @Test
    void a_stalled_reader_that_leaves_frees_all_memory_and_nothing_is_read_again() {
        BatchAnswer batch = batch();
        readLargeValues(batch);
        assertThat(heldValues()).isPositive();
        int reads = asked.size();

        batch.stop();

        assertThat(heldValues()).isZero();
        assertThat(admission.requests()).isOne();
        assertThat(asked).hasSize(reads);
    }

    @Test
    void a_batch_whose_client_does_not_read_yet_goes_on_when_memory_is_no_longer_scarce() {
        answering = true;
        BatchAnswer batch = batch();
        admission.bodies().reserve(BODY_BYTES / 2);
        Reads reads = new Reads(1_000);
        batch.run(reads);
        time.advance(1_000);
        assertThat(reads.taken).isLessThan(256);
        assertThat(time.pendingTimers()).isOne();

        admission.bodies().release(BODY_BYTES / 2);
        time.advance(100);

        assertThat(reads.taken).isEqualTo(1_000);
        assertThat(time.pendingTimers()).isZero();
    }

    @Test
    void scarce_memory_does_not_hold_back_writes() {
        BatchAnswer batch = batch();
        admission.bodies().reserve(BODY_BYTES / 2 + 1);

        batch.run(new BatchSource() {
            @Override
            public BatchItem next() {
                JsonObject put = JsonObject.of("key", "k" + asked.size(), "value", VALUE.repeat(10));
                return BatchItem.of(put.encode().getBytes(UTF_8));
            }

            @Override
            public boolean isOver() {
                return false;
            }
        });

        assertThat(asked).hasSize(256);
    }

    @Test
    void with_enough_memory_no_value_is_read_twice_and_unsent_results_count() {
        Future<Answer> answer = batch().run(new Reads(100));
        for (int i = 99; i >= 0; i--) {
            asked.get(i).complete(ApiFixture.read("k" + i, ApiFixture.text(LARGE_VALUE)));
        }
        assertThat(admission.bodies().reservedBytes()).isGreaterThan(99L * LARGE_VALUE.length());

        long lines = 1;
        for (byte[] piece = next(answer.result()); piece != null; piece = next(answer.result())) {
            lines += lines(piece);
        }

        assertThat(lines).isEqualTo(100);
        assertThat(asked).hasSize(100);
        assertThat(admission.bodies().reservedBytes()).isZero();
    }

    @Test
    void an_answer_that_memory_has_no_room_for_fails_alone() {
        BatchAnswer batch = batch("limits.valueBytes=1000000");
        admission.bodies().reserveForResponse(BODY_BYTES, true);
        Future<Answer> answer = batch.run(new Reads(2));
        asked.get(0).complete(ApiFixture.read("k0", ApiFixture.text("x".repeat(100_000))));
        asked.get(1).complete(value("k1"));
        List<String> lines =
                new String(answer.result().parts().get(0), UTF_8).lines().toList();
        assertThat(lines.get(0)).contains(FailureCode.OVERLOADED.code());
        assertThat(lines.get(1)).contains(VALUE);
        assertThat(admission.bodies().reservedBytes()).isEqualTo(BODY_BYTES);
    }
}
