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
    static List<Fault> shrink(long seed, Tuning tuning, List<Fault> faults, Violation.Promise invariant) {
        List<Fault> needed = new ArrayList<>(faults);
        boolean shrunk = true;
        while (shrunk) {
            shrunk = false;
            for (int i = needed.size() - 1; i >= 0; i--) {
                List<Fault> candidate = new ArrayList<>(needed);
                candidate.remove(i);
                if (stillFails(seed, tuning, candidate, invariant)) {
                    needed = candidate;
                    shrunk = true;
                }
            }
        }
        return needed;
    }

    private static boolean stillFails(long seed, Tuning tuning, List<Fault> faults, Violation.Promise invariant) {
        try {
            Simulation.run(seed, tuning, faults, null);
            return false;
        } catch (Violation violation) {
            return violation.promise() == invariant;
        }
    }
}
