package io.kvorum.replication.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Placement;
import io.kvorum.ring.Ring;
import io.kvorum.ring.RingMembers;
import io.kvorum.testing.Rings;
import io.kvorum.testing.Seeds;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TransferRequestTest {
    private static final RingMembers FOUR = Rings.members("node1", "node2", "node3", "node4");

    private static RingMembers some(Random random) {
        return new RingMembers(
                random.ints(random.nextInt(7), 0, 6).mapToObj(i -> "node" + i).toList());
    }

    @Test
    void asks_for_the_keys_that_the_members_give_the_node_and_it_does_not_hold() {
        Seeds.forEach(200, (random, run) -> {
            Placement placement = new Placement(1 + random.nextInt(4), 1 + random.nextInt(12));
            TransferRequest request = new TransferRequest("node1", some(random), some(random), 0);
            Ring members = placement.ring(0, request.members());
            Ring held = placement.ring(0, request.held());
            KeyRanges ranges = request.ranges(placement::rangesOf);
            for (int i = 0; i < 50; i++) {
                String key = "k" + random.nextInt();
                assertThat(ranges.contains(key))
                        .isEqualTo(members.preferenceList(key, placement.n()).contains("node1")
                                && !held.preferenceList(key, placement.n()).contains("node1"));
            }
        });
    }

    @Test
    void a_node_that_holds_nothing_asks_for_its_whole_share() {
        Placement placement = new Placement(1, 50);
        TransferRequest request = new TransferRequest("node1", FOUR, RingMembers.NONE, 0);
        assertThat(request.ranges(placement::rangesOf).share())
                .isEqualTo(placement.ring(0, FOUR).shares().get("node1"));
        assertThat(request.ranges(new Placement(4, 50)::rangesOf).share()).isOne();
    }

    @Test
    void the_same_members_in_another_order_give_nothing() {
        RingMembers same = Rings.members("node4", "node2", "node3", "node1", "node2");
        assertThat(same).isEqualTo(FOUR);
        assertThat(new TransferRequest("node1", FOUR, same, 0)
                        .ranges(new Placement(2, 50)::rangesOf)
                        .share())
                .isZero();
    }
}
