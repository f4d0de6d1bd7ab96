/**
 * Background work that brings a replica up to date after it has missed writes. Begin at {@code Repair}.
 *
 * <ol>
 *   <li>The coordinator of a write keeps a hint for each replica that missed the write, and delivers it later ({@code HintedHandoff}).
 *   <li>Hints are bounded and held in memory. When they may have been lost, anti-entropy compares the replicas ({@code AntiEntropy}).
 *   <li>A replica refuses a repair that is older than its Paxos promise. A new round then rewrites the key ({@code OpenPromises}).
 * </ol>
 *
 * <p>All of this may be late or done twice. The package {@code replication.digest} finds where replicas differ.
 */
package io.kvorum.replication.repair;
