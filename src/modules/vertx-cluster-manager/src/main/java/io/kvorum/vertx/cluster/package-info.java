/**
 * A Vert.x cluster manager that keeps its state in Kvorum. Applications use only
 * {@link io.kvorum.vertx.cluster.KvorumClusterManager}.
 *
 * <p>Each Vert.x instance is a <em>member</em>. All keys lie under {@code vertx/NAME/}:
 *
 * <ul>
 *   <li>{@code members} is the member list, changed only by compare-and-set. It alone says who is a member.
 *   <li>{@code members/ID} is a member's heartbeat: a sequence number, its event bus address, and the revision of each
 *       of its segments.
 *   <li>{@code subscriptions/ID/N} is a segment, which holds up to 64 of the member's subscriptions.
 * </ul>
 *
 * <p>A member writes its changed segments and then its heartbeat, at each change and five times per member timeout.
 * As often, it reads the list and all heartbeats, and then the segments that have a new revision. A watch only brings
 * the same news sooner.
 *
 * <ol>
 *   <li>Only a member writes or deletes its own keys. They expire long after its last write, which merely frees space.
 *   <li>A subscription counts exactly while its member is on the list. An absent or unreadable key removes nothing.
 *   <li>A member removes another from the list only after five rounds in a row in which it wrote its own heartbeat,
 *       and found the other's unchanged. An outage of the store, or a pause of the observer, adds no rounds.
 *   <li>A member that finds itself removed rewrites its keys, and then adds itself again.
 *   <li>The list names its latest changes, so all members see the same joins and leaves in the same order.
 *   <li>A newcomer joins only once it has seen a member alive. If all are dead, it founds the cluster anew, so that it
 *       inherits neither their subscriptions nor their HA deployments.
 * </ol>
 */
package io.kvorum.vertx.cluster;
