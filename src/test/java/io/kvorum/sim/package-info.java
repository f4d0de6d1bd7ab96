/**
 * Deterministic simulation in the style of FoundationDB (Zhou et al., SIGMOD 2021, section 4). Start at
 * {@code Simulation}. A whole cluster runs in one thread from one seed. Storage, recovery, coordination, membership and
 * wire formats are production code. Time, network, disk and randomness are simulated, with injected faults.
 * {@code io.kvorum.check} verifies the clients' history.
 *
 * @see <a href="../../../../../docs/internals/simulation.md">src/docs/internals/simulation.md</a>
 */
package io.kvorum.sim;
