package io.kvorum.replication.explain;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.LargeReads;
import io.kvorum.replication.Layout;
import io.kvorum.replication.RepairMode;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.explain.Explanation.Agreement;
import io.kvorum.replication.explain.Explanation.Outcome;
import io.kvorum.replication.explain.Explanation.Replica;
import io.kvorum.replication.explain.Findings.Reason;
import io.kvorum.replication.explain.RingWalk.Role;
import io.kvorum.replication.explain.RingWalk.Stop;
import io.kvorum.ring.KeyHash;
import io.kvorum.ring.Placement;
import io.kvorum.ring.RingMembers;
import io.kvorum.ring.Token;
import io.kvorum.runtime.SystemClock;
import io.kvorum.version.Attributes;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Dot;
import io.kvorum.version.Expiry;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ExplainerTest {
    private static final Versioned OLD = written(Versioned.empty(), 1, Value.text("red"));
    private static final Versioned NEW = written(OLD, 2, Value.text("green"));

    private final Map<String, Future<Record>> held = new HashMap<>();
    private final Map<String, Future<Map<String, HybridTimestamp>>> hints = new HashMap<>();
    private final Set<String> calls = new HashSet<>();
    private Layout layout = layout(3, Map.of(), "a", "b", "c");
    private ConflictPolicy policy = ConflictPolicy.LWW;

    private static Layout layout(int n, Map<String, String> zones, String... nodes) {
        return new Layout(
                new Placement(n, 150).ring(1, new RingMembers(List.of(nodes), zones)), QuorumSpec.majoritiesOf(n));
    }

    private static Versioned written(Versioned before, int count, Value value) {
        return before.write(new Dot("a@1", count), HybridTimestamp.ofMillis(count), null, value, ConflictPolicy.LWW);
    }

    private void hold(Versioned state, String... nodes) {
        List.of(nodes).forEach(node -> held.put(node, Future.succeededFuture(Record.of("k", state))));
    }

    private static <T> Future<T> failure(FailureCode code) {
        return Future.failedFuture(new KvorumException(code, "no"));
    }

    private Explanation explain() {
        Replicas replicas = (Replicas) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Replicas.class}, (proxy, method, arguments) -> {
                    calls.add(method.getName());
                    return method.getName().equals("lookup")
                            ? Future.succeededFuture(Replicas.Lookup.UNKNOWN)
                            : held.getOrDefault((String) arguments[0], Future.succeededFuture());
                });
        return new Explainer(
                        new ReplicationSettings("a", policy, RepairMode.BLOCKING, 1000, 0, () -> 0, null),
                        new ReplicationPorts(replicas, new SystemClock(), null, null),
                        (node, key) -> hints.getOrDefault(node, Future.succeededFuture(Map.of())),
                        new LargeReads(() -> 0))
                .explain("k", layout)
                .result();
    }

    @Test
    void replicas_with_the_same_write_agree_whatever_they_promised() {
        hold(NEW, "a", "b");
        hold(NEW.promising(HybridTimestamp.ofMillis(9)), "c");
        assertThat(explain().summary()).isEqualTo("All 3 replicas agree: a read would return \"green\".");
    }

    @Test
    void a_stale_replica_is_named_and_not_repaired() {
        hold(NEW, "a", "b");
        hold(OLD, "c");
        assertThat(explain().summary())
                .isEqualTo(
                        "The replicas differ: a read would return \"green\". c is stale, and the next read or anti-entropy run will repair"
                                + " it.");
        assertThat(calls).containsExactlyInAnyOrder("lookup", "fetch");
    }

    @Test
    void only_a_hint_of_the_last_write_mends() {
        hold(NEW, "a", "b");
        hints.put("a", Future.succeededFuture(Map.of("c", OLD.maxTimestamp())));
        assertThat(explain().summary()).doesNotContain("hint");
        hints.put("b", Future.succeededFuture(Map.of("c", NEW.maxTimestamp())));
        assertThat(explain().summary()).endsWith("c is stale, and a hint stored on b will repair it.");
        assertThat(explain().hints()).hasSize(2);
    }

    @Test
    void stale_replicas_that_make_a_quorum_may_answer_a_read() {
        hold(NEW, "a");
        assertThat(explain().summary())
                .contains("\"green\" unless it reaches only stale replicas. ")
                .containsPattern("[bc] and [bc] are stale, and .* will repair them");
    }

    @Test
    void silent_nodes_are_told_with_their_reason() {
        hold(NEW, "a", "b");
        held.put("c", failure(FailureCode.NOT_READY));
        hints.put("b", failure(FailureCode.UNAVAILABLE));
        assertThat(explain().summary())
                .isEqualTo("2 of 3 replicas answered, and they agree: a read would return \"green\". c is not ready.");
        assertThat(explain().hintsUnknown().get("b").reason()).isEqualTo(Reason.NO_ANSWER);
        held.put("b", failure(FailureCode.UNAVAILABLE));
        assertThat(explain().read().outcome()).isEqualTo(Outcome.UNAVAILABLE);
        assertThat(explain().agreement()).isEqualTo(Agreement.UNKNOWN);
    }

    @Test
    void a_key_without_a_value_is_absent_deleted_or_expired() {
        assertThat(explain().read().outcome()).isEqualTo(Outcome.ABSENT);
        hold(written(NEW, 3, null), "a", "b");
        assertThat(explain().summary()).isEqualTo("All 3 replicas agree: a read would find that the key was deleted.");
        Attributes ended = Expiry.at(5).beside(Attributes.NONE, 0);
        hold(
                NEW.write(new Dot("a@1", 3), HybridTimestamp.ofMillis(3), null, Value.text("gone"), ended, policy),
                "a",
                "b");
        hold(NEW, "c");
        assertThat(explain().summary())
                .startsWith("The replicas differ: a read would find that the value has expired. c is stale");
    }

    @Test
    void concurrent_writes_are_siblings_that_no_replica_holds_all_of() {
        policy = ConflictPolicy.SIBLINGS;
        hold(NEW, "a", "b");
        hold(
                Versioned.empty()
                        .write(new Dot("c@1", 1), HybridTimestamp.ofMillis(1), null, Value.text("blue"), policy),
                "c");
        assertThat(explain().summary()).contains("a read would return 2 siblings unless");
        assertThat(explain().in(Explanation.State.STALE)).hasSize(3);
    }

    @Test
    void a_large_text_is_cut_between_characters_and_not_quoted() {
        hold(written(NEW, 3, Value.text("€".repeat(100_000))), "a", "b", "c");
        assertThat(explain().merged().state().last().value().asText()).isEqualTo("€".repeat(85));
        assertThat(explain().summary()).endsWith("a value of 300000 bytes.");
        hold(written(NEW, 3, Value.text("a\nb")), "a", "b", "c");
        assertThat(explain().summary()).endsWith("a value of 3 bytes.");
    }

    @Test
    void a_short_document_is_quoted_as_it_is_and_text_cannot_end_its_quotes() {
        hold(written(NEW, 3, Value.json("{\"a\":1}")), "a", "b", "c");
        assertThat(explain().summary()).endsWith("return {\"a\":1}.");
        hold(written(NEW, 3, Value.text("a\"; b")), "a", "b", "c");
        assertThat(explain().summary()).endsWith("return \"a\\\"; b\".");
    }

    @Test
    void during_a_move_the_next_replicas_count_too() {
        Layout alone = layout(1, Map.of(), "a");
        layout = new Layout(alone.ring(), alone.spec(), 1, layout);
        hold(NEW, "a", "b");
        assertThat(explain().replicas()).map(Replica::id).startsWith("a").hasSize(3);
        assertThat(explain().next().replicas()).hasSize(3);
        assertThat(explain().summary())
                .endsWith("c is stale and will be updated by the layout change now in progress.");
        held.put("b", failure(FailureCode.UNAVAILABLE));
        held.put("c", failure(FailureCode.UNAVAILABLE));
        assertThat(explain().read().outcome()).isEqualTo(Outcome.UNAVAILABLE);
    }

    @Test
    void the_walk_begins_at_the_hash_and_passes_over_nodes_of_a_zone_that_has_a_replica() {
        Layout zoned = layout(2, Map.of("a", "x", "b", "x", "c", "y"), "a", "b", "c");
        Set<Role> roles = new HashSet<>();
        for (int i = 0; i < 200; i++) {
            long hash = KeyHash.hash("k" + i);
            RingWalk walk = RingWalk.of("k" + i, zoned);
            List<Token> tokens = zoned.ring().tokens();
            assertThat(walk.stops().get(0).token())
                    .isEqualTo(tokens.stream()
                            .filter(token -> token.position() >= hash)
                            .findFirst()
                            .orElse(tokens.get(0)));
            assertThat(walk.stops().stream()
                            .filter(stop -> stop.role() == Role.REPLICA)
                            .map(stop -> stop.token().node()))
                    .containsExactlyElementsOf(walk.replicas());
            assertThat(walk.stops())
                    .noneMatch(
                            stop -> stop.role() == Role.SAME_ZONE && stop.zone().equals("y"));
            walk.stops().stream().map(Stop::role).forEach(roles::add);
        }
        assertThat(roles).containsExactlyInAnyOrder(Role.values());
    }
}
