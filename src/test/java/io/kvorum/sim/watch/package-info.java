/** The workload, the checks and the scripted schedules of watches. */
package io.kvorum.sim.watch;
