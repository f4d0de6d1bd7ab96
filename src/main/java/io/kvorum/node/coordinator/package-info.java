/** Connects the subsystems of {@code replication} to the node's storage, peers and event bus, on the home loop. */
package io.kvorum.node.coordinator;
