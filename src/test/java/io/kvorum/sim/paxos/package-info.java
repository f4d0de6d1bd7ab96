/** The workload and the scripted schedules of conditional writes. */
package io.kvorum.sim.paxos;
