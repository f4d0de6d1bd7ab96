package io.kvorum.testing;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Enumerates the states in which a power loss can leave a {@link FaultyDisk}. Each state is a subset of its unsynced changes.
 *
 * <p>The search is exhaustive up to 64 subsets, or 4,096 at a {@link Coverage#depth} above 1. Beyond that it takes a seeded random
 * sample, plus the edge cases in which at most one change survives or at most one is lost. At a greater depth, it also tries every
 * pair.
 */
public final class PowerLosses {
    private static final int MAX_EXHAUSTIVE_SUBSETS = Coverage.byDepth(1 << 6, 1 << 12);
    private static final int SAMPLES = Coverage.byDepth(16, 64);

    private final FaultyDisk disk;
    private final Random random;
    private final Coverage coverage;
    private final Set<Image> seen = new HashSet<>();
    private final List<FaultyDisk> states = new ArrayList<>();

    /** A disk's contents as a value, to deduplicate subsets that produce the same state. */
    private record Image(List<String> names, List<ByteBuffer> contents) {
        static Image of(FaultyDisk disk) {
            return new Image(
                    List.copyOf(disk.files().keySet()),
                    disk.files().values().stream().map(ByteBuffer::wrap).toList());
        }
    }

    private PowerLosses(FaultyDisk disk, Random random, Coverage coverage) {
        this.disk = disk;
        this.random = random;
        this.coverage = coverage;
    }

    /**
     * Returns the distinct disks that a restart may find.
     *
     * @param random draws the sample
     * @param coverage counts the subsets that were tried, and the distinct states that they produced
     */
    public static List<FaultyDisk> of(FaultyDisk disk, Random random, Coverage coverage) {
        PowerLosses losses = new PowerLosses(disk, random, coverage);
        if (losses.countSubsets() <= MAX_EXHAUSTIVE_SUBSETS) {
            coverage.count("crash points with every subset");
            losses.enumerateAll();
        } else {
            coverage.count("crash points with a sample of the subsets");
            losses.sample();
        }
        coverage.add("different disks after a power loss", losses.states.size());
        return losses.states;
    }

    private void addState(BooleanSupplier survives) {
        FaultyDisk state = disk.afterPowerLoss(survives);
        coverage.count("subsets of the unsynced");
        if (seen.add(Image.of(state))) {
            states.add(state);
        }
    }

    /**
     * Counts the subsets, but stops just above the limit. There is no formula, because a file's changes matter only if its name
     * survives.
     */
    private int countSubsets() {
        Choices choices = new Choices();
        int subsets = 0;
        do {
            disk.afterPowerLoss(choices);
            subsets++;
        } while (subsets <= MAX_EXHAUSTIVE_SUBSETS && choices.next());
        return subsets;
    }

    private void enumerateAll() {
        Choices choices = new Choices();
        do {
            addState(choices);
        } while (choices.next());
    }

    private void sample() {
        for (boolean selectedSurvive : new boolean[] {true, false}) {
            int changes = countChanges(!selectedSurvive);
            addState(() -> !selectedSurvive);
            for (int first = 0; first < changes; first++) {
                for (int second = first; second < Coverage.byDepth(first + 1, changes); second++) {
                    addState(new SelectedChanges(selectedSurvive, first, second));
                }
            }
        }
        for (int i = 0; i < SAMPLES; i++) {
            double survivalProbability = random.nextDouble();
            addState(() -> random.nextDouble() < survivalProbability);
        }
    }

    private int countChanges(boolean survives) {
        int[] changes = new int[1];
        disk.afterPowerLoss(() -> {
            changes[0]++;
            return survives;
        });
        return changes[0];
    }

    /** Returns the given value for the changes at two indexes, which may be equal, and the opposite for all others. */
    private static final class SelectedChanges implements BooleanSupplier {
        private final boolean selectedSurvive;
        private final int first;
        private final int second;
        private int nextIndex;

        SelectedChanges(boolean selectedSurvive, int first, int second) {
            this.selectedSurvive = selectedSurvive;
            this.first = first;
            this.second = second;
        }

        @Override
        public boolean getAsBoolean() {
            int index = nextIndex++;
            return (index == first || index == second) == selectedSurvive;
        }
    }
}
