package io.kvorum.vertx.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.impl.clustered.DefaultNodeSelector;
import io.vertx.core.spi.cluster.ClusteredNode;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationUpdateEvent;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RoutingTest {
    private final Vertx vertx = Vertx.vertx();
    private final DefaultNodeSelector selector = new DefaultNodeSelector();
    private final Routing routing = new Routing("own", vertx.getOrCreateContext(), selector);
    private final BlockingQueue<Completable<List<RegistrationInfo>>> reads = new LinkedBlockingQueue<>();

    @AfterEach
    void close() {
        vertx.close().await();
    }

    @BeforeEach
    @SuppressWarnings("unchecked") // the argument of getRegistrations
    void connect() {
        selector.init((ClusteredNode) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ClusteredNode.class}, (proxy, method, arguments) -> {
                    routing.lookup("orders", reads::add, (Completable<List<RegistrationInfo>>) arguments[1]);
                    return null;
                }));
    }

    private Future<String> send() {
        return Future.future(selected -> selector.selectForSend("orders", selected));
    }

    @Test
    void a_message_is_not_forgotten_when_the_last_consumer_goes_during_its_lookup() throws InterruptedException {
        Future<String> selected = send();

        routing.registrationsUpdated(new RegistrationUpdateEvent("orders", List.of()));
        reads.take().succeed(List.of());
        reads.take().succeed(List.of());

        assertThat(selected.await()).isEqualTo("own");
        assertThat(selector.wantsUpdatesFor("orders")).isFalse();
    }

    @Test
    void no_message_gets_the_empty_answer_of_a_read_that_began_before_it() throws InterruptedException {
        Future<String> early = send();
        reads.take().succeed(List.of());
        Completable<List<RegistrationInfo>> second = reads.take();
        Future<String> late = send();

        second.succeed(List.of());
        reads.take().succeed(List.of(new RegistrationInfo("other", 0, false)));

        assertThat(early.await()).isEqualTo("own");
        assertThat(late.await()).isEqualTo("other");
    }

    @Test
    void a_later_lookup_does_not_overtake_one_that_is_repeated() throws InterruptedException {
        Future<String> early = send();
        reads.take().succeed(List.of());
        reads.take();
        Future<String> earlyAtLate = send().map(late -> early.result());

        reads.take().succeed(List.of(new RegistrationInfo("other", 0, false)));

        assertThat(earlyAtLate.await()).isEqualTo("other");
    }
}
