/** Conditional writes and linearizable reads, by one Paxos register for each key. */
package io.kvorum.replication.paxos;
