/** The faults that a seed draws, and how they are injected. */
package io.kvorum.sim.faults;
