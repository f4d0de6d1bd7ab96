/**
 * Explains one key to an operator: which nodes are its replicas and why, what each replica holds, and whether they
 * agree. {@link io.kvorum.replication.explain.Explainer} queries the nodes, and writes to none. All other classes are
 * pure logic.
 *
 * @see <a href="../../../../../../docs/operate/explain.md">Explaining a key</a>
 */
package io.kvorum.replication.explain;
