/**
 * Membership and failure detection, as values and decisions without any I/O.
 *
 * <ul>
 *   <li>{@link io.kvorum.cluster.Topology} is the member list. Nodes gossip it, and converge on the same list whatever
 *       the order of their merges. {@link io.kvorum.cluster.BootstrapDecision} decides which list a starting node
 *       begins with.
 *   <li>{@link io.kvorum.cluster.PeerHealth} is the failure detector, which decides from the outcomes of calls whether
 *       a peer is up.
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
 */
package io.kvorum.cluster;
