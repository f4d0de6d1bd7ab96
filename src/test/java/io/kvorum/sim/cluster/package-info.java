/** Simulated nodes, their builds and settings, and what is checked after each event. */
package io.kvorum.sim.cluster;
