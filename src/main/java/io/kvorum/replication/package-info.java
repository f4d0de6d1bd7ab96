/**
 * The coordinator, which fans a request out to the key's replicas, tallies their responses, responds to the client and
 * repairs stale replicas. The pure packages make every decision and the ports perform every effect, so a whole cluster
 * of coordinators can run in one thread on virtual time.
 *
 * <p>Each of these subpackages has a {@link io.kvorum.replication.Subsystem}, and may use the subpackages listed before
 * it: {@code transfer}, {@code members}, {@code paxos}, {@code moves}, {@code repair}, {@code quarantine}, {@code purge}.
 * The types that they share are in this package, {@code walk}, {@code digest} and {@code trust}, and depend on none of them. Among those,
 * {@link io.kvorum.replication.Layout} gives a request its preference list and quorum. The subpackages {@code status} and
 * {@code explain} only describe the cluster, and are not subsystems.
 *
 * <p>Package rule: may use Vert.x {@code Future} and {@code Promise} and nothing else of Vert.x; time comes from
 * {@link io.kvorum.port.Clock} and {@link io.kvorum.port.Scheduler}, never from {@code Future.timeout}.
 *
 * <p>Everything here is single-threaded: it is called on, and calls back on, the coordinator's event loop.
 *
 * <p>Background work gets a {@link io.kvorum.replication.BackgroundContext}, and stops when its
 * {@link io.kvorum.replication.Scope} closes. A pass, search or pull that can be abandoned earlier runs in a child scope.
 *
 * <h2>Memory for peers that are down</h2>
 *
 * <p>These limits are shared by all peers that are down or frozen. The <em>backlog limit</em> is half of a loop's
 * budget for large reads, from 8 to 64 MiB, so it shrinks as records fill the heap.
 *
 * <table>
 * <caption>Memory for peers that are down</caption>
 * <tr><th>What</th><th>Limit</th><th>Beyond it</th></tr>
 * <tr><td>hints, which hold values without their encoding</td>
 *     <td>one backlog limit for the node, and {@code limits.hintRecords} for each peer</td>
 *     <td>the largest queue loses its oldest hint, and anti-entropy becomes due. A node's hints for itself go
 *         last</td></tr>
 * <tr><td>hints being delivered</td>
 *     <td>half of the backlog limit, or one hint for each peer</td>
 *     <td>the rest waits for the next round</td></tr>
 * <tr><td>calls, queued or unanswered ({@code CallBacklog})</td>
 *     <td>one backlog limit for each loop</td>
 *     <td>a suspected or sick peer that itself holds 1/32 of the limit gets no more, so its writes become hints. At
 *         twice the limit, no such peer gets more. At four times the limit, no queue grows</td></tr>
 * <tr><td>the body of a call</td>
 *     <td>the call's timeout</td>
 *     <td>the connection is closed, without waiting for the peer to read</td></tr>
 * </table>
 *
 * <h2>Abandoned writes</h2>
 *
 * <p>A client without ids gives up on a write by closing its connection. Just before assigning the timestamp, a node
 * drops a write if its connection has closed, its deadline has passed, or it waited through a long pause of the node.
 * An abandoned write can still overwrite a later one in five cases:
 *
 * <ul>
 *   <li>The network or a proxy delivers it late.
 *   <li>The node pauses just after that check.
 *   <li>The node had already forwarded it, because it is no replica or the key is busy.
 *   <li>The node's clock is ahead by more than the client waited.
 *   <li>The node is older than 0.5.0.
 * </ul>
 *
 * <h2>Deferred copies</h2>
 *
 * <p>With eight or more writes in flight, the coordinator immediately calls only enough peers to reach W
 * ({@code WriteFanOut}, {@code BusyThresholds}). The other copies wait for the next call to their peer, which
 * subsequent writes then prefer. With N=3 and W=2, this halves the calls and saves fsyncs. A copy waits up to 10 ms. If
 * its peer is slow, it waits up to twice the usual response time, within a tenth of {@code quorum.peerTimeoutMs}.
 *
 * <p>The cost is that much replica lag, or latency if the chosen peer stalls. A failure sends deferred copies
 * immediately. Nothing is deferred with W=1 or during a move, and a peer does not count towards W here if it is
 * suspected, down or over twice as slow as another.
 *
 * <p>With four or more reads in flight, the fetches for read repair wait likewise ({@code DeferredCalls}).
 *
 * <h2>Suspected nodes</h2>
 *
 * <p>A frozen node keeps its connections open. The failure detector ({@code PeerHealth}) therefore marks it down only
 * after a timeout, and not even then if it answers other calls as a healthy node. The node becomes <em>suspected</em>
 * sooner: after ignoring pending calls for four typical round trips, and at least 100 ms. Suspicion affects only
 * routing. The node still receives every record, and any response clears it.
 *
 * <p>A write already forwarded to a suspected node is repeated at another replica. Without ids, it waits for its
 * deadline and has an unknown outcome. This mainly affects clusters larger than N, where routing by key avoids the hop.
 *
 * <p>A read is hedged once a replica takes over twice the recent 95th percentile ({@code HedgeDelay}).
 *
 * <h2>Large values</h2>
 *
 * <p>One megabyte could delay thousands of small requests, which share its loop, log and connections.
 *
 * <ul>
 *   <li>Writes over 64 KiB are admitted a megabyte at a time, for at most 100 ms each ({@code LargeWriteLimiter}). They
 *       travel in separate calls ({@code PeerLink}).
 *   <li>Values are checked and escaped as bytes ({@code FastJson}, {@code FastReader}, {@code FastDocument}). Large
 *       ones keep their digests, and reach the Java client unencoded ({@code DetachedForm}). Batches have no such form,
 *       so the client sends reads alone while most find 32 KiB, or less if it is text with many escapes
 *       ({@code ReadSizes}).
 *   <li>{@code BodyMemory} limits bodies and large responses. Peer fetches are split at {@code limits.batchBytes}.
 *   <li>Large reads reserve eight times the local record's size, since replicas may differ, until the last replica
 *       responds ({@code LargeReads}).
 * </ul>
 */
package io.kvorum.replication;
