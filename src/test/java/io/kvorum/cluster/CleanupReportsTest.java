package io.kvorum.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Layout;
import io.kvorum.replication.members.CleanupReportsCodec;
import io.kvorum.replication.members.KeyHolders;
import io.kvorum.ring.RingMembers;
import io.kvorum.storage.metadata.SealedJson;
import io.kvorum.version.MalformedRecordException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which members may hold a key, as the member list changes after their reports. */
class CleanupReportsTest {
    private static final QuorumSpec SPEC = QuorumSpec.majoritiesOf(3);
    private static final int VNODES = 4;
    private static final List<String> KEYS =
            IntStream.range(0, 30).mapToObj(i -> "key" + i).toList();

    private Topology topology =
            Topology.initial(IntStream.range(0, 8).mapToObj(i -> member(i)).toList());
    private CleanupReports reports = allReported();

    private static Member member(int number) {
        return new Member("n" + number, "host:" + (7_000 + number));
    }

    private CleanupReports allReported() {
        CleanupReports all = CleanupReports.NONE.asOf(topology, SPEC);
        for (String id : topology.memberIds()) {
            all = all.reported(id, 1, layout().spec().n());
        }
        return all;
    }

    private Layout layout() {
        return Layout.of(topology, SPEC, VNODES);
    }

    private KeyHolders holders() {
        reports = reports.asOf(topology, SPEC);
        return new KeyHolders(topology, layout().ring(), reports);
    }

    private void begin(List<String> leaving, int n, Map<String, String> zones) {
        List<String> next = new ArrayList<>(topology.memberIds());
        next.removeAll(leaving);
        ElectedLayout now = topology.layout();
        Move move = new Move(
                now.version() + 1,
                topology.epoch() + 1,
                new RingMembers(next, zones),
                QuorumSpec.majoritiesOf(n),
                List.of(),
                leaving);
        topology = topology.adopt(now.begun(move, null));
    }

    private void changeAtRandom(Random random) {
        List<String> ids = topology.memberIds();
        String any = ids.get(random.nextInt(ids.size()));
        if (topology.layout().isMoving()) {
            ElectedLayout now = topology.layout();
            topology = topology.adopt(random.nextBoolean() ? now.switched(null) : now.calledOff());
        } else if (random.nextBoolean() || ids.size() < 6) {
            topology = topology.join(member(random.nextInt(14)));
        } else if (random.nextInt(3) == 0) {
            topology = topology.leave(any);
            topology = topology.withSettledAt(topology.lastChange());
        } else {
            Map<String, String> zones = new HashMap<>(topology.layout().zones());
            if (random.nextInt(4) == 0) {
                ids.forEach(id -> zones.put(id, "z" + random.nextInt(3)));
            }
            begin(random.nextBoolean() ? List.of(any) : List.of(), 2 + random.nextInt(3), zones);
        }
    }

    @Test
    void holders_include_every_replica_since_the_reports_although_changes_are_missed() {
        long seed = 7;
        System.out.println("Seed " + seed);
        Random random = new Random(seed);
        Topology founded = topology;
        int spared = 0;
        for (int run = 0; run < 120; run++) {
            topology = founded;
            reports = allReported();
            Map<String, Set<String>> replicated = new HashMap<>();
            for (int step = 0; step < 7; step++) {
                Layout layout = layout();
                KEYS.forEach(key -> replicated
                        .computeIfAbsent(key, first -> new HashSet<>())
                        .addAll(layout.replicas(key)));
                if (random.nextBoolean() && !layout.isMoving()) {
                    KeyHolders holders = holders();
                    for (String key : KEYS) {
                        Set<String> expected = new HashSet<>(replicated.get(key));
                        expected.retainAll(topology.memberIds());
                        assertThat(holders.of(key)).as("run %d", run).containsAll(expected);
                        spared += step > 2
                                        && holders.of(key).size()
                                                < layout.nodes().size()
                                ? 1
                                : 0;
                    }
                } else if (random.nextBoolean()) {
                    holders();
                }
                changeAtRandom(random);
            }
        }
        assertThat(spared).isPositive();
    }

    @Test
    void only_the_replicas_hold_a_key_once_all_have_reported() {
        assertThat(KEYS).allSatisfy(key -> assertThat(holders().of(key))
                .containsExactlyInAnyOrderElementsOf(layout().replicas(key)));
    }

    @Test
    void move_that_was_called_off_unseen_voids_the_reports_until_another_node_supplies_them() {
        CleanupReports missedIt = reports;
        begin(List.of("n1"), 3, Map.of());
        holders();
        topology = topology.adopt(topology.layout().calledOff());
        holders();

        missedIt = missedIt.asOf(topology, SPEC);

        assertThat(missedIt.of("n0").stayed()).isEmpty();
        assertThat(missedIt.merge(reports).of("n0").stayed()).hasSize(7).doesNotContain("n1");
    }

    @Test
    void reports_about_another_member_list_are_ignored() {
        CleanupReports none = CleanupReports.NONE.asOf(topology.leave("n1"), SPEC);

        assertThat(none.merge(reports)).isEqualTo(none);
    }

    @Test
    void loss_of_data_voids_a_report_on_every_node_that_hears_of_it() {
        CleanupReports voided = reports.withGenerations(id -> id.equals("n0") ? 2 : 1);

        assertThat(reports.merge(voided).hasCleanedUp("n0", 3)).isFalse();
        assertThat(voided.merge(reports).hasCleanedUp("n0", 3)).isFalse();
        assertThat(voided.merge(reports.reported("n0", 2, 3)).hasCleanedUp("n0", 3))
                .isTrue();
    }

    @Test
    void all_members_are_asked_about_the_keys_of_a_departed_node_until_all_have_settled() {
        Layout before = layout();
        topology = topology.leave("n1");

        assertThat(KEYS).allSatisfy(key -> assertThat(holders().of(key))
                .hasSize(before.replicas(key).contains("n1") ? 7 : 3));
        topology = topology.withSettledAt(topology.lastChange());
        assertThat(KEYS).allSatisfy(key -> assertThat(holders().of(key)).hasSize(3));
    }

    @Test
    void silent_members_must_be_too_few_to_vouch_under_the_list_that_they_last_had() {
        for (int number = 8; number < 14; number++) {
            topology = topology.join(member(number));
        }
        List<String> four = List.of("n0", "n1", "n2", "n3");

        assertThat(holders().canDoWithout(four.subList(0, 3))).isTrue();
        assertThat(holders().canDoWithout(four)).isFalse();
        assertThat(holders().canDoWithout(List.of("n9"))).as("without a report").isFalse();
        reports = reports.reported("n3", 1, 3);
        assertThat(holders().canDoWithout(four)).isTrue();
    }

    @Test
    void member_stays_through_changes_of_its_address_but_not_through_leaving() {
        topology = topology.describe("n1", Map.of(MemberEntry.LEVEL, "7"));
        topology = topology.move(new Member("n1", "elsewhere:1")).describe("n1", Map.of(MemberEntry.LEVEL, "8"));
        topology = topology.move(new Member("n1", "elsewhere:2"));
        assertThat(reports.asOf(topology, SPEC).hasCleanedUp("n0", 3)).isTrue();

        topology = topology.leave("n1").join(new Member("n1", "elsewhere:3"));

        assertThat(reports.asOf(topology, SPEC).of("n0").stayed()).hasSize(7).doesNotContain("n1");
    }

    @Test
    void reports_survive_their_encoding() throws MalformedRecordException {
        topology = topology.join(member(9));
        begin(List.of("n1"), 4, Map.of());
        reports = reports.asOf(topology, SPEC).withGenerations(id -> id.equals("n0") ? 2 : 1);

        byte[] line = CleanupReportsCodec.write(reports, new SealedJson()).seal();

        assertThat(CleanupReportsCodec.read(SealedJson.parse(line))).isEqualTo(reports);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "3;a", "0;a;a:1", "x;a;a:1", "3;a;a", "3;a;a:-1", "99999999999;a;a:1"})
    void malformed_report_is_refused(String report) {
        SealedJson json = CleanupReportsCodec.write(reports, new SealedJson()).put("cleanedUp", report);

        assertThatThrownBy(() -> CleanupReportsCodec.read(json))
                .isInstanceOf(MalformedRecordException.class)
                .hasMessageContaining("in a cleanup report");
    }
}
