package io.kvorum.replication.quarantine;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.quarantine.PurgeEvidence.Verdict;
import io.kvorum.storage.metadata.PurgeHorizon;
import io.kvorum.testing.Versions;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Record;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PurgeEvidenceTest {
    private static final Record OLD = Versions.first("key", "node1@a", 1_000, "old");
    private static final PurgeHorizon LATER = new PurgeHorizon(0, 2_000, 0);

    private static PurgeEvidence evidence(int n, int w, int others) {
        return new PurgeEvidence(
                OLD.versioned(), PurgeHorizon.NONE, ConflictPolicy.SIBLINGS, new QuorumSpec(n, w, 1), others);
    }

    private static Verdict verdict(PurgeEvidence evidence) {
        return evidence.verdict(OLD.versioned().last());
    }

    @ParameterizedTest
    @CsvSource({"3,2,2,2", "3,3,2,2", "3,1,2,2", "3,1,3,3", "3,2,3,2", "5,3,4,3", "5,5,4,3", "5,2,4,4", "2,2,1,1"})
    void value_is_set_aside_only_with_enough_witnesses(int n, int w, int others, int needed) {
        PurgeEvidence evidence = evidence(n, w, others);
        evidence.abstained(LATER);
        for (int witnesses = 0; witnesses < needed; witnesses++) {
            assertThat(verdict(evidence)).isEqualTo(Verdict.KEEP_IN_DOUBT);
            evidence.witnessed(LATER, null);
        }

        assertThat(verdict(evidence)).isEqualTo(Verdict.SET_ASIDE);
    }

    @Test
    void only_replica_keeps_its_value() {
        assertThat(verdict(evidence(1, 1, 0))).isEqualTo(Verdict.KEEP);
    }

    @Test
    void value_that_is_younger_than_every_purge_is_kept() {
        PurgeEvidence evidence = evidence(2, 2, 1);
        evidence.witnessed(new PurgeHorizon(0, 999, 5_000), null);

        assertThat(verdict(evidence)).isEqualTo(Verdict.KEEP);
    }

    @Test
    void silent_replica_is_awaited_unless_another_holds_the_value_or_an_earlier_one() {
        PurgeEvidence evidence = evidence(5, 3, 4);
        evidence.await("node5");
        evidence.witnessed(LATER, null);
        evidence.witnessed(LATER, null);
        evidence.witnessed(LATER, Versions.first("key", "node2@b", 3_000, "later"));
        assertThat(verdict(evidence)).isEqualTo(Verdict.WAIT);

        evidence.held(Versions.first("key", "node3@c", 500, "earlier"));

        assertThat(verdict(evidence)).isEqualTo(Verdict.KEEP);
    }

    @Test
    void unverified_replica_is_a_witness_only_if_its_files_are_younger_than_the_value() {
        PurgeEvidence evidence = evidence(3, 2, 2);
        evidence.witnessed(LATER, null);
        evidence.unverified("node3", new PurgeHorizon(0, 999, 0), null);
        assertThat(verdict(evidence)).isEqualTo(Verdict.WAIT);
        assertThat(evidence.awaited()).containsExactly("node3");

        evidence.unverified("node3", LATER, null);

        assertThat(verdict(evidence)).isEqualTo(Verdict.SET_ASIDE);
    }

    @Test
    void dead_replica_is_not_awaited_if_another_shows_that_no_purge_has_reached_the_value() {
        PurgeEvidence evidence = evidence(3, 2, 2);
        evidence.trustEachHorizon();
        evidence.await("node3");
        evidence.abstained(PurgeHorizon.NONE);
        assertThat(verdict(evidence)).isEqualTo(Verdict.WAIT);

        evidence.witnessed(new PurgeHorizon(0, 999, 0), null);

        assertThat(verdict(evidence)).isEqualTo(Verdict.KEEP);
    }
}
