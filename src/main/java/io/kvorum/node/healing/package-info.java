/**
 * Decides when a node with damaged files salvages them by itself. Start at {@code HealingRule}. The package reaches the
 * world only through ports, so the simulation runs it too.
 *
 * @see <a href="../../../../../../docs/operate/storage.md#healing">src/docs/operate/storage.md</a>
 */
package io.kvorum.node.healing;
