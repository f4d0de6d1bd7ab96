package io.kvorum.vertx.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.cluster.RegistrationInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The members of a simulation, and the rules that must hold between them. */
final class SimCluster {
    final SimWorld world;
    final List<SimMember> all = new ArrayList<>();

    SimCluster(long seed) {
        this.world = new SimWorld(seed);
    }

    SimMember start() {
        return start(SimMember.MEMBER_TIMEOUT, LockTerms.DEFAULT);
    }

    SimMember start(long memberTimeout, LockTerms terms) {
        SimMember started = new SimMember(world, "m" + all.size(), memberTimeout, terms);
        all.add(started);
        return started;
    }

    /** Starts members at once, each with a subscription to its own id. */
    List<SimMember> join(int count) {
        List<SimMember> started = Stream.generate(this::start).limit(count).toList();
        started.forEach(one -> await(one.joined.compose(joined -> one.subscribe(one.id))));
        world.pass(500);
        return started;
    }

    SimMember join(long memberTimeout, LockTerms terms) {
        SimMember started = start(memberTimeout, terms);
        await(started.joined);
        return started;
    }

    /** Takes a lock for 20 seconds as other clients and members of 0.6.0 do. Returns null if it is held. */
    SharedStore.Written lockAsClient(String name) {
        String value = JsonObject.of("holder", "a client", "id", "foreign", "renewed", false)
                .encode();
        return world.compareAndSet(SharedStore.LOCK_PREFIX + name, null, value, Duration.ofSeconds(30));
    }

    void assertNoLockKeys() {
        assertThat(world.keys()).as("keys of locks").noneMatch(key -> key.startsWith("lock"));
    }

    <T> T await(Future<T> future) {
        assertThat(world.runUntil(future::isComplete, 120_000))
                .as("the call ends")
                .isTrue();
        assertThat(future.cause()).isNull();
        return future.result();
    }

    List<SimMember> living() {
        return all.stream().filter(one -> !one.isDead).toList();
    }

    /** Every living member knows exactly the living members and their subscriptions. */
    void assertConverged() {
        List<String> ids = living().stream().map(one -> one.id).sorted().toList();
        Map<String, Set<RegistrationInfo>> routes = new HashMap<>();
        living().forEach(one -> one.own.forEach((registration, address) ->
                routes.computeIfAbsent(address, first -> new HashSet<>()).add(registration)));
        for (SimMember one : living()) {
            assertThat(one.members()).as("members at %s", one.id).isEqualTo(ids);
            assertThat(one.routes).as("routes at %s", one.id).isEqualTo(routes);
        }
    }

    /** From its own first join on, each living member has seen the same events with the same members, as HA needs. */
    void assertOneOrder() {
        List<List<MemberList.Change>> histories = living().stream()
                .map(one -> one.events.stream()
                        .dropWhile(event -> !event.id().equals(one.id))
                        .skip(1)
                        .toList())
                .toList();
        for (List<MemberList.Change> one : histories) {
            for (List<MemberList.Change> other : histories) {
                if (other.size() >= one.size()) {
                    assertThat(other.subList(other.size() - one.size(), other.size()))
                            .isEqualTo(one);
                }
            }
        }
    }

    void assertNobodyLeft() {
        all.forEach(one -> assertThat(one.events).allMatch(MemberList.Change::isJoin));
    }
}
