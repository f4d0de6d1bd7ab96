/**
 * A running node: its four verticles, and the order in which they start and stop. Start at {@code Node}.
 *
 * <p>Package rule: wires the other packages together, and makes no decisions of its own. Verticles communicate only
 * over the event bus.
 *
 * @see <a href="../../../../../docs/internals/threads.md">src/docs/internals/threads.md</a>
 */
package io.kvorum.node;
