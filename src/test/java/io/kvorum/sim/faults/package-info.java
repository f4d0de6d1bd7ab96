/** Generates faults from a seed, and injects them. Start at {@code Fault}. */
package io.kvorum.sim.faults;
