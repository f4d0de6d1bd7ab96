package io.kvorum.sim;

import io.kvorum.check.Violation;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.faults.Fault;
import java.util.ArrayList;
import java.util.List;

/** Minimizes the fault schedule of a failing seed, by removing one fault at a time while the same invariant is still violated. */
final class Shrinker {
    private Shrinker() {}

    /** Returns a subset of the faults that reproduces the violation, and from which no single fault can be removed. */
    static List<Fault> shrink(long seed, Tuning tuning, List<Fault> faults, Violation.Promise promise) {
        List<Fault> needed = new ArrayList<>(faults);
        boolean smaller = true;
        while (smaller) {
            smaller = false;
            for (int i = needed.size() - 1; i >= 0; i--) {
                List<Fault> fewer = new ArrayList<>(needed);
                fewer.remove(i);
                if (breaks(seed, tuning, fewer, promise)) {
                    needed = fewer;
                    smaller = true;
                }
            }
        }
        return needed;
    }

    private static boolean breaks(long seed, Tuning tuning, List<Fault> faults, Violation.Promise promise) {
        try {
            Simulation.run(seed, tuning, faults, null);
            return false;
        } catch (Violation violation) {
            return violation.promise() == promise;
        }
    }
}
