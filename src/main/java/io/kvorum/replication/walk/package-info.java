/**
 * Scans this node's records in the background, for anti-entropy, purges and the check of old files. Start at
 * {@code RecordWalk}, which yields the pages. {@code PacedWalk} visits their records at a pace that leaves most of the
 * time to clients.
 *
 * <p>Package rule: uses no subsystem.
 */
package io.kvorum.replication.walk;
