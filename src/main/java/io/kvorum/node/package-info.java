/**
 * A running node: four verticles that wire and delegate, and the order in which they start and stop.
 *
 * <p>Package rule: this package connects the other packages and makes no decisions of its own. By default a node's
 * verticles share one event loop, because a hop between threads costs more than the work itself; {@code EventLoops}
 * adds front loops on large machines. In an application's Vert.x instance the verticles may run on any loop, so they
 * communicate only over the event bus.
 */
package io.kvorum.node;
