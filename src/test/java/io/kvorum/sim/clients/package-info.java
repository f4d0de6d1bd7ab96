/** Simulated clients that read, write and list keys, and record a history. Start at {@code SimClient}. */
package io.kvorum.sim.clients;
