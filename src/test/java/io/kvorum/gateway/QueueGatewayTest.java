package io.kvorum.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.access.Caller;
import io.kvorum.bus.Bus;
import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages.CutWaitShort;
import io.kvorum.bus.CoordinatorMessages.Write;
import io.kvorum.bus.NodeBus;
import io.kvorum.config.KvorumConfig;
import io.kvorum.request.Abandonment;
import io.kvorum.request.ETags;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteRequest;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.ManualScheduler;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The times of a waiting insert, and its fate when the node stops. The coordinator never answers. */
class QueueGatewayTest {
    private final ManualClock clock = new ManualClock();
    private final List<WriteRequest> writes = new ArrayList<>();
    private final NodeBus bus = new NodeBus(new Coordinator(), "node1");
    private final Gateway gateway =
            new Gateway(bus, KvorumConfig::defaults, clock, new ManualScheduler(clock), new Admission(1, () -> 0));
    private final QueueGateway queues = new QueueGateway(bus, clock, new FollowerLimit(10));

    private final class Coordinator implements Bus {
        @Override
        public <A> Future<A> ask(String address, BusMessage<A> question, long timeoutMillis) {
            if (question instanceof Write write) {
                writes.add(write.request());
            } else {
                ((CutWaitShort) question).place().cutShort();
            }
            return Promise.<A>promise().future();
        }

        @Override
        public Registration serve(String address, Function<BusMessage<?>, Future<?>> handler) {
            throw new UnsupportedOperationException("The gateway only asks");
        }
    }

    private WriteRequest insert(long queueMillis, long timeoutMillis) {
        RequestOptions options = RequestOptions.NONE
                .with(RequestFields.IF_NONE_MATCH, ETags.ANY)
                .with(RequestFields.QUEUE, queueMillis)
                .with(RequestFields.WAITED, Long.MAX_VALUE);
        queues.insert(
                gateway.queuedInsert(Caller.ANYBODY, "k", Value.text("v"), options, timeoutMillis, Abandonment.NEVER),
                cutShort -> {});
        return writes.get(writes.size() - 1);
    }

    private long millisUntil(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos - clock.nanoTime());
    }

    @ParameterizedTest
    @CsvSource({"20, 2000, 20, 2020", "9223372036854775807, 2000, 2000, 4000", "1000, 30000, 1000, 30000"})
    void the_wait_is_limited_and_adds_to_the_timeout_up_to_the_longest_one(
            long queueMillis, long timeoutMillis, long untilMillis, long deadlineMillis) {
        WriteRequest request = insert(queueMillis, timeoutMillis);

        assertThat(millisUntil(request.place().untilNanos())).isEqualTo(untilMillis);
        assertThat(millisUntil(request.deadlineNanos())).isEqualTo(deadlineMillis);
        assertThat(millisUntil(request.place().sinceNanos())).isEqualTo(-TimeUnit.DAYS.toMillis(365));
    }

    @Test
    void a_stop_cuts_all_waits_short_and_later_inserts_run_at_once() {
        WriteRequest waiting = insert(1_000, 2_000);
        assertThat(waiting.place().isCutShort()).isFalse();

        queues.stop();

        assertThat(waiting.place().isCutShort()).isTrue();
        assertThat(insert(1_000, 2_000).place()).isNull();
    }
}
