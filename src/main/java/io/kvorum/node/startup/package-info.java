/**
 * Finds a starting node's cluster, and handles requests until the node has reached its peers. Start at
 * {@code Discovery}.
 *
 * @see <a href="../../../../../../docs/internals/startup.md">src/docs/internals/startup.md</a>
 */
package io.kvorum.node.startup;
