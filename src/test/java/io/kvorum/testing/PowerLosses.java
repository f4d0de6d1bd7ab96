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
    private static final int EXHAUSTIVE = Coverage.deeper(1 << 6, 1 << 12);
    private static final int SAMPLES = Coverage.deeper(16, 64);

    private final FaultyDisk disk;
    private final Random random;
    private final Coverage coverage;
    private final Set<Image> seen = new HashSet<>();
    private final List<FaultyDisk> images = new ArrayList<>();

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
        if (losses.subsets() <= EXHAUSTIVE) {
            coverage.count("crash points with every subset");
            losses.all();
        } else {
            coverage.count("crash points with a sample of the subsets");
            losses.sample();
        }
        coverage.add("different disks after a power loss", losses.images.size());
        return losses.images;
    }

    private void take(BooleanSupplier survives) {
        FaultyDisk left = disk.afterPowerLoss(survives);
        coverage.count("subsets of the unsynced");
        if (seen.add(Image.of(left))) {
            images.add(left);
        }
    }

    /**
     * Counts the subsets, but stops just above the limit. There is no formula, because a file's changes matter only if its name
     * survives.
     */
    private int subsets() {
        Choices choices = new Choices();
        int subsets = 0;
        do {
            disk.afterPowerLoss(choices);
            subsets++;
        } while (subsets <= EXHAUSTIVE && choices.next());
        return subsets;
    }

    private void all() {
        Choices choices = new Choices();
        do {
            take(choices);
        } while (choices.next());
    }

    private void sample() {
        for (boolean exception : new boolean[] {true, false}) {
            int pieces = pieces(!exception);
            take(() -> !exception);
            for (int one = 0; one < pieces; one++) {
                for (int other = one; other < Coverage.deeper(one + 1, pieces); other++) {
                    take(new Exceptions(exception, one, other));
                }
            }
        }
        for (int i = 0; i < SAMPLES; i++) {
            double likelihood = random.nextDouble();
            take(() -> random.nextDouble() < likelihood);
        }
    }

    private int pieces(boolean survives) {
        int[] pieces = new int[1];
        disk.afterPowerLoss(() -> {
            pieces[0]++;
            return survives;
        });
        return pieces[0];
    }

    /** Returns the given value for the changes at two indexes, which may be equal, and the opposite for all others. */
    private static final class Exceptions implements BooleanSupplier {
        private final boolean exception;
        private final int one;
        private final int other;
        private int asked;

        Exceptions(boolean exception, int one, int other) {
            this.exception = exception;
            this.one = one;
            this.other = other;
        }

        @Override
        public boolean getAsBoolean() {
            int piece = asked++;
            return (piece == one || piece == other) == exception;
        }
    }
}
