/** Scripted schedules in which replicas lack records and must catch up. */
package io.kvorum.sim.repair;
