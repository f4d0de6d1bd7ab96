package io.kvorum.quorum;

import static io.kvorum.testing.Topologies.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.paxos.Vote;
import io.kvorum.testing.Seeds;
import io.kvorum.version.ConflictPolicy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JointQuorumTest {

    private final Quorum joint = new Quorum(ids("abc"), 2, new Quorum(ids("cde"), 2));

    @Test
    void a_node_of_both_layouts_is_asked_once_and_counts_for_both() {
        assertThat(joint.nodes()).isEqualTo(ids("abcde"));
        assertThat(joint.isReachedBy(ids("acd")::contains)).isTrue();
        assertThat(joint.isReachedBy(ids("abc")::contains)).isFalse();
        assertThat(joint.isReachedBy(ids("cde")::contains)).isFalse();
        assertThat(joint)
                .hasToString(
                        "2 of the key's replicas in the current layout (a, b, c) and 2 in the new layout (c, d, e)");
        assertThat(joint.shortfall(List.of("a", "b")))
                .isEqualTo("needed 2 of the key's replicas in the new layout (c, d, e), got 0");
        assertThat(joint.shortfall(List.of("c", "d")))
                .isEqualTo("needed 2 of the key's replicas in the current layout (a, b, c), got 1");
    }

    @Test
    void a_joint_tally_is_decided_as_soon_as_both_layouts_are_met_or_one_cannot_be() {
        Seeds.forEach(500, (random, i) -> {
            Quorum present = some(random);
            Quorum next = some(random);
            Quorum both = new Quorum(present.replicas(), present.required(), next);
            WriteTally writes = new WriteTally(both);
            ReadTally reads = new ReadTally("key", both, ConflictPolicy.LWW);
            List<WriteTally> each = List.of(new WriteTally(present), new WriteTally(next));
            List<String> order = new ArrayList<>(both.nodes());
            Collections.shuffle(order, random);
            for (String node : order) {
                boolean answers = random.nextInt(3) > 0;
                Stream.concat(Stream.of(writes), each.stream())
                        .filter(tally -> tally.replicas().contains(node))
                        .forEach(answers ? tally -> tally.acked(node) : tally -> tally.failed(node));
                if (answers) {
                    reads.responded(node, null);
                } else {
                    reads.failed(node);
                }

                assertThat(writes.verdict()).isEqualTo(reads.verdict()).isEqualTo(worst(each));
            }
        });
    }

    private static Quorum some(Random random) {
        List<String> nodes = new ArrayList<>(ids("abcdef"));
        Collections.shuffle(nodes, random);
        int n = 1 + random.nextInt(5);
        return new Quorum(nodes.subList(0, n), 1 + random.nextInt(n));
    }

    private static Verdict worst(List<WriteTally> tallies) {
        List<Verdict> verdicts = tallies.stream().map(WriteTally::verdict).toList();
        return Stream.of(Verdict.IMPOSSIBLE, Verdict.PENDING)
                .filter(verdicts::contains)
                .findFirst()
                .orElse(Verdict.REACHED);
    }

    @Test
    void failures_in_the_next_layout_alone_decide_a_round() {
        KvorumException full = new KvorumException(FailureCode.DISK_FULL, "full");
        VoteTally votes = new VoteTally(joint, 0, 0);

        votes.count("a", new Vote.Failed(full));
        votes.count("d", new Vote.Failed(full));
        assertThat(votes.decisiveFailure(full::equals)).isEmpty();

        votes.count("e", new Vote.Failed(full));
        assertThat(votes.decisiveFailure(full::equals)).containsSame(full);
    }
}
