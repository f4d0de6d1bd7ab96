package io.kvorum.testing;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Enumerates every sequence of boolean choices that a run can make, depth first. Run the code with this supplier, call {@link #next},
 * and start over until that returns false. The number of choices may depend on the earlier ones.
 */
public final class Choices implements BooleanSupplier {
    /** The choices of the current run. A choice that is made for the first time is false. */
    private final List<Boolean> sequence = new ArrayList<>();

    /** The index of the next choice. */
    private int position;

    @Override
    public boolean getAsBoolean() {
        if (position == sequence.size()) {
            sequence.add(false);
        }
        return sequence.get(position++);
    }

    /** Rewinds, so that the next run replays the same choices. */
    public Choices rewind() {
        position = 0;
        return this;
    }

    /** Backtracks to the next sequence by flipping the last false choice. Returns false once all sequences have been tried. */
    public boolean next() {
        position = 0;
        int last = sequence.lastIndexOf(false);
        if (last < 0) {
            return false;
        }
        sequence.subList(last, sequence.size()).clear();
        sequence.add(true);
        return true;
    }
}
