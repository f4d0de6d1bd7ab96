/**
 * Fault injection with real processes. Start at {@code NemesisIT}. Each node runs in its own network namespace, and
 * suffers kills, pauses, partitions, slow links, full disks, failing fsyncs and clock skew. {@code io.kvorum.check}
 * verifies the clients' history. A seed determines the fault schedule, measured in client calls, but real timing varies
 * between runs.
 *
 * <p>The rolling upgrade tests reuse the clients and checkers, and need only loopback.
 */
package io.kvorum.nemesis;
