/** Scripted schedules of expiring values and wrong clocks. */
package io.kvorum.sim.expiry;
