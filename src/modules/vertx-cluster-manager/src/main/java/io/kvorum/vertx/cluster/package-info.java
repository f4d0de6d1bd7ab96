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
 *   <li>{@code locks/LOCK} is a lock's owner key, which names the member that has it.
 * </ul>
 *
 * <p>A member writes its changed segments and then its heartbeat, at each change and at least five times per member timeout.
 * As often, it reads the list and all heartbeats, and then the segments that have a new revision. A watch only brings
 * the same news sooner.
 *
 * <ol>
 *   <li>Only a member writes or deletes its own keys. They expire long after its last write, which merely frees space.
 *   <li>A subscription counts exactly while its member is on the list. An absent or unreadable key removes nothing.
 *   <li>A member removes another from the list only after that one's timeout, counted in rounds in which it wrote
 *       its own heartbeat and found the other's unchanged. An outage of the store, or a pause of the observer, adds no rounds.
 *   <li>A member that finds itself removed rewrites its keys, and then adds itself again.
 *   <li>The list names its latest changes, so all members see the same joins and leaves in the same order.
 *   <li>A newcomer joins only once it has seen a member alive. If all are dead, it founds the cluster anew, so that it
 *       inherits neither their subscriptions nor their HA deployments.
 * </ol>
 *
 * <h2>Locks</h2>
 *
 * <p>A lock has two keys, both changed only by compare-and-set. The <em>lock key</em>, {@code lock:NAME/LOCK}, is that
 * of every Kvorum client, and of members of 0.6.0. It excludes them all, and the timestamp of its first write is the
 * token, so tokens rise. But it expires in an outage. The <em>owner key</em> does not, and a member takes it first.
 *
 * <p><b>An outage hands nothing over.</b> A member replaces another's owner key only if the lock key is gone and the
 * owner is off the list. With an explicit lease, ten seconds' worth of silent rounds do instead. An outage causes neither
 * a removal nor a round. Afterwards the holder writes its lock key again.
 *
 * <p><b>A dead holder's lock is free with its removal.</b> A removed member may be alive, frozen or cut off, so the
 * removal alone proves nothing. A contender reads the lock key and then the heartbeat. If it has known that heartbeat for
 * the time that the owner key names, it deletes the version of the lock key that it read. It never does so to an
 * explicit lease, or to a lock key without an owner key.
 *
 * <p><b>{@code isHeld()} is false by then.</b> Each acknowledged heartbeat gives its member a shorter lease than that
 * time, counted from when it was sent. The contender's read thus falls into a gap in that lease. {@code isHeld()} demands
 * that there was no gap since the lock key was last written. A write after the gap and the contender's delete expect the
 * same version, so only one succeeds. {@code isHeld()} also demands that the lock key's own lease lasts, and that the key
 * has never expired, because any client may have taken it then. No two machines' clocks are compared.
 * The exception is a machine whose monotonic clock stops in sleep. It renews its locks when its wall clock leaps ahead,
 * and learns of a loss from the answer.
 *
 * <p><b>Nothing stays locked.</b> A lock is released once the application has been told of its loss. A release is
 * repeated until it succeeds. After a write without an answer, the member looks for that write for a quarter of an hour,
 * and removes it. The owner key of a dead member goes with the next acquisition, or after a week.
 *
 * <h2>Costs</h2>
 *
 * <p>A registration writes two small keys, and every other member reads one. Concurrent registrations share these, and
 * local consumers need none.
 *
 * <p>Each member reads every member's heartbeat every 2 seconds, or five times per shorter timeout: 450 reads a second
 * for 30 members. It also does so before its first message to an address, even one with a local consumer, and twice for
 * each message that finds no consumer. {@code setLocalOnly} avoids that. Such messages share the reads, which stay
 * below 10,000 a second for the whole cluster.
 *
 * <p>A held lock costs a linearizable read and a conditional write every 4 seconds, or every 7 with a member timeout
 * below the default. If the store cannot keep up with that, {@code isHeld()} turns false. At the slower pace, one
 * overloaded node kept 3,000 locks, but not 10,000.
 *
 * <p>A member sends 256 calls at a time, and queues up to 250,000. If Kvorum stops answering, the queued ones fail
 * together.
 *
 * <h2>Waits</h2>
 *
 * <p>If Kvorum is slow, the first message to an address waits up to a second. If no consumer is known yet, it waits up
 * to 20 seconds. {@code NO_HANDLERS} always comes from a fresh read of the store, if that works.
 *
 * <p>A member that closes while Kvorum is down gives up after 3 seconds. Calls in a verticle's own {@code stop()} take
 * the client's timeout.
 *
 * <p>A member that restarts at the same host and port takes the dead one's place at once, and gets each publish once.
 */
package io.kvorum.vertx.cluster;
