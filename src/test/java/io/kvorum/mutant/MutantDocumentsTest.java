package io.kvorum.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.mutant.Mutant.Check;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/** The mutants and the tables of them in this folder. */
class MutantDocumentsTest {
    private static final Path FOLDER = Path.of("src/test/java/io/kvorum/mutant");
    private static final Pattern TABLE = Pattern.compile("(?<=<!-- mutants -->\n).*?(?=<!-- end -->)", Pattern.DOTALL);
    private static final String HOW = "rewrite with mvn test -Dtest=MutantDocumentsTest -Dkvorum.docs.write=true";

    @Test
    void names_are_unique_and_each_mutant_has_a_description_and_a_change() {
        assertThat(Mutants.ALL).hasSizeGreaterThanOrEqualTo(15);
        assertThat(Mutants.ALL).extracting(Mutant::name).doesNotHaveDuplicates();
        assertThat(Mutants.ALL).allSatisfy(mutant -> {
            assertThat(mutant.name()).matches("[a-z]+(-[a-z]+)*");
            assertThat(mutant.description()).endsWith(".");
            assertThat(mutant.edits()).isNotEmpty();
            assertThat(mutant.edits())
                    .allSatisfy(edit -> assertThat(edit.replacement()).isNotEqualTo(edit.snippet()));
            assertThat(mutant.caughtBy()).isNotNull();
        });
    }

    /** Told here, and not only minutes later by {@link MutantIT}. */
    @Test
    void each_mutant_fits_the_source() {
        MutantCompiler compiler = new MutantCompiler(Path.of("src", "main", "java"), Path.of("target", "classes"));
        SoftAssertions all = new SoftAssertions();
        for (Mutant mutant : Mutants.ALL) {
            all.assertThatCode(() -> compiler.texts(mutant.files(), mutant.edits()))
                    .as(mutant.name())
                    .doesNotThrowAnyException();
        }
        all.assertAll();
    }

    @Test
    void documentation_lists_the_mutants() throws IOException {
        requireTable(
                FOLDER.resolve("README.md"),
                Mutants.ALL.stream()
                        .filter(mutant -> !WatchMutants.ALL.contains(mutant)
                                && !MoveMutants.ALL.contains(mutant)
                                && !BackupMutants.ALL.contains(mutant)
                                && !ClientMutants.ALL.contains(mutant)
                                && !DiskMutants.ALL.contains(mutant)
                                && !StorageMutants.ALL.contains(mutant)
                                && !RepairMutants.ALL.contains(mutant)
                                && !TaskMutants.ALL.contains(mutant)
                                && !MistakeMutants.ALL.contains(mutant)
                                && !RestoreMutants.ALL.contains(mutant)
                                && !RetryMutants.ALL.contains(mutant)
                                && !PurgeMutants.ALL.contains(mutant))
                        .toList());
        requireTable(FOLDER.resolve("watches.md"), WatchMutants.ALL);
        requireTable(FOLDER.resolve("moves.md"), MoveMutants.ALL);
        requireTable(FOLDER.resolve("backups.md"), BackupMutants.ALL);
        requireTable(FOLDER.resolve("client.md"), ClientMutants.ALL);
        requireTable(FOLDER.resolve("disk.md"), DiskMutants.ALL);
        requireTable(FOLDER.resolve("storage.md"), StorageMutants.ALL);
        requireTable(FOLDER.resolve("tasks.md"), TaskMutants.ALL);
        requireTable(FOLDER.resolve("mistakes.md"), MistakeMutants.ALL);
        requireTable(FOLDER.resolve("restores.md"), RestoreMutants.ALL);
        requireTable(FOLDER.resolve("retries.md"), RetryMutants.ALL);
        requireTable(FOLDER.resolve("purges.md"), PurgeMutants.ALL);
        requireTable(FOLDER.resolve("replication.md"), RepairMutants.ALL);
    }

    private static void requireTable(Path document, List<Mutant> mutants) throws IOException {
        String current = Files.readString(document);
        String expected = TABLE.matcher(current).replaceFirst(Matcher.quoteReplacement(table(mutants)));
        if (Boolean.getBoolean("kvorum.docs.write")) {
            Files.writeString(document, expected);
        }
        assertThat(Files.readString(document))
                .as(HOW)
                .contains("| `" + mutants.get(0) + "` |")
                .isEqualTo(expected);
    }

    private static String table(List<Mutant> mutants) {
        return "\n| Mutant | What the code then does | Caught by | At seed |\n|---|---|---|---|\n"
                + mutants.stream().map(MutantDocumentsTest::row).collect(Collectors.joining("\n", "", "\n\n"));
    }

    private static String row(Mutant mutant) {
        String caughtBy = mutant.caughtBy() instanceof Check.Seeds seeds
                ? seeds.promise().text() + " | " + seeds.first() + (seeds.tuned() ? ", tuned" : "")
                : test((Check.TestClass) mutant.caughtBy()) + " | ";
        return "| `" + mutant.name() + "` | " + mutant.description() + " | " + caughtBy + " |";
    }

    private static String test(Check.TestClass test) {
        return "`" + test.simpleName() + "`: " + test.because();
    }
}
