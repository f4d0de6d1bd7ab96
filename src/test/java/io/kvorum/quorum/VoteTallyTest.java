package io.kvorum.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.paxos.Vote;
import io.kvorum.testing.Versions;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class VoteTallyTest {
    private static final long NOW = 1_000;
    private static final long SKEW = 100;

    private final VoteTally tally = new VoteTally(new Quorum(List.of("a", "b", "c"), 2), NOW, SKEW);

    @Test
    void a_clock_beyond_the_allowed_skew_ends_no_value() {
        Record ending = Versions.expiring("key", "a", NOW, "value", SKEW);
        tally.count("a", new Vote.State(Optional.of(ending), NOW));
        tally.count("b", new Vote.State(Optional.of(ending), NOW + SKEW + 1));
        assertThat(tally.isReadableWithoutWriteBack()).isTrue();

        tally.count("c", new Vote.State(Optional.of(ending), NOW + SKEW));
        assertThat(tally.isReadableWithoutWriteBack()).isFalse();
    }

    @Test
    void the_promise_of_a_wrong_clock_is_exceeded_only_when_no_majority_does_without() {
        HybridTimestamp far = HybridTimestamp.ofMillis(10 * NOW);
        tally.count("a", new Vote.Rejected(far));
        assertThat(tally.isOvertaken()).isFalse();
        assertThat(tally.ballotToExceed()).isEqualTo(HybridTimestamp.ZERO);

        tally.count("b", new Vote.Rejected(far));
        assertThat(tally.ballotToExceed()).isEqualTo(far);
    }

    @Test
    void a_failure_decides_when_the_other_replicas_are_too_few() {
        KvorumException full = new KvorumException(FailureCode.DISK_FULL, "full");
        tally.count("a", Vote.Failed.of(full));
        tally.count("b", Vote.Failed.of(new IllegalStateException()));
        assertThat(tally.decisiveFailure(full::equals)).isEmpty();

        tally.count("c", Vote.Failed.of(full));
        assertThat(tally.decisiveFailure(full::equals)).containsSame(full);
    }
}
