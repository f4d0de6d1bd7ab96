/** The workload, the operator and the scripted schedules of layout changes. */
package io.kvorum.sim.moves;
