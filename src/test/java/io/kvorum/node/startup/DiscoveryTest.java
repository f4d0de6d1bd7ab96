package io.kvorum.node.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Applicant;
import io.kvorum.cluster.BootstrapDecision;
import io.kvorum.cluster.Claim;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.node.migration.OldMembers;
import io.kvorum.node.state.ConflictSetting;
import io.kvorum.peer.PeerSettings;
import io.kvorum.peer.SeedProbe;
import io.kvorum.peer.Wire;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.request.ProblemJson;
import io.kvorum.ring.Placement;
import io.kvorum.testing.Configs;
import io.kvorum.testing.LoggedLines;
import io.kvorum.testing.ProxyReply;
import io.kvorum.testing.SeededEntropy;
import io.kvorum.testing.VirtualTime;
import io.kvorum.version.Level;
import io.netty.channel.ConnectTimeoutException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Node2 starts at b:1; what it hears from elsewhere is up to the test. */
class DiscoveryTest {
    private static final Member NODE1 = new Member("node1", "a:1");
    private static final Member SELF = new Member("node2", "b:1");
    private static final Topology ONE = Topology.initial(List.of(NODE1));
    private static final String INCARNATION = "1-1-00000000000000aa";

    private final VirtualTime time = new VirtualTime();
    private final List<Wire.Call> calls = new ArrayList<>();
    private final Map<String, Function<Wire.Call, Future<Wire.Reply>>> world = new HashMap<>();
    private Claim claim;

    private record Reply(int status, Map<String, String> headers, Buffer body) implements Wire.Reply {
        @Override
        public String header(String name) {
            return headers.get(name);
        }
    }

    private static Future<Wire.Reply> member(String node, String incarnation, Topology topology) {
        return Future.succeededFuture(new Reply(
                200,
                Map.of(InternalHeaders.NODE, node, InternalHeaders.INCARNATION, incarnation),
                Buffer.buffer(topology.toJson())));
    }

    private Future<Wire.Reply> answer(Wire.Call call) {
        calls.add(call);
        return world.getOrDefault(call.address(), nobody -> Future.failedFuture(new ConnectException("refused")))
                .apply(call);
    }

    private Discovery discovery(BootstrapDecision arrival) {
        PeerSettings settings = new PeerSettings(
                SELF.id(), SELF.address(), "kvorum", new Placement(3, 150), 1_000, 10, 10_000, () -> 1 << 20);
        return new Discovery(
                arrival,
                new Newcomer(Configs.of("node.id=node2"), arrival.founders(), time.clock()),
                new ConflictSetting(KvorumConfig.defaults()),
                Topology.NONE,
                true,
                arrival.foundsAlone() ? () -> claim : null,
                new OldMembers(Level.OLDEST.number(), false, time.clock()),
                new SeedProbe(
                        this::answer,
                        settings,
                        "build=2,speaks=2,requires=1,uses=1",
                        new Applicant(true, 3, false, null, null),
                        arrival.peers().size() + 1),
                time.scheduler(),
                time.clock(),
                new SeededEntropy(1));
    }

    @Test
    void a_join_that_was_not_answered_in_time_is_asked_for_again_until_the_list_names_the_node() {
        Future<BootstrapDecision.Start> start = discovery(
                        new BootstrapDecision(SELF, INCARNATION, 2, null, List.of(), NODE1.address()))
                .run();
        time.advance(60_000);
        assertThat(start.isComplete()).isFalse();

        Topology grown = ONE.join(SELF);
        List<Topology> inForce = new ArrayList<>(List.of(ONE));
        world.put(NODE1.address(), call -> {
            if (call.method().equals("GET")) {
                return member(NODE1.id(), INCARNATION, inForce.get(inForce.size() - 1));
            }
            inForce.add(grown);
            return Future.failedFuture(new TimeoutException("no answer"));
        });
        assertThat(time.runUntil(start::isComplete, 10_000)).isTrue();
        assertThat(start.result()).isEqualTo(new BootstrapDecision.Start(grown, Topology.initial(List.of(SELF))));
    }

    @Test
    void a_new_node_without_seeds_follows_no_caller_that_has_only_a_certificate() {
        Future<BootstrapDecision.Start> start = discovery(
                        new BootstrapDecision(SELF, INCARNATION, 2, null, List.of(), null))
                .run();

        claim = new Claim(NODE1.address(), false);
        time.advance(1_000);

        assertThat(start.cause()).hasMessageContainingAll("a:1", "only a certificate", "--join");
        assertThat(calls).isEmpty();
    }

    @Test
    void a_twin_ends_the_start_within_fifteen_seconds_and_hears_where_the_other_one_is() {
        Topology both = Topology.initial(List.of(NODE1, new Member(SELF.id(), "x:1")));
        world.put(NODE1.address(), call -> member(NODE1.id(), INCARNATION, both));
        world.put("x:1", call -> member(SELF.id(), "1-7-00000000000000cc", both));

        Future<BootstrapDecision.Start> start = discovery(
                        new BootstrapDecision(SELF, INCARNATION, 2, null, List.of(NODE1), null))
                .run();

        time.advance(1_000);
        assertThat(start.isComplete()).isFalse();
        assertThat(time.runUntil(start::isComplete, 14_000)).isTrue();
        assertThat(start.cause())
                .isInstanceOf(KvorumException.class)
                .hasMessageContaining("Another process is running as node2 at x:1")
                .hasMessageContaining("--id");
        assertThat(calls).allSatisfy(call -> {
            assertThat(call.method()).isEqualTo("GET");
            assertThat(call.headers())
                    .containsOnlyKeys(InternalHeaders.CLUSTER, InternalHeaders.NODE, InternalHeaders.LEVEL);
        });
    }

    @Test
    void whoever_waits_for_a_start_hears_that_it_was_stopped() {
        Discovery discovery = discovery(new BootstrapDecision(SELF, INCARNATION, 2, null, List.of(), NODE1.address()));
        Future<BootstrapDecision.Start> start = discovery.run();
        discovery.stop();
        assertThat(start.failed()).isTrue();
        time.advance(10_000);
        assertThat(time.pendingTimers()).isZero();
    }

    @Test
    void a_founder_that_waits_logs_again_when_its_reason_changes() {
        try (LoggedLines log = LoggedLines.of(Discovery.class.getName())) {
            discovery(new BootstrapDecision(SELF, INCARNATION, 2, null, List.of(NODE1), null))
                    .run();
            time.advance(60_000);
            assertThat(log.all()).hasSize(1);

            world.put(NODE1.address(), call -> Future.failedFuture(new ConnectException("its certificate expired")));
            time.advance(60_000);

            assertThat(log.all()).hasSize(2).last().asString().contains("its certificate expired");
        }
    }

    /** Node3 is new too, so the two are a majority without node1. */
    private Future<BootstrapDecision.Start> foundWhileNode1Gives(Future<Wire.Reply> reply) {
        Member node3 = new Member("node3", "c:1");
        world.put(NODE1.address(), call -> reply);
        world.put(
                node3.address(),
                call -> Future.succeededFuture(
                        new Reply(204, Map.of(InternalHeaders.NODE, "node3", InternalHeaders.EPOCH, "0"), null)));
        return discovery(new BootstrapDecision(SELF, INCARNATION, 2, null, List.of(NODE1, node3), null))
                .run();
    }

    @ParameterizedTest
    @EnumSource(names = {"UNAUTHENTICATED", "TLS_REQUIRED", "FOREIGN_CLUSTER"})
    void a_majority_founds_nothing_while_a_peer_refuses_it(FailureCode code) {
        Future<BootstrapDecision.Start> start = foundWhileNode1Gives(Future.succeededFuture(new Reply(
                code.status(),
                Map.of(InternalHeaders.NODE, "node1"),
                Buffer.buffer(ProblemJson.encode(new KvorumException(code, "no"), null, false)))));
        assertThat(time.runUntil(start::isComplete, 60_000)).isFalse();

        world.remove(NODE1.address());
        assertThat(time.runUntil(start::succeeded, 1_000)).isTrue();
    }

    @ParameterizedTest
    @MethodSource("io.kvorum.testing.ProxyReply#all")
    void a_majority_founds_its_cluster_while_a_proxy_answers_for_a_peer(ProxyReply reply) {
        Future<BootstrapDecision.Start> start = foundWhileNode1Gives(Future.succeededFuture(reply));
        assertThat(time.runUntil(start::succeeded, 6_000)).isTrue();
    }

    @ParameterizedTest
    @MethodSource("io.kvorum.testing.ProxyReply#all")
    void a_proxy_that_answers_a_join_does_not_end_the_start(ProxyReply reply) {
        world.put(
                NODE1.address(),
                call -> call.method().equals("GET")
                        ? member(NODE1.id(), INCARNATION, ONE)
                        : Future.succeededFuture(reply));
        Future<BootstrapDecision.Start> start = discovery(
                        new BootstrapDecision(SELF, INCARNATION, 2, null, List.of(), NODE1.address()))
                .run();
        assertThat(time.runUntil(start::isComplete, 10_000)).isFalse();

        world.put(NODE1.address(), call -> member(NODE1.id(), INCARNATION, ONE.join(SELF)));
        assertThat(time.runUntil(start::succeeded, 10_000)).isTrue();
    }

    @Test
    void a_majority_waits_half_a_minute_for_a_peer_whose_connections_time_out() {
        Future<BootstrapDecision.Start> start =
                foundWhileNode1Gives(Future.failedFuture(new ConnectTimeoutException("late")));
        time.advance(29_000);
        assertThat(start.isComplete()).isFalse();
        assertThat(time.runUntil(start::succeeded, 2_000)).isTrue();
    }

    @Test
    void a_newcomer_warns_that_it_guesses_the_conflict_policy_of_members_that_state_none() {
        world.put(NODE1.address(), call -> member(NODE1.id(), INCARNATION, ONE.join(SELF)));
        try (LoggedLines log = LoggedLines.of(Discovery.class.getName())) {
            Future<BootstrapDecision.Start> start = discovery(
                            new BootstrapDecision(SELF, INCARNATION, 2, null, List.of(), NODE1.address()))
                    .run();

            assertThat(time.runUntil(start::succeeded, 10_000)).isTrue();
            assertThat(log.all()).anySatisfy(line -> assertThat(line)
                    .startsWith("WARN Using conflicts=lww")
                    .contains("have not stated theirs", "set conflicts"));
        }
    }

    private Discovery runningFounder() {
        Discovery discovery = discovery(new BootstrapDecision(SELF, INCARNATION, 2, null, List.of(NODE1), null));
        world.put(SELF.address(), call -> Future.failedFuture(new TimeoutException("cold")));
        discovery.run();
        return discovery;
    }

    @Test
    void a_peer_that_is_not_running_does_not_delay_readiness() {
        Discovery discovery = runningFounder();

        assertThat(discovery.isPromising()).isFalse();
        assertThat(discovery.hasReachedAll()).isFalse();
        assertThat(discovery.isAmongFounders(ONE.join(SELF))).isFalse();
    }

    @Test
    void a_slow_peer_delays_readiness_only_for_the_first_probes() {
        world.put(NODE1.address(), call -> Future.failedFuture(new TimeoutException("cold")));
        Discovery discovery = runningFounder();

        assertThat(discovery.isPromising()).isTrue();
        assertThat(discovery.isAmongFounders(ONE.join(SELF))).isTrue();
        time.advance(1_000);
        assertThat(discovery.isPromising()).isFalse();
    }
}
