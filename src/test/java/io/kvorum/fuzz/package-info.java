/**
 * Fuzz tests for every parser of external input. A {@code Target} generates inputs and checks the results against an
 * oracle, and {@code Fuzz} runs it. Most inputs are mutations of valid ones; a few are worst cases of maximum size. A
 * failure prints the command that replays it, with {@code -Dfuzz.seed} and {@code -Dfuzz.case}.
 *
 * <p>Mutation is format-aware rather than coverage-guided. Jazzer fuzzes one test per JVM, was ten times slower, and
 * never got past a record's checksum and first brace in 250,000 inputs.
 *
 * @see <a href="../../../../README.md#fuzzing">src/test/README.md</a>
 */
package io.kvorum.fuzz;
