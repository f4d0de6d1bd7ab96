/**
 * Membership and failure detection, as values and decisions without any I/O. Start at {@code Topology}, the member list
 * that nodes gossip. {@code VoterLists} and {@code ElectedLayout} hold what changes only by consensus.
 *
 * <p>{@code PeerHealth} detects a failed peer, {@code Incarnations} lost data, and {@code ClusterClock} a wrong clock.
 * {@code Levels} negotiates the format version.
 *
 * <p>Package rule: pure; imports {@code failure}, {@code text}, {@code json}, {@code port}, {@code version},
 * {@code ring} and {@code quorum}, and Jackson's streaming API.
 *
 * @see <a href="../../../../../docs/internals/membership.md">Membership</a>
 */
package io.kvorum.cluster;
