package io.kvorum.mutant;

import io.kvorum.mutant.Mutant.Check;
import java.util.Set;

/**
 * The mutants that are planted for one commit: those whose source or test class has changed, and a twentieth of the others.
 *
 * @param number any; twenty numbers in a row cover all mutants
 * @param changedFiles relative to the top of the repository
 */
record MutantSample(long number, Set<String> changedFiles) {
    private static final int PARTS = 20;

    boolean contains(Mutant mutant) {
        return Math.floorMod(mutant.name().hashCode() + number, PARTS) == 0
                || mutant.edits().stream()
                        .anyMatch(edit -> changedFiles.contains("src/main/java/io/kvorum/" + edit.file()))
                || (mutant.caughtBy() instanceof Check.TestClass test && changedFiles.contains(fileOf(test)));
    }

    private static String fileOf(Check.TestClass test) {
        return "src/test/java/" + test.name().replaceFirst("#.*", "").replace('.', '/') + ".java";
    }
}
