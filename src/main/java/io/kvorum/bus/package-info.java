/**
 * The messages that the verticles of a node exchange, and the bus that carries them.
 *
 * <p>Messages are immutable records, passed by reference. Each is a {@link io.kvorum.bus.BusMessage} that names the
 * type of its response. A few carry functions, which run on the receiver's thread.
 *
 * <p>Package rule: knows the Vert.x event bus, no HTTP.
 */
package io.kvorum.bus;
