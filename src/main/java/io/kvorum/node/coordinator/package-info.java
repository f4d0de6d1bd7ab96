/**
 * Connects the subsystems of {@code replication} to the node's storage, peers and event bus, on the home loop.
 * Start at {@code CoordinatorService}.
 */
package io.kvorum.node.coordinator;
