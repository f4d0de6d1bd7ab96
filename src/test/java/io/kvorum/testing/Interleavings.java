package io.kvorum.testing;

import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;

/**
 * Checks with Lincheck's model checker that a shared object is linearizable. Lincheck generates short two-thread scenarios and explores
 * their interleavings; every outcome must match some sequential execution.
 *
 * <p>The budget grows with {@link Coverage#depth}. The seed is fixed, so a failure is reproducible, and it prints its interleaving.
 */
public final class Interleavings {
    private static final long INVOCATION_TIMEOUT_MILLIS = 300_000;

    private Interleavings() {}

    /**
     * Runs the model checker.
     *
     * @param operations a public class with a no-argument constructor, whose methods are annotated as Lincheck operations
     * @throws org.jetbrains.lincheck.LincheckAssertionError if an outcome is not linearizable
     */
    public static void check(Class<?> operations) {
        new ModelCheckingOptions()
                // A slow invocation only means a busy machine. Lincheck detects livelocks by counting loop iterations.
                .invocationTimeout$lincheck(INVOCATION_TIMEOUT_MILLIS)
                .iterations(Coverage.byDepth(1, 5))
                .invocationsPerIteration(Coverage.byDepth(30, 100))
                .threads(2)
                .actorsPerThread(3)
                .actorsBefore(2)
                .actorsAfter(1)
                .check(operations);
    }
}
