/**
 * Brings a replica up to date after it has missed writes, by hinted handoff and anti-entropy. Start at {@code Repair}.
 *
 * <p>Package rule: uses no other subsystem.
 *
 * @see <a href="../../../../../../docs/internals/anti-entropy.md">Anti-entropy</a>
 */
package io.kvorum.replication.repair;
