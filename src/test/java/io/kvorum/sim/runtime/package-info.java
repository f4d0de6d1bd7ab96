/** Virtual time, and the clocks, threads, event bus and network that run on it. */
package io.kvorum.sim.runtime;
