package io.kvorum.replication.exclusion;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.CleanupReports;
import io.kvorum.cluster.Exclusions;
import io.kvorum.replication.quarantine.PurgeStatus;
import io.kvorum.storage.metadata.PurgeHorizon;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExclusionEvidenceTest {

    /** Node c has passed number 1, and checks under number 3. The entry is number, passed, compared and forgotten. */
    @ParameterizedTest
    @CsvSource({
        "3/1/2/0, COMPLETE, true, false",
        "3/1/3/2, UNVERIFIED, true, false",
        "3/1/1/0, COMPLETE, false, true",
        "3/1/1/1, EXCLUDED, false, true",
        "3/1/2/2, COMPLETE, false, false",
        "3/1/0/3, COMPLETE, false, false",
        "3/1/2/0, REBUILDING, false, false",
        "3/2/2/0, COMPLETE, false, false",
        "4/1/2/0, COMPLETE, false, false"
    })
    void member_gives_a_shortcut_only_if_it_knows_what_was_purged(
            String entry, PurgeStatus.State state, boolean isWitness, boolean rulesOutPurges) {
        PurgeStatus status = new PurgeStatus(
                PurgeHorizon.NONE,
                state,
                Set.of(),
                CleanupReports.NONE,
                false,
                Set.of(),
                Exclusions.parse("c=" + entry),
                null,
                false,
                Map.of());
        ExclusionEvidence evidence = new ExclusionEvidence("c", new Exclusions.Entry(3, 1, 0, 0), Map.of("a", status));

        assertThat(evidence.isWitness("a")).isEqualTo(isWitness);
        assertThat(evidence.rulesOutPurges("a")).isEqualTo(rulesOutPurges);
    }
}
