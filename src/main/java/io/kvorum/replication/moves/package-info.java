/**
 * Changes N, W, R, the zones and the members while the cluster keeps serving requests. A <em>move</em> leads from one
 * layout to the next:
 *
 * <ol>
 *   <li>The voters elect a list that names the next layout. Each node adds that layout to its member list.
 *   <li>From then on, each request needs a quorum in both layouts.
 *   <li>Each replica of the next layout copies its keys from all their current replicas, and reports when it is done.
 *   <li>The voters elect a list that either switches to the next layout or calls the move off.
 * </ol>
 *
 * <p>From level 7, the voters can declare members <em>absent</em> from a move, at its beginning or later. Steps 3 and 4
 * then do without them.
 *
 * <p>Calling a move off discards what its joining nodes have copied. A move therefore waits for nodes that are down,
 * unless it fails requests that the current layout alone would serve.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A move has exactly one outcome, because switching and calling off compete in one election.
 *   <li>Until the switch, the current layout has every acknowledged write, so calling a move off is always safe.
 *   <li>From the switch on, the next layout has every acknowledged write: earlier writes were copied, and later writes
 *       reached its quorum.
 *   <li>A node that has not heard of the switch still asks a quorum of the next layout, so it either sees the later
 *       writes or learns of the switch.
 *   <li>A joining node holds no records when its move begins, and no record is purged until the move ends, so no
 *       deleted key comes back.
 *   <li>Without the absent members, every key has a quorum in both layouts. All other next replicas of their keys copy
 *       these keys, so invariant 3 holds whatever an absent member has when it returns. It serves the keys that it
 *       has gained only once it has pulled them.
 * </ol>
 *
 * <p>{@link io.kvorum.replication.moves.MovePlanner} decides on the next step, and
 * {@link io.kvorum.replication.moves.Moves} takes it.
 *
 * <h2>Rules</h2>
 *
 * <ul>
 *   <li>Switching and calling off compete in one election. This prevents two sides of a partition deciding differently.
 *   <li>Every request needs a {@code Quorum} in both layouts. This prevents a node unaware of the switch missing newer
 *       writes.
 *   <li>Responses name the durable member list; on a new layout, the request repeats with the same dot. This prevents a
 *       write reaching only old replicas after the copy.
 *   <li>Requests compare layout versions, not only replicas. This prevents missing a change of W.
 *   <li>Replicas copy from <em>all</em> current ones that are not absent, which persist the move first. This prevents
 *       missing a write that few replicas hold.
 *   <li>Continuing replicas also copy if N or W changes. This prevents leaving a write on one replica when five become
 *       three.
 *   <li>The switch waits until every next member that is not absent has copied for this particular move. This prevents
 *       a quorum of empty replicas.
 *   <li>For one maximum request duration after the switch, leavers may send old records and purging pauses. This
 *       prevents their writes failing because of an old sibling.
 *   <li>Nodes that left earlier delegate blocking repair of old values to a member. This prevents their reads failing
 *       when replicas refuse those values.
 *   <li>No records are removed during a move. This prevents the copy resurrecting keys, or an aborted move losing them.
 *   <li>{@code ExpiredValueSweep} keeps running, on joining nodes too. Its tombstones keep the dot and the promise, so
 *       they merge with any copy. This prevents a cache filling up during a long move.
 *   <li>A switch that adds copies starts anti-entropy ({@code Repair}). Otherwise the former replicas hand over what
 *       the new ones lack. This prevents a node that was down during the move lacking those writes for a day.
 * </ul>
 *
 * <h2>Absent members</h2>
 *
 * <p>The voters name a member as absent once it has been down for five seconds when the move begins, or for 15 minutes
 * while it runs ({@code MovePlanner}). The set only grows, and {@code MoveCopy} keeps what it has copied. A joining
 * node is never absent. The wait outlasts a reboot, because an absence causes more copying, and with N=3 the move can
 * seldom spare a second member.
 *
 * <p>An absent member delivers and copies nothing. When it returns, it serves the ranges that it held throughout as
 * soon as its files are verified, and anti-entropy brings them up to date. It first receives the ranges that it gained,
 * from N - W of their other replicas. If it has missed several switches ({@code ElectedLayout.beforeLast}), or the
 * zones have changed, that means all its ranges ({@code Holdings.throughAbsence}). Wrongly naming a running member
 * therefore costs copying, but no safety.
 *
 * <ul>
 *   <li>The absent members are elected. This prevents a switch that skips a member whose keys nobody has copied in its
 *       place.
 *   <li>Without them, each key has W, R, a majority and N - W + 1 replicas in the current layout ({@code MoveQuorums}).
 *       This prevents the copy missing a write, or a node with an old list finding a quorum that has not heard of the
 *       move.
 *   <li>Without them, each key has W, R and a majority in the next layout, and most members are up. This prevents a
 *       write left on fewer than W replicas, or voters that cannot elect.
 *   <li>Continuing replicas also copy every key that has an absent replica in the next layout. This prevents a write
 *       that a leaver acknowledged staying on one node, which a read can miss.
 *   <li>A report counts only for the layout version that it names. This prevents switching before those additional keys
 *       are copied.
 *   <li>The layout names the members absent from the last switch. This prevents such a member taking itself for a lost
 *       disk, and waiting for <em>all</em> other replicas.
 *   <li>A returning member neither serves nor votes on gained ranges until it has pulled them, with the sources'
 *       promise floor and horizon. This prevents an {@code r=one} read missing a {@code w=all} write, or a late message
 *       undoing a purge.
 *   <li>Hints of reserved keys for former replicas are dropped when the member list changes, except for the newcomers
 *       of a switch. This prevents a purged lock reaching such a member before it has the floor.
 *   <li>A voter list names the voters that are down and have nothing to receive ({@code VoterList.absent}), and settles
 *       without them. This prevents lists piling up, purges of reserved keys pausing, and the voter losing its mark.
 *   <li>A joining node trusts its empty disk once most members have never known it. This prevents a lost zone blocking
 *       its replacements.
 * </ul>
 *
 * <p>An absent member keeps the records of ranges that it lost. It does not serve them, and counts as a former replica
 * until it has cleaned up, so their tombstones stay. A member that leaves while absent is never asked for records
 * again.
 *
 * <p>{@code cluster leave} uses a move if another member is down or receiving, or another change is in progress
 * ({@code Departure}). Otherwise the remaining replicas cover for the successor, and the member leaves immediately. It
 * also does so when it is receiving itself, or no move can finish. Beside a dead member, receiving members count as
 * down for that decision, because they may be waiting for it. The command line asks for all this with the header
 * {@code X-Kvorum-Graceful}, which older nodes ignore. Without the header, a leave is immediate.
 *
 * <h2>Calling a move off</h2>
 *
 * <p>Until the switch, the current layout has every acknowledged write, so calling a move off is always safe. It costs
 * the joining nodes their copy, so the voters do it only for these causes. The move begins again after two seconds, or
 * when enough members are back.
 *
 * <table>
 * <caption>Calling a move off</caption>
 * <tr><th>Cause</th><th>Why the move cannot wait</th></tr>
 * <tr><td>A key lacks a quorum for reads, writes or rounds in the next layout, but not in the current one
 *         ({@code MoveQuorums.failsRequests})</td>
 *     <td>the move alone fails these requests</td></tr>
 * <tr><td>A node has no room for its copy</td><td>it fails the writes that it coordinates</td></tr>
 * <tr><td>A node has lost data, or the members change without a move or are confirmed</td>
 *     <td>the voter list must change, and earlier copies and reports may no longer hold</td></tr>
 * <tr><td>A node that the move needs has been down for an hour</td>
 *     <td>purges and later changes wait for the move</td></tr>
 * <tr><td>An operator cancels it, or removes one of its joining nodes</td>
 *     <td>its next layout is no longer wanted</td></tr>
 * </table>
 *
 * <p>Each voter keeps these timeouts in memory ({@code Outages}). It counts downtime only while it reaches most
 * members, so that a voter that was cut off, or is the first to return, does not blame the others. From level 7, a node
 * that starts with {@code --join} during a move waits for the next move, even if members are down, because an immediate
 * join would call the running one off.
 *
 * <h2>Joining nodes</h2>
 *
 * <p>An empty node that asks to join ({@code Applicant}) gets an address in the member list. It can coordinate
 * requests, but has no keys or vote until a move includes it.
 *
 * <ul>
 *   <li>It drops all records before reporting ready, and accepts none outside its move ({@code JoinerReset}). Leftovers
 *       could resurrect deleted keys. More than a page of them goes in a {@code BulkRemoval}, which status shows as a
 *       cleanup.
 *   <li>A departed node can rejoin only after its handover is complete, since it may hold the only copy of a write or
 *       promise.
 *   <li>A node that previously ran alone forgets its member and voter lists. If it has records, it refuses to start
 *       rather than discard them.
 *   <li>A lone member without {@code quorum.n} waits for the newcomers' N, to avoid scattering its only copies.
 * </ul>
 *
 * <h2>Lost disks</h2>
 *
 * <p>A node that loses data during a move cannot know whether the switch has happened. Recovering from the old replicas
 * could miss later writes. A member of the next layout therefore neither serves reads nor recovers until the move ends,
 * and its report calls the move off.
 *
 * <p>After a switch, a node that was not absent trusts its keys only if {@code settled.json} names that move
 * ({@code Holdings.sinceSwitch}). Otherwise a report sent before the loss could make an empty node a replica.
 *
 * <h2>Zones</h2>
 *
 * <p>{@code Ring} takes the first node of each zone clockwise, then the second. Adding nodes can only reduce an
 * existing node's keys, which range transfers rely on.
 *
 * <p>Only clusters that level 5 founders mark as new enable zones automatically, so an upgrade never moves keys.
 * Transfers, lists and watches count replicas per range ({@code Coverage}), so that a lost zone does not stop them.
 *
 * <h2>Timeouts</h2>
 *
 * <p>If all nodes have restarted, or the current layout lacked quorums too, a move that fails requests is called off
 * after a minute instead of three seconds. A node's outages add up until it has stayed up for five minutes, so a crash
 * loop does not hold a move forever.
 *
 * <p>After {@code cluster leave} of a node that is down, the move waits at most a minute for a member, and is called
 * off at once for a joining node. Below level 7, a move is called off after a minute without any node.
 *
 * <p>Requests with {@code w=all} or {@code r=all} need the joining replicas too, and fail while one is down. If half of
 * the members lose their data during a move, they serve no reads until you confirm the members.
 *
 * <h2>Limits</h2>
 *
 * <ul>
 *   <li>An absent member that stays makes its keys' other replicas exchange all of them, even if their replicas do not
 *       change.
 *   <li>Two leaves that reach different nodes at the same moment can together leave fewer than N members. The move then
 *       waits for more nodes.
 *   <li>If the capacity estimate was too low, the move retries until cancelled, backing off to about a minute.
 *   <li>A joining node is not a backup. If a lone member loses its disk before any newcomer learns of the switch, they
 *       drop their copies. It calls the move off only once all of them have responded, or an operator confirms the
 *       members.
 *   <li>Nodes added by {@code cluster join} before naming a zone share one unnamed zone.
 * </ul>
 */
package io.kvorum.replication.moves;
