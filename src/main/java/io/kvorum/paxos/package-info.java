/**
 * The messages of CASPaxos for one key ({@code PaxosMessage}, {@code Vote}), and the {@code Acceptor} that responds to
 * them. Ballots are hybrid timestamps. The proposer is in {@code replication.paxos}, which explains the protocol.
 *
 * <p>Package rule: pure; imports {@code failure} and {@code version}. It comes before {@code storage}, which applies
 * the acceptor's decisions.
 */
package io.kvorum.paxos;
