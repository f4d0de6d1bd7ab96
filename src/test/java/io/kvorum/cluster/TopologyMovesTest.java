package io.kvorum.cluster;

import static io.kvorum.testing.Topologies.founded;
import static io.kvorum.testing.Topologies.ids;
import static io.kvorum.testing.Topologies.moving;
import static io.kvorum.testing.Topologies.node;
import static io.kvorum.testing.Topologies.switched;
import static io.kvorum.testing.Topologies.withApplicants;
import static io.kvorum.testing.Topologies.withMoveCancelled;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.ring.RingMembers;
import io.kvorum.testing.Seeds;
import io.kvorum.version.MalformedRecordException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TopologyMovesTest {

    private final Topology waiting = withApplicants(founded("abc"), "d");
    private final Topology moving = moving(waiting, "abd");

    @Test
    void nodes_come_and_go_with_the_switch_and_not_before() {
        assertThat(moving.memberIds()).isEqualTo(ids("abc"));
        assertThat(moving.isReplica("d")).isTrue();
        assertThat(withMoveCancelled(moving).isReplica("d")).isFalse();
        assertThat(withMoveCancelled(moving).isJoining("d")).isTrue();

        Topology switched = switched(moving);

        assertThat(switched.memberIds()).isEqualTo(ids("abd"));
        assertThat(switched.joining()).isEmpty();
        assertThat(switched.departed()).containsExactly("c");
        assertThat(switched.mayStillHandOver("c")).isFalse();
    }

    @Test
    void a_node_that_has_missed_the_whole_move_adopts_the_same_members() {
        assertThat(waiting.adopt(switched(moving).layout()).digest())
                .isEqualTo(switched(moving).digest());
    }

    @Test
    void a_newcomer_that_was_let_go_during_the_election_of_the_switch_counts_as_one_that_left() {
        Topology merged = moving.leave("d").merge(switched(moving));

        assertThat(merged.nodeIds()).isEqualTo(ids("ab"));
        assertThat(merged.mayStillHandOver("d")).isTrue();
    }

    @Test
    void a_leaver_that_slept_through_its_switch_and_the_next_does_not_return_by_a_new_address() {
        Topology later = switched(moving(withApplicants(switched(moving), "e"), "abde"));
        Topology atLeaver = moving.move(new Member("c", "elsewhere:8080"));

        assertThat(atLeaver.merge(switched(moving)).memberIds()).isEqualTo(ids("abd"));
        assertThat(atLeaver.merge(later).memberIds()).isEqualTo(ids("abde"));
    }

    @Test
    void a_member_keeps_its_zone_when_it_names_another() {
        RingMembers zoned = new RingMembers(ids("ab"), Map.of("a", "east", "b", "west"));
        Topology topology = switched(moving(founded("ab"), zoned, null))
                .describe("a", Map.of(MemberEntry.ZONE, "typo"))
                .join(node("c"), "north")
                .leave("c")
                .join(node("c"), "south");

        assertThat(topology.ringMembers().zones()).isEqualTo(Map.of("a", "east", "b", "west", "c", "north"));
    }

    @Test
    void a_list_that_has_seen_no_move_is_written_as_released_builds_read_it() {
        assertThat(new String(founded("ab").join(node("c"), "east").toJson(), StandardCharsets.UTF_8))
                .doesNotContain("joining", "layout", "settledAt", "east");
    }

    @Test
    @Tag("medium")
    void lists_that_saw_different_parts_of_moves_can_be_read_again_and_gossip_comes_to_rest() {
        Seeds.forEach(500, (random, i) -> {
            List<Topology> held = cluster(random);
            assertThat(held.get(0).merge(held.get(1))).isEqualTo(held.get(1).merge(held.get(0)));
            long latest = held.stream()
                    .mapToLong(list -> list.layout().version())
                    .max()
                    .orElseThrow();
            Collections.shuffle(held, random);
            for (int step = 0; step < 4 * held.size(); step++) {
                int next = (step + 1) % held.size();
                held.set(next, readAgain(held.get(next).merge(held.get(step % held.size()))));
            }

            assertThat(held).containsOnly(held.get(0));
            assertThat(held.get(0).layout().version()).isEqualTo(latest);
        });
    }

    /** Any node changes its list at any time, but only one that knows the last elected layout elects the next. */
    private static List<Topology> cluster(Random random) {
        List<Topology> held = new ArrayList<>(Collections.nCopies(4, founded("abc")));
        ElectedLayout elected = ElectedLayout.NONE;
        for (int steps = random.nextInt(60); steps > 0; steps--) {
            int at = random.nextInt(held.size());
            try {
                held.set(at, readAgain(step(random, held.get(at), held.get(random.nextInt(held.size())), elected)));
                elected = elected.or(held.get(at).layout());
            } catch (KvorumException refused) {
                assertThat(refused.code()).isIn(FailureCode.MEMBER_CONFLICT, FailureCode.UNKNOWN_MEMBER);
            }
        }
        return held;
    }

    private static Topology step(Random random, Topology own, Topology other, ElectedLayout elected) {
        String id = ids("abcdef").get(random.nextInt(6));
        return switch (random.nextInt(11)) {
            case 0 -> own.join(node(id));
            case 1 -> own.leave(id);
            case 2, 3 -> own.apply(node(id));
            case 4 -> own.describe(id, Map.of(MemberEntry.ZONE, "zone" + random.nextInt(2)));
            case 5 -> own.move(new Member(id, id + ":" + (8080 + random.nextInt(2))));
            case 6 -> own.withSettledAt(own.lastChange());
            case 7, 8 -> own.layout().equals(elected) ? elect(random, own) : own.adopt(elected);
            default -> own.merge(other);
        };
    }

    private static Topology elect(Random random, Topology own) {
        if (own.layout().isMoving()) {
            return random.nextInt(3) == 0 ? withMoveCancelled(own) : switched(own);
        }
        String members =
                own.nodeIds().stream().filter(id -> random.nextInt(4) > 0).collect(Collectors.joining());
        return members.isEmpty() ? own : moving(own, members);
    }

    private static Topology readAgain(Topology topology) {
        try {
            assertThat(Topology.fromJson(topology.toJson())).isEqualTo(topology);
            return topology;
        } catch (MalformedRecordException e) {
            throw new AssertionError(e);
        }
    }
}
