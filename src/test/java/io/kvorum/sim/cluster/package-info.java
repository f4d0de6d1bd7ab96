/** Simulated nodes, and the invariants checked after each event. Start at {@code SimCluster}. */
package io.kvorum.sim.cluster;
