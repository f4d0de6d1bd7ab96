/**
 * Determines which nodes vote in Paxos rounds while members join and leave. Start at {@code StatusTally}, which decides
 * on the next step.
 *
 * <p>Package rule: of the other subsystems, may use only {@code transfer} and {@code members}.
 *
 * @see <a href="../../../../../../../docs/internals/voters.md">Voter lists</a>
 */
package io.kvorum.replication.paxos.voters;
