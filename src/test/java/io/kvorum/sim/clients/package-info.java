/** Clients that read, write and list keys, and record what they were told. */
package io.kvorum.sim.clients;
