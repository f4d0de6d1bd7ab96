package io.kvorum.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MutantSampleTest {
    private static long samplesOfTwentyWith(Mutant mutant, String... changedFiles) {
        return LongStream.range(0, 20)
                .filter(number -> new MutantSample(number, Set.of(changedFiles)).contains(mutant))
                .count();
    }

    @Test
    void twenty_samples_in_a_row_have_each_mutant_once() {
        assertThat(Mutants.ALL).map(mutant -> samplesOfTwentyWith(mutant)).containsOnly(1L);
    }

    @ParameterizedTest
    @CsvSource({
        "src/main/java/io/kvorum/quorum/ReplicaResponses.java, 20",
        "src/test/java/io/kvorum/quorum/WriteTallyTest.java, 20",
        "src/main/java/io/kvorum/version/Ballot.java, 1"
    })
    void every_sample_has_a_mutant_whose_source_or_test_has_changed(String changed, long samples) {
        Mutant mutant = Mutant.of("any", "It is an example.")
                .in("quorum/ReplicaResponses.java", "", "")
                .caughtByTest("quorum.WriteTallyTest#one_test", "it is an example");
        assertThat(samplesOfTwentyWith(mutant, changed)).isEqualTo(samples);
    }
}
