/**
 * Interfaces for time, timers, randomness, the disk and blocking work. Each has a real implementation in
 * {@code runtime} and a simulated one in the tests, so a whole cluster can run deterministically in one thread.
 *
 * <p>Package rule: pure interfaces, which {@code storage} and other pure logic may use; no Vert.x, {@code java.net} or
 * threads.
 */
package io.kvorum.port;
