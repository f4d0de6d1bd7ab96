package io.kvorum.replication.transfer;

import static io.kvorum.testing.Topologies.founded;
import static io.kvorum.testing.Topologies.ids;
import static io.kvorum.testing.Topologies.moving;
import static io.kvorum.testing.Topologies.node;
import static io.kvorum.testing.Topologies.switched;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Topology;
import io.kvorum.replication.transfer.TransferPage.State;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Placement;
import io.kvorum.ring.Ring;
import io.kvorum.ring.RingMembers;
import io.kvorum.testing.Rings;
import io.kvorum.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class PossibleHoldersTest {

    private static final Placement PLACEMENT = Rings.placement(4);

    private static Topology inZones(String members) {
        Map<String, String> zones =
                ids(members).stream().collect(Collectors.toMap(id -> id, id -> "zone" + id.charAt(0) % 3));
        return switched(moving(founded(members), new RingMembers(ids(members), zones), null));
    }

    @Test
    void a_newcomer_does_without_a_whole_zone() {
        Topology topology = inZones("abcdef").join(node("g"), "zone1");
        PossibleHolders holders = new PossibleHolders("g", topology, PLACEMENT, 1);

        ids("ab").forEach(id -> holders.gave(id, State.WHOLE, KeyRanges.NONE));

        assertThat(holders.gave("d", State.WHOLE, KeyRanges.NONE)).isNotEqualTo(KeyRanges.ALL);
        assertThat(holders.gave("e", State.WHOLE, KeyRanges.NONE)).isEqualTo(KeyRanges.ALL);
    }

    @Test
    void no_key_counts_as_received_while_w_of_its_replicas_of_any_list_since_all_had_settled_are_silent() {
        Seeds.forEach(200, (random, i) -> {
            List<Topology> lists = new ArrayList<>(List.of(i % 2 == 0 ? inZones("abcde") : founded("abcde")));
            for (int changes = random.nextInt(5); changes > 0; changes--) {
                Topology before = lists.get(lists.size() - 1);
                String id = ids("abcdefgh").get(random.nextInt(8));
                lists.add(before.isMember(id) ? before.leave(id) : before.join(node(id), "zone" + random.nextInt(3)));
            }
            int w = 1 + random.nextInt(3);
            PossibleHolders holders =
                    new PossibleHolders("z", lists.get(lists.size() - 1).join(node("z"), "zone0"), PLACEMENT, w - 1);
            List<String> silent = new ArrayList<>(ids("abcdefgh"));
            Collections.shuffle(silent, random);
            while (!silent.isEmpty()) {
                KeyRanges received = holders.gave(
                        silent.remove(0), random.nextBoolean() ? State.WHOLE : State.GAINING, KeyRanges.NONE);
                for (Topology list : lists) {
                    Ring ring = PLACEMENT.ring(0, list.ringMembers());
                    KeyRanges unseen = KeyRanges.inAtLeast(
                            w, silent.stream().map(ring::rangesOf).toList());
                    assertThat(received.within(unseen)).isEqualTo(KeyRanges.NONE);
                }
            }
        });
    }

    @Test
    void another_newcomer_counts_as_a_source_unless_it_has_lost_data() {
        Topology topology = founded("abc").join(node("x")).join(node("y"));
        PossibleHolders holders = new PossibleHolders("x", topology, PLACEMENT, 1);
        ids("ab").forEach(id -> holders.gave(id, State.WHOLE, KeyRanges.NONE));

        assertThat(holders.gave("y", State.RECEIVING, KeyRanges.NONE)).isNotEqualTo(KeyRanges.ALL);
        assertThat(holders.gave("y", State.GAINING, KeyRanges.NONE)).isEqualTo(KeyRanges.ALL);
    }

    @Test
    void a_range_is_received_once_all_its_holders_have_delivered_although_they_lost_data() {
        PossibleHolders holders = new PossibleHolders("a", founded("abcd"), PLACEMENT, 0);
        KeyRanges ofDead = PLACEMENT.rangesOf("d", founded("abcd").ringMembers());
        holders.gave("b", State.RECEIVING, KeyRanges.NONE);

        assertThat(holders.gave("c", State.WHOLE, KeyRanges.NONE)).isEqualTo(KeyRanges.ALL.minus(ofDead));
    }
}
