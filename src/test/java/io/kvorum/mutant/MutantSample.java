package io.kvorum.mutant;

import io.kvorum.mutant.Mutant.Check;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The mutants that are planted for one commit: first those whose source or test class has changed, then random ones.
 *
 * @param seed decides among equal candidates
 * @param changedFiles relative to the top of the repository, the most recently changed first
 */
record MutantSample(long seed, List<String> changedFiles) {
    private static final int SIZE = 12;
    /** Leaves room for random ones, because a change to a simulation can blind the check of any mutant. */
    private static final int MAX_CHANGED = 9;
    /** Files take turns, so that one with many mutants does not crowd out the rest of a push. */
    private static final int PER_TURN = 3;

    List<Mutant> of(List<Mutant> all) {
        List<Mutant> shuffled = new ArrayList<>(all);
        Collections.shuffle(shuffled, new Random(seed));
        return Stream.concat(changed(shuffled).stream().limit(MAX_CHANGED), shuffled.stream())
                .distinct()
                .limit(SIZE)
                .toList();
    }

    private Set<Mutant> changed(List<Mutant> mutants) {
        Set<Mutant> changed = new LinkedHashSet<>();
        for (int perFile = PER_TURN; perFile <= MAX_CHANGED && changed.size() < MAX_CHANGED; perFile += PER_TURN) {
            for (String file : changedFiles) {
                mutants.stream()
                        .filter(mutant -> dependsOn(mutant, file))
                        .limit(perFile)
                        .forEach(changed::add);
            }
        }
        return changed;
    }

    private static boolean dependsOn(Mutant mutant, String file) {
        return mutant.edits().stream().anyMatch(edit -> file.equals("src/main/java/io/kvorum/" + edit.file()))
                || (mutant.caughtBy() instanceof Check.TestClass test && file.equals(fileOf(test)));
    }

    private static String fileOf(Check.TestClass test) {
        return "src/test/java/" + test.name().split("#", 2)[0].replace('.', '/') + ".java";
    }
}
