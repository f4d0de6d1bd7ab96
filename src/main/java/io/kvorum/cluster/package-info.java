/**
 * Membership and failure detection, as values and decisions without any I/O.
 *
 * <ul>
 *   <li>{@link io.kvorum.cluster.Topology} is the member list. Nodes gossip it, and converge on the same list whatever
 *       the order of their merges. {@link io.kvorum.cluster.BootstrapDecision} decides which list a starting node
 *       begins with.
 *   <li>{@link io.kvorum.cluster.PeerHealth} is the failure detector, which decides from the outcomes of calls whether
 *       a peer is up. {@link io.kvorum.cluster.Pipelining} decides from their durations how many to keep in flight.
 *   <li>{@link io.kvorum.cluster.VoterLists} name the nodes that take part in Paxos. Unlike the member list, they
 *       change only by consensus.
 *   <li>The <em>layout</em> is the members, their zones, and N, W and R. A {@link io.kvorum.cluster.Move} changes the
 *       layout online, and ends with the <em>switch</em> to the new one. {@link io.kvorum.cluster.ElectedLayout} is
 *       what the voters have decided about it.
 *   <li>{@link io.kvorum.cluster.Incarnations} detect a node that has lost data, {@link io.kvorum.cluster.ClusterClock}
 *       detects a wrong clock, and {@link io.kvorum.cluster.Levels} negotiates the format version.
 * </ul>
 *
 * <p>Package rule: pure; imports {@code failure}, {@code json}, {@code port}, {@code version}, {@code ring} and
 * {@code quorum}, and Jackson's streaming API.
 *
 * <h2>Large clusters</h2>
 *
 * <p>{@code LostZoneIT} runs 12 nodes in three zones on one machine, with a JVM for each zone, few keys, raised
 * timeouts and half the usual pings. It kills one zone, replaces it by the runbook, and grows the cluster to 15 nodes.
 *
 * <p>Meanwhile a client that was given one address, in the lost zone, writes, reads, compares and sets, adds, lists,
 * polls and watches. No call may fail, every acknowledged write must remain, and counters must be exact.
 *
 * <p>The simulation injects random faults into clusters of up to 12 nodes, with zones and nodes that stay dead. Larger
 * clusters are simulated only to count their work, with one token for each node, no voters and no random faults:
 *
 * <table>
 * <caption>Large clusters</caption>
 * <tr><th>Count</th><th>6 nodes</th><th>48 nodes</th><th>100 nodes</th><th>Test</th></tr>
 * <tr><td>subscriptions for a long poll</td><td>3</td><td>3</td><td>3</td><td>{@code KeyWatchSchedulesTest}</td></tr>
 * <tr><td>times that calls name a purged key</td>
 *     <td>4.0</td>
 *     <td>4.0</td>
 *     <td>4.0</td>
 *     <td>{@code PurgeCostTest}</td></tr>
 * <tr><td>the same for a key with conditional writes</td>
 *     <td>7.8</td>
 *     <td>8.7</td>
 *     <td></td>
 *     <td>{@code PurgeCostTest}</td></tr>
 * <tr><td>table scans after a restart with nothing missed</td>
 *     <td></td>
 *     <td>0</td>
 *     <td>0</td>
 *     <td>{@code RestartScansTest}</td></tr>
 * </table>
 *
 * <p>{@code .ci/run full simulations} runs all of these. Without {@code full}, it leaves out 100 nodes, and counts
 * purges only up to 12.
 *
 * <h2>What grows with the members</h2>
 *
 * <table>
 * <caption>What grows with the members</caption>
 * <tr><th>For each node</th><th>Grows by</th></tr>
 * <tr><td>Pings</td><td>two a second to each member, and as many from it</td></tr>
 * <tr><td>Connections</td><td>at least one to and from each member</td></tr>
 * <tr><td>The ring</td>
 *     <td>150 tokens for each member, by {@code cluster.vnodes}. It is rebuilt on an event loop when the members
 *         change</td></tr>
 * <tr><td>A list, a prefix watch, {@code cluster status}</td><td>a call or subscription to each member</td></tr>
 * <tr><td>The id of a prefix watch</td><td>16 characters for each member</td></tr>
 * <tr><td>A change of members</td><td>a few reports to each member, each of which lists all members</td></tr>
 * <tr><td>The cost of a call</td><td>smaller batches, because the same traffic is divided among more peers</td></tr>
 * </table>
 *
 * <p>The memory for hints and queued calls does not grow, because all peers share one limit for each. Nor do the calls
 * of a purge, a long poll or a watch of one key.
 *
 * <h2>What would break first at 500 nodes</h2>
 *
 * <p>This follows from the code; nothing of that size has run.
 *
 * <ol>
 *   <li><b>Founding.</b> {@code cluster.peers} and the chart take at most 255 nodes. Others would have to join, up to
 *       1,024 members.
 *   <li><b>Changes of members.</b> The cluster's reports grow with the cube of its size. Each node also rebuilds a ring
 *       of 75,000 tokens, on a loop that serves requests. Peers take a node for down if it pauses beyond
 *       {@code quorum.peerTimeoutMs}.
 *   <li><b>Pings.</b> Each node would send 1,000 a second and answer as many, even when idle, because every node pings
 *       every other.
 *   <li><b>Lists and prefix watches.</b> Each involves 500 nodes, and two dead ones in different zones usually stop it.
 *       A watch's id would have 8,023 characters, which leaves almost none of {@code limits.uriBytes} for its prefix.
 * </ol>
 */
package io.kvorum.cluster;
