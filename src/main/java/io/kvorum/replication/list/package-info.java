/**
 * Pages through the cluster's keys, by merging the pages of its members. Start at {@code ListPath}.
 *
 * <p>Package rule: uses no subsystem.
 *
 * @see <a href="../../../../../../docs/internals/replication.md">Replication</a>
 */
package io.kvorum.replication.list;
