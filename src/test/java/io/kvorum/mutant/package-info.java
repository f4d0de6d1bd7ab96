/**
 * Mutation tests with planted bugs. Each {@code Mutant} is a source edit that breaks one invariant, and names the test
 * that must catch it. Mutated code is compiled separately, and runs in its own class loader.
 *
 * @see <a href="README.md">src/test/java/io/kvorum/mutant/README.md</a>
 */
package io.kvorum.mutant;
