package io.kvorum.replication.quarantine;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.CleanupReports;
import io.kvorum.replication.quarantine.PurgeStatus.State;
import io.kvorum.replication.quarantine.Witnesses.Role;
import io.kvorum.storage.metadata.PurgeHorizon;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node a is on old files, and asks about the replica b. A state that is left out stands for a silent node. */
class WitnessesTest {
    private static Witnesses witnesses(State ofB, String awaitedByB, State ofC) {
        Map<String, PurgeStatus> statuses = new HashMap<>();
        if (ofB != null) {
            statuses.put(
                    "b",
                    new PurgeStatus(
                            PurgeHorizon.NONE,
                            ofB,
                            Set.of(awaitedByB.split(" ", -1)),
                            CleanupReports.NONE,
                            false,
                            Set.of()));
        }
        if (ofC != null) {
            statuses.put("c", new PurgeStatus(PurgeHorizon.NONE, ofC, Set.of(), CleanupReports.NONE, false, Set.of()));
        }
        return new Witnesses("a", List.of("a", "b", "c"), statuses);
    }

    @ParameterizedTest
    @CsvSource({
        "COMPLETE,WITNESS",
        "RECEIVING,WITNESS",
        "REBUILDING,WITNESS",
        "UNVERIFIED,AWAITED",
        ",AWAITED",
        "QUARANTINED,ABSTAINS"
    })
    void replica_is_a_witness_for_what_it_serves_once_its_files_are_verified(State state, Role role) {
        assertThat(witnesses(state, "a", State.COMPLETE).of("b")).isEqualTo(role);
    }

    @ParameterizedTest
    @CsvSource({
        "RECEIVING, a c, COMPLETE, AWAITED",
        "REBUILDING, a c, COMPLETE, AWAITED",
        "COMPLETE, a, COMPLETE, AWAITED",
        "RECEIVING, a, RECEIVING, WITNESS",
        "RECEIVING, a, , AWAITED",
        "RECEIVING, a, UNVERIFIED, AWAITED",
        "SOURCE_MISSING, a c, COMPLETE, AWAITED",
        "SOURCE_MISSING, a, UNVERIFIED, AWAITED",
        "SOURCE_MISSING, a, COMPLETE, CANNOT_TELL",
        "RECEIVING, a, SOURCE_MISSING, CANNOT_TELL",
        "SOURCE_MISSING, a, REBUILDING, ABSTAINS",
        "RECEIVING, a, REBUILDING, ABSTAINS",
        "RECEIVING, a c, QUARANTINED, ABSTAINS",
        "REBUILDING, a, COMPLETE, ABSTAINS"
    })
    void receiving_replica_is_awaited_unless_it_waits_for_old_files(State ofB, String awaited, State ofC, Role role) {
        assertThat(witnesses(ofB, awaited, ofC).whileReceiving("b")).isEqualTo(role);
    }
}
