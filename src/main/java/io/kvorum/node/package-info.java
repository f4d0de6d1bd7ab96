/**
 * A running node: four verticles that wire and delegate, and the order in which they start and stop.
 *
 * <p>Package rule: this package connects the other packages and makes no decisions of its own. By default a node's
 * verticles share one event loop, because a hop between threads costs more than the work itself; {@code EventLoops}
 * adds front loops on large machines. In an application's Vert.x instance the verticles may run on any loop, so they
 * communicate only over the event bus.
 *
 * <h2>Threads</h2>
 *
 * <p>Disk I/O has its own thread. The disk engine adds one for its store, and a pool of readers.
 *
 * <p>With more loops, each front loop has an HTTP server and a coordinator ({@code FrontVerticle}). Anything that could
 * lose data stays on the home loop, where {@code HomeService} answers {@code FrontMessages}. A front loop:
 *
 * <ul>
 *   <li>delegates rounds, and requests that wait for startup, levels or clocks, so that each key has one queue;
 *   <li>has its own peer connections, but shares peer health with the whole node ({@code FrontLinks});
 *   <li>counts a response with new membership information only after the home loop has applied it, so that
 *       acknowledgements refer to current replicas;
 *   <li>creates no writes while the actor changes, and passes hints to the home loop's single queue per peer.
 * </ul>
 *
 * <p>Embedded verticles may each run on a different loop, so nearly all state is confined to one. Messages are
 * immutable records, safely published by the queues between threads. Responses are flushed together at the end of each
 * loop turn ({@code Connections}), in one system call with io_uring.
 *
 * <p>Shared state follows these rules:
 *
 * <table>
 * <caption>Threads</caption>
 * <tr><th>State</th><th>Rule</th><th>Test</th></tr>
 * <tr><td>Files, {@code SegmentWriter}, {@code SnapshotWriter}, {@code Recovery}</td>
 *     <td>one thread at a time; the loop reads only in completion callbacks, and the log has one task in flight</td>
 *     <td>{@code DiskWorkThreadsTest}, {@code OverwriteTest}</td></tr>
 * <tr><td>{@code Store}, {@code Wal}, {@code Minter}, {@code SpaceGuard}</td>
 *     <td>confined to the storage loop; submitted batches are immutable</td>
 *     <td>{@code StorageOnFilesTest}</td></tr>
 * <tr><td>Key count, snapshot records and actors</td>
 *     <td>volatile count, immutable bytes, append-only actor list</td>
 *     <td>{@code StoreThreadsTest}</td></tr>
 * <tr><td>Encoded {@code Record}, {@code Ring} tables</td>
 *     <td>built lazily, possibly twice, and published by one volatile write</td>
 *     <td>{@code FastLineTest}, {@code RingThreadsTest}</td></tr>
 * <tr><td>{@code ReadGate}, {@code NodeView}</td>
 *     <td>single writer, volatile immutable values; the gate changes first</td>
 *     <td>{@code ReadGateThreadsTest}, {@code RangeTransferNodesTest}</td></tr>
 * <tr><td>Scraped sizes of {@code PeerBatcher}, {@code HintedHandoff}, {@code LargeReads}</td>
 *     <td>single writer, volatile numbers</td>
 *     <td>{@code ScrapedStateTest}, {@code PeerBatcherThreadsTest}, {@code LargeReadsThreadsTest}</td></tr>
 * <tr><td>Peer links, hint queues</td><td>concurrent sorted maps</td><td>{@code NodeThreadsTest}</td></tr>
 * <tr><td>{@code FileDisk} directory ownership</td>
 *     <td>concurrent set, entered before opening and left after closing</td>
 *     <td>{@code FileDiskThreadsTest}</td></tr>
 * <tr><td>{@code Peer} health</td><td>lock; one volatile read while up</td><td>{@code FrontLinksTest}</td></tr>
 * <tr><td>{@code VertxBus}, {@code TakenCalls}, {@code Node} shutdown</td>
 *     <td>lock</td>
 *     <td>{@code VertxBusThreadsTest}, {@code TakenCallsThreadsTest}, {@code NodeThreadsTest}</td></tr>
 * <tr><td>{@code VertxNodes}</td><td>lock</td><td>{@code EmbeddedLifecycleTest}</td></tr>
 * <tr><td>Client {@code Endpoints}</td>
 *     <td>immutable map replaced under a lock</td>
 *     <td>{@code EndpointsThreadsTest}</td></tr>
 * <tr><td>{@code KvMirror}</td>
 *     <td>single writer, concurrent map, volatile status</td>
 *     <td>{@code KvMirrorTest}, {@code NemesisIT}</td></tr>
 * <tr><td>Log lines</td><td>bounded queue</td><td>{@code LoggingTest}</td></tr>
 * </table>
 *
 * <p>Meters use atomics. {@code PathMeters}, {@code PeerGate} and {@code RequestIds} are confined to their server's
 * loop.
 */
package io.kvorum.node;
