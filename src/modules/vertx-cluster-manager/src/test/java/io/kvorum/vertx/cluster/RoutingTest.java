package io.kvorum.vertx.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Completable;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.impl.clustered.DefaultNodeSelector;
import io.vertx.core.spi.cluster.ClusteredNode;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationUpdateEvent;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RoutingTest {
    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() {
        vertx.close().await();
    }

    @Test
    @SuppressWarnings("unchecked") // the argument of getRegistrations
    void a_message_is_not_forgotten_when_the_last_consumer_goes_during_its_lookup() throws TimeoutException {
        DefaultNodeSelector selector = new DefaultNodeSelector();
        Routing routing = new Routing(vertx.getOrCreateContext(), selector);
        List<Completable<List<RegistrationInfo>>> lookups = new ArrayList<>();
        selector.init((ClusteredNode) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ClusteredNode.class}, (proxy, method, arguments) -> {
                    lookups.add(routing.lookup("orders", (Completable<List<RegistrationInfo>>) arguments[1]));
                    return null;
                }));
        Promise<String> selected = Promise.promise();
        selector.selectForSend("orders", selected);

        routing.registrationsUpdated(new RegistrationUpdateEvent("orders", List.of()));
        lookups.get(0).succeed(List.of());

        assertThat(selected.future().await(30, TimeUnit.SECONDS)).isNull();
    }
}
