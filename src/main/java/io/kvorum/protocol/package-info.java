/**
 * The HTTP protocol between nodes. Start at {@code PeerCalls}, the table of all calls. One codec both encodes and
 * decodes each format, except that records and topologies are encoded by {@code version} and {@code cluster}.
 *
 * <p>Package rule: stateless, thread-safe and free of I/O. {@code peer} sends the requests, and {@code http} serves
 * them.
 *
 * @see <a href="../../../../../docs/internals/wire-protocol.md">src/docs/internals/wire-protocol.md</a>
 */
package io.kvorum.protocol;
