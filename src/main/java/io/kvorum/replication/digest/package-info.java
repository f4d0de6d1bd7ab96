/**
 * Finds the key ranges in which two replicas differ, by comparing digests. Start at {@code Differences}.
 *
 * <p>Package rule: uses no subsystem.
 *
 * @see <a href="../../../../../../docs/internals/anti-entropy.md">Anti-entropy</a>
 */
package io.kvorum.replication.digest;
