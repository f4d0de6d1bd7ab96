/** Readable scenarios that show the messages of a protocol, as the simulated nodes send them. */
package io.kvorum.sim.scenarios;
