/**
 * The messages of CASPaxos for one key, and the acceptor that responds to them. Start at {@code Acceptor}. The proposer
 * is in {@code replication.paxos}.
 *
 * <p>Package rule: pure; imports {@code failure} and {@code version}. It comes before {@code storage}, which applies
 * the acceptor's decisions.
 *
 * @see <a href="../../../../../docs/internals/conditional-writes.md">Conditional writes</a>
 */
package io.kvorum.paxos;
