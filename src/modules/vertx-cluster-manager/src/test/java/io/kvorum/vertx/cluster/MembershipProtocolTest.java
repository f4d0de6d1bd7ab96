package io.kvorum.vertx.cluster;

import static io.kvorum.vertx.cluster.SimMember.MEMBER_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.spi.cluster.NodeInfo;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who is a member after deaths, pauses, splits and outages, in simulated time. */
class MembershipProtocolTest {
    private final SimCluster cluster = new SimCluster(1);
    private final SimWorld world = cluster.world;

    @Test
    void a_dead_member_and_its_subscriptions_go_after_the_member_timeout() {
        List<SimMember> members = cluster.join(3);
        members.get(0).isDead = true;

        world.pass(MEMBER_TIMEOUT * 7 / 10);
        cluster.assertNobodyLeft();
        world.pass(MEMBER_TIMEOUT * 6 / 10);

        cluster.assertConverged();
    }

    @Test
    void members_that_leave_go_at_once_with_their_keys() {
        for (SimMember member : cluster.join(3)) {
            cluster.await(member.member.membership().leave());
            world.pass(50);
            member.isDead = true;
            cluster.assertConverged();
        }

        assertThat(world.keys()).containsExactly(MemberList.KEY);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_member_returns_with_its_subscriptions_although_its_keys_have_expired(boolean isPaused) {
        List<SimMember> members = cluster.join(3);
        SimMember away = members.get(0);
        long millis = 2 * SharedStore.TTL.toMillis();
        away.isCutOff = !isPaused;
        away.pause(isPaused ? millis : 0);

        world.pass(millis - 1);
        assertThat(members.get(1).routes).containsOnlyKeys("m1", "m2");
        assertThat(away.routes).containsOnlyKeys("m0", "m1", "m2");
        assertThat(world.keys()).noneMatch(key -> key.contains("m0"));
        away.isCutOff = false;
        world.pass(MEMBER_TIMEOUT);

        cluster.assertConverged();
        cluster.assertOneOrder();
    }

    @ParameterizedTest
    @ValueSource(longs = {3_000, 14_000, 3_600_000})
    void an_outage_of_the_store_removes_nobody(long millis) {
        List<SimMember> members = cluster.join(3);
        world.unavailable = key -> true;
        world.pass(millis);
        cluster.assertConverged();

        // One member finds the store again much later than the others.
        members.get(0).isCutOff = true;
        world.unavailable = key -> false;
        world.pass(millis < MEMBER_TIMEOUT ? 0 : MEMBER_TIMEOUT + 1_000);
        members.get(0).isCutOff = false;
        world.pass(MEMBER_TIMEOUT);
        cluster.join(1);

        cluster.assertNobodyLeft();
        cluster.assertConverged();
    }

    @Test
    void a_member_whose_replicas_are_down_stays_while_a_dead_one_goes() {
        List<SimMember> members = cluster.join(3);
        world.unavailable = key -> key.equals("members/m0");
        members.get(2).isDead = true;

        world.pass(10 * MEMBER_TIMEOUT);

        cluster.assertConverged();
    }

    @Test
    void a_full_store_removes_nobody() {
        SimMember growing = cluster.join(3).get(0);
        world.isFull = true;

        Future<?> refused = Future.join(IntStream.range(0, 100)
                .mapToObj(i -> growing.subscribe("new" + i))
                .toList());
        world.pass(3_600_000);
        assertThat(refused.cause()).hasMessage("the store is full");
        world.isFull = false;
        world.pass(MEMBER_TIMEOUT);

        cluster.assertNobodyLeft();
        cluster.assertConverged();
    }

    @Test
    void a_member_that_cannot_return_tries_once_per_heartbeat() {
        cluster.join(3).get(0).pause(2 * MEMBER_TIMEOUT);
        world.pass(2 * MEMBER_TIMEOUT - 1);
        world.isFull = true;
        long before = world.writes;

        world.pass(MEMBER_TIMEOUT);

        assertThat(world.writes - before).isLessThan(100);
    }

    @Test
    void segments_that_cannot_be_read_do_not_keep_a_dead_member() {
        List<SimMember> members = cluster.join(3);
        members.get(1).isCutOff = true;
        cluster.await(Future.all(IntStream.range(0, 10_000)
                .mapToObj(i -> members.get(0).subscribe("user" + i))
                .toList()));
        world.unavailable = key -> key.startsWith("subscriptions/");
        members.get(1).isCutOff = false;
        members.get(0).isDead = true;
        members.get(2).isDead = true;

        world.pass(3 * MEMBER_TIMEOUT);

        cluster.assertConverged();
    }

    @Test
    void a_pause_of_all_members_removes_nobody() {
        cluster.join(3).forEach(member -> member.pause(2 * SharedStore.TTL.toMillis() + world.random.nextInt(3_000)));

        world.pass(2 * SharedStore.TTL.toMillis() + MEMBER_TIMEOUT);
        cluster.join(1);

        cluster.assertNobodyLeft();
        cluster.assertConverged();
    }

    @Test
    void a_newcomer_does_not_wait_for_the_next_heartbeat() {
        cluster.join(2).get(0).isDead = true;

        SimMember newcomer = cluster.start();

        assertThat(world.runUntil(newcomer.joined::succeeded, 200)).isTrue();
        assertThat(newcomer.hasFounded).isFalse();
    }

    @Test
    void after_all_have_died_the_newcomers_never_route_to_them() {
        cluster.join(3).forEach(member -> member.isDead = true);

        List<SimMember> newcomers = List.of(cluster.start(), cluster.start());
        world.runUntil(() -> newcomers.stream().anyMatch(one -> one.joined.isComplete()), 2 * MEMBER_TIMEOUT);
        world.pass(200);

        assertThat(newcomers).allMatch(one -> one.joined.succeeded()).anyMatch(one -> one.hasFounded);
        cluster.assertConverged();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "members/m0"})
    void a_join_fails_if_the_store_stays_down(String prefix) {
        cluster.join(1).get(0).isDead = true;
        world.unavailable = key -> key.startsWith(prefix);

        Future<Void> joined = cluster.start().joined;
        world.pass(SimMember.JOIN_TIMEOUT + 2 * MEMBER_TIMEOUT);

        assertThat(joined.cause()).hasMessageContaining(prefix.isEmpty() ? "no answer" : "cannot be read");
    }

    @Test
    void a_start_waits_minutes_for_the_store() {
        world.unavailable = key -> true;
        SimMember early = cluster.start();
        Future<Void> listening = early.member.listenAt(new NodeInfo("host", 1, null));
        world.pass(240_000);
        world.unavailable = key -> false;

        cluster.await(Future.all(early.joined, listening));

        cluster.assertConverged();
    }

    @Test
    void each_member_is_judged_by_its_own_timeout() {
        SimMember hasty = cluster.join(1_000, LockTerms.DEFAULT);
        SimMember patient = cluster.join(300_000, LockTerms.DEFAULT);

        patient.pause(280_000);
        world.pass(400_000);
        cluster.assertNobodyLeft();
        hasty.isDead = true;
        world.pass(13_000);

        cluster.assertConverged();
    }

    @Test
    void a_shutdown_gives_up_on_the_store_once() {
        SimMember closing = cluster.join(2).get(0);
        cluster.await(closing.locks.acquire("job", 0));
        IntStream.range(0, 20).forEach(i -> cluster.await(closing.subscribe("verticle" + i)));
        closing.extraLatency = 60_000;
        long began = world.now();

        cluster.await(closing.member.beginClose());
        IntStream.range(0, 20).forEach(i -> cluster.await(closing.unsubscribeOldest()));
        cluster.await(closing.locks.close());
        cluster.await(closing.member.whileClosing(closing.member.membership().leave()));

        assertThat(world.now() - began).isLessThan(3_000);
    }

    @Test
    void a_member_that_has_missed_too_many_changes_gets_their_net_effect() {
        MemberList before = MemberList.EMPTY.with("a").with("b");
        MemberList after = before.without(List.of("b")).with("c");
        for (String id : IntStream.range(0, MemberList.MAX_CHANGES)
                .mapToObj(i -> "short" + i)
                .toList()) {
            after = after.with(id).without(List.of(id));
        }

        assertThat(after.changes()).hasSize(MemberList.MAX_CHANGES);
        assertThat(after.since(before))
                .containsExactly(
                        new MemberList.Change("c", List.of("a", "b", "c")),
                        new MemberList.Change("b", List.of("a", "c")));
    }
}
