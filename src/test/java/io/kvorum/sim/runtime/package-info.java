/** Virtual time, and the clocks, threads, event bus and network that run on it. Start at {@code SimTime}. */
package io.kvorum.sim.runtime;
