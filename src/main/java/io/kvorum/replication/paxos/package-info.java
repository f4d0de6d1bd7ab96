/**
 * Runs conditional writes and linearizable reads by CASPaxos. Start at {@code Proposer}. The messages and the acceptor
 * are in {@code io.kvorum.paxos}.
 *
 * <p>Package rule: of the other subsystems, may use only {@code transfer} and {@code members}.
 *
 * @see <a href="../../../../../../docs/internals/conditional-writes.md">Conditional writes</a>
 */
package io.kvorum.replication.paxos;
