package io.kvorum.vertx.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.RegistrationInfo;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who gets the messages while a member crashes, restarts or closes, in simulated time. */
class RecipientsTest {
    private final SimCluster cluster = new SimCluster(1);
    private final SimWorld world = cluster.world;
    private final SimMember sender = cluster.join(1).get(0);
    private final SimMember first = consumer(1);
    private final SimMember second = consumer(2);

    private SimMember consumer(int port) {
        SimMember started = cluster.join(1).get(0);
        cluster.await(started.member.listenAt(new NodeInfo("host", port, null)));
        cluster.await(started.subscribe("orders"));
        world.pass(100);
        return started;
    }

    private static List<String> recipients(SimMember from, String address) {
        return from.routes.get(address).stream().map(RegistrationInfo::nodeId).toList();
    }

    private void connect(int times) {
        for (int i = 0; i < times; i++) {
            cluster.await(sender.member.nodeInfo(first.id));
            world.pass(10);
        }
    }

    @Test
    void a_member_that_restarts_at_its_address_is_one_recipient() {
        first.isDead = true;
        consumer(1).isDead = true;

        SimMember restarted = consumer(1);

        for (SimMember from : List.of(sender, restarted, cluster.join(1).get(0))) {
            assertThat(recipients(from, "orders")).containsExactlyInAnyOrder(restarted.id, second.id);
        }
        cluster.assertNobodyLeft();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_member_is_avoided_while_it_refuses_connections(boolean isStoreDown) {
        world.unavailable = key -> isStoreDown;
        world.listens = eventBus -> eventBus.port() != 1;

        connect(2);
        assertThat(recipients(sender, "orders")).containsExactly(second.id);
        assertThat(recipients(sender, first.id)).containsExactly(first.id);
        world.listens = eventBus -> true;
        world.pass(500);

        cluster.assertConverged();
    }

    @Test
    void an_application_may_ask_for_a_members_address_as_often_as_it_likes() {
        connect(50);

        cluster.assertConverged();
    }

    @Test
    void a_closing_member_keeps_its_consumers_until_the_slowest_sender_avoids_it() {
        sender.extraLatency = 200;

        assertThat(world.runUntil(first.member.beginClose()::succeeded, 1_200)).isTrue();

        assertThat(recipients(sender, "orders")).containsExactly(second.id);
    }
}
