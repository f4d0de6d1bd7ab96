/** Scripted schedules of founding, starting, joining and leaving. */
package io.kvorum.sim.members;
