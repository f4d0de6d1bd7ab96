/**
 * How the verticles of a node speak to each other.
 *
 * <p>Messages are immutable records handed over as they are. Each is a {@link
 * io.kvorum.bus.BusMessage} that names the type of its answer.
 *
 * <p>Package rule: knows the Vert.x event bus, no HTTP.
 */
package io.kvorum.bus;
