package io.kvorum.bus;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.testing.Threads;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** An application's threads and several event loops ask over one bus. */
@ExtendWith(VertxExtension.class)
@Tag("medium")
class VertxBusThreadsTest {
    private static final int ASKERS = 4;
    private static final int EACH = 5_000;

    private record Numbered(int asker, int number) implements BusMessage.AboutNode<Numbered> {}

    private Vertx vertx;
    private VertxBus bus;
    private final List<Future<?>> asked = new CopyOnWriteArrayList<>();

    @BeforeEach
    void start(Vertx provided) {
        vertx = provided;
        bus = new VertxBus(vertx);
    }

    private void awaitAll() {
        await(Future.join(asked).otherwiseEmpty());
    }

    @Test
    void every_question_gets_its_own_answer() throws Exception {
        bus.serve("echo", Future::succeededFuture);
        Threads.runConcurrently(ASKERS, asker -> {
            List<Future<?>> own = new ArrayList<>();
            for (int i = 0; i < EACH; i++) {
                Numbered question = new Numbered(asker, i);
                own.add(bus.ask("echo", question, 60_000)
                        .map(answer -> assertThat(answer).isEqualTo(question)));
            }
            asked.addAll(own);
        });
        awaitAll();
        assertThat(asked).hasSize(ASKERS * EACH).allMatch(Future::succeeded);
    }

    @Test
    void every_question_that_nobody_answers_ends_whoever_asked_beside_it() throws Exception {
        bus.serve("silent", question -> Promise.promise().future());
        Threads.runConcurrently(ASKERS, asker -> {
            List<Future<?>> own = new ArrayList<>();
            for (int i = 0; i < EACH; i++) {
                own.add(bus.ask("silent", new Numbered(asker, i), 1));
            }
            asked.addAll(own);
        });
        awaitAll();
        assertThat(asked).hasSize(ASKERS * EACH).allSatisfy(question -> assertThat(
                        ((KvorumException) question.cause()).code())
                .isEqualTo(FailureCode.OUTCOME_UNKNOWN));
    }
}
