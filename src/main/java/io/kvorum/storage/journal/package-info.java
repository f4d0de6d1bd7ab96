/**
 * The in-memory journal behind watches, which records the order in which watched keys changed on this node. Start at
 * {@code Journal}.
 *
 * @see <a href="../../../../../../docs/internals/watches.md">src/docs/internals/watches.md</a>
 */
package io.kvorum.storage.journal;
