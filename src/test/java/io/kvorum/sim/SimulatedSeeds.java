package io.kvorum.sim;

import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.sim.cluster.Tuning;

/**
 * The entry point for mutation tests, which load the simulation in a separate class loader and call it by reflection. Its signature
 * therefore uses only JDK types.
 */
public final class SimulatedSeeds {
    private SimulatedSeeds() {}

    /**
     * Runs one seed.
     *
     * @param tuned whether to derive a {@link Tuning} from the seed
     * @return the name of the violated invariant and the violation's message, or an empty array if the seed passed
     */
    public static String[] findViolation(long seed, boolean tuned) {
        try {
            Simulation.run(seed, tuned ? Tuning.draw(seed) : Tuning.NONE, null);
            return new String[0];
        } catch (Violation violation) {
            return describe(violation);
        } catch (RuntimeException e) {
            return describe(new Violation(Promise.NO_SURPRISE, "The simulation itself failed: " + e, e));
        }
    }

    private static String[] describe(Violation violation) {
        return new String[] {violation.promise().name(), violation.getMessage()};
    }
}
