package io.kvorum.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class MutantSampleTest {
    /** Ten in each of the classes A to J. A name begins with that of the class. */
    private static final List<Mutant> ALL = IntStream.range(0, 100)
            .mapToObj(number -> mutant(Character.toString('A' + number / 10), number))
            .toList();

    private static Mutant mutant(String type, int number) {
        return Mutant.of(type + number, "It is an example.")
                .in(type + ".java", "", "")
                .caughtByTest(type + "Test#one_test", "it is an example");
    }

    private static List<String> sources(String classes) {
        return classes.chars()
                .mapToObj(type -> "src/main/java/io/kvorum/" + Character.toString(type) + ".java")
                .toList();
    }

    private static String plantedIn(List<String> changedFiles) {
        List<Mutant> sample = new MutantSample(1, changedFiles).of(ALL);
        assertThat(sample).hasSize(12).doesNotHaveDuplicates();
        return sample.stream().map(mutant -> mutant.name().substring(0, 1)).collect(Collectors.joining());
    }

    @Test
    void mutants_whose_source_or_test_has_changed_come_first() {
        assertThat(plantedIn(sources("C"))).startsWith("CCCCCCCCC");
        assertThat(plantedIn(List.of("pom.xml", "src/test/java/io/kvorum/DTest.java")))
                .startsWith("DDDDDDDDD");
    }

    @Test
    void changed_files_take_turns_and_the_most_recent_begins() {
        assertThat(plantedIn(sources("HB"))).startsWith("HHHBBBHHH");
        assertThat(plantedIn(sources("JIHGFEDCBA"))).startsWith("JJJIIIHHH");
    }

    @Test
    void the_seed_decides_the_sample() {
        assertThat(new MutantSample(1, List.of()).of(ALL))
                .hasSize(12)
                .isEqualTo(new MutantSample(1, List.of()).of(ALL))
                .isNotEqualTo(new MutantSample(2, List.of()).of(ALL));
    }

    @Test
    void every_mutant_is_planted_in_time_although_the_same_files_keep_changing() {
        assertThat(LongStream.range(0, 500).boxed())
                .flatMap(seed -> new MutantSample(seed, sources("ABCDE")).of(ALL))
                .containsAll(ALL);
    }
}
