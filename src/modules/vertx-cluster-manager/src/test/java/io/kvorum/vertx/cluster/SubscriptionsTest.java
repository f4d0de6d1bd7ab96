package io.kvorum.vertx.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.spi.cluster.RegistrationInfo;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When a subscription can be found, and what it costs, in simulated time. */
class SubscriptionsTest {
    private final SimCluster cluster = new SimCluster(1);
    private final SimWorld world = cluster.world;
    private final List<SimMember> members = cluster.join(2);
    private final SimMember consumer = members.get(0);
    private final SimMember sender = members.get(1);

    @Test
    void a_lookup_finds_a_completed_subscription_without_the_watch() {
        world.watchesWork = false;
        assertThat(cluster.await(sender.member.subscriptions("orders"))).isEmpty();

        cluster.await(consumer.subscribe("orders"));

        assertThat(cluster.await(sender.member.subscriptions("orders")))
                .extracting(RegistrationInfo::nodeId)
                .containsExactly(consumer.id);
    }

    @Test
    void a_slow_lookup_does_not_report_that_there_is_no_consumer() {
        world.watchesWork = false;
        cluster.await(consumer.subscribe("orders"));
        sender.extraLatency = 1_500;

        assertThat(cluster.await(sender.member.subscriptions("orders"))).hasSize(1);
    }

    @Test
    void a_lookup_does_not_wait_for_the_next_round_to_notice_that_the_store_is_back() {
        sender.isCutOff = true;
        world.runUntil(sender.member.membership()::isStoreFailing, SimMember.MEMBER_TIMEOUT);
        cluster.await(consumer.subscribe("orders"));
        sender.isCutOff = false;

        assertThat(cluster.await(sender.member.subscriptions("orders"))).hasSize(1);
    }

    @Test
    void a_lookup_without_a_known_consumer_ends_although_the_store_does_not_answer() {
        sender.extraLatency = 60_000;

        assertThat(world.runUntil(sender.member.subscriptions("nobody")::succeeded, 20_000))
                .isTrue();
    }

    @Test
    void lookups_are_answered_during_an_outage() {
        world.unavailable = key -> true;

        assertThat(world.runUntil(sender.member.subscriptions(consumer.id)::succeeded, 1_000))
                .isTrue();
        world.pass(2 * SimMember.CALL_TIMEOUT);

        assertThat(sender.member.subscriptions(consumer.id).result()).hasSize(1);
    }

    @Test
    void changes_during_an_outage_are_published_after_it() {
        world.unavailable = key -> true;
        Future<Void> subscribed = consumer.subscribe("orders");
        world.pass(3 * SimMember.CALL_TIMEOUT);
        assertThat(subscribed.failed()).isTrue();
        assertThat(consumer.unsubscribeOldest().succeeded()).isTrue();

        world.unavailable = key -> false;
        world.pass(3 * SimMember.CALL_TIMEOUT);

        cluster.assertConverged();
    }

    @Test
    void a_refused_segment_fails_its_subscription_but_not_its_member() {
        world.unavailable = key -> key.startsWith("subscriptions/");

        Future<Void> subscribed = consumer.subscribe("orders");
        world.pass(10 * SimMember.MEMBER_TIMEOUT);

        assertThat(subscribed.cause()).hasMessage("no answer");
        cluster.assertNobodyLeft();
    }

    @Test
    void an_address_that_cannot_be_stored_spoils_no_other() {
        assertThat(consumer.subscribe("x".repeat(Segment.MAX_ADDRESS_LENGTH + 1))
                        .cause())
                .hasMessageContaining("2048");
        assertThat(consumer.subscribe("half \ud83d").cause()).hasMessageContaining("Unicode");

        cluster.await(consumer.subscribe("Grüße 🙂"));

        assertThat(cluster.await(sender.member.subscriptions("Grüße 🙂"))).hasSize(1);
    }

    @Test
    void concurrent_messages_to_an_address_without_consumers_share_their_reads() {
        long before = world.reads;

        cluster.await(Future.all(IntStream.range(0, 100)
                .mapToObj(i -> sender.member.subscriptions("nobody"))
                .toList()));

        assertThat(world.reads - before).isLessThan(10);
    }

    @Test
    void a_subscription_costs_the_same_beside_ten_thousand_others() {
        long[] few = costOfOneSegment();
        cluster.await(Future.all(IntStream.range(0, 157 * Segment.MAX_SUBSCRIPTIONS)
                .mapToObj(i -> consumer.subscribe("user." + i))
                .toList()));
        world.pass(500);
        long[] many = costOfOneSegment();
        world.pass(500);

        assertThat(many[0]).as("calls").isLessThan(few[0] * 11 / 10);
        assertThat(many[1]).as("bytes").isLessThan(few[1] * 2);
        cluster.assertConverged();
    }

    private long[] costOfOneSegment() {
        long calls = world.reads + world.writes;
        long bytes = world.writtenBytes;
        for (int i = 0; i < Segment.MAX_SUBSCRIPTIONS; i++) {
            cluster.await(consumer.subscribe("measured." + i));
        }
        return new long[] {world.reads + world.writes - calls, world.writtenBytes - bytes};
    }

    @Test
    void subscriptions_that_come_and_go_reuse_their_segments() {
        for (int i = 0; i < 10 * Segment.MAX_SUBSCRIPTIONS; i++) {
            cluster.await(consumer.subscribe("user." + i));
            if (i >= Segment.MAX_SUBSCRIPTIONS) {
                cluster.await(consumer.unsubscribeOldest());
            }
        }

        assertThat(world.keys())
                .filteredOn(key -> key.startsWith("subscriptions/m0"))
                .hasSize(2);
    }
}
