/**
 * Keeps purged values from coming back when a node starts on <em>old files</em>: an earlier copy of its data, such as a disk that was
 * rolled back. Such files may hold values whose tombstones have since been purged everywhere. Begin at {@code OldFiles}. The steps:
 *
 * <ol>
 *   <li>A running node advances its incarnation as its log grows, and the members remember the latest one ({@code IncarnationAdvance}).
 *   <li>A node that starts with an earlier incarnation than a member remembers is quarantined. It compares each of its values with the
 *       other replicas and with their purge horizons, which say how far they have purged ({@code Quarantine}, {@code PurgeStatus}).
 *   <li>A value that appears to have been purged is saved in a file, and then replaced by a tombstone.
 * </ol>
 *
 * <p>The invariants:
 *
 * <ol>
 *   <li>A node agrees to a purge only if the members that would not recognize its files from before the delete hold none of the keys, and
 *       are too few to vouch for them ({@code IncarnationAdvance}).
 *   <li>A node on old files gives out no record before {@code Quarantine} has checked them.
 *   <li>The check sets a value aside only if so many replicas lack it that it was either deleted or never acknowledged by a majority
 *       ({@code PurgeEvidence}). Replicas that have lost data do not count ({@code Witnesses}).
 *   <li>The check keeps a value that may have been purged only if another member has lost data too. In any other doubt it waits.
 * </ol>
 *
 * <h2>Recognizing old files</h2>
 *
 * <p>From level 6, an incarnation advances every three seconds while the log grows ({@code IncarnationAdvance}), which
 * exposes a snapshot of a running node. Members persist these advances in the background, and before they report their
 * purge status. A node therefore asks for that status before it agrees to a purge, and agrees only if enough members
 * would recognize its earlier files.
 *
 * <p>Below level 7, enough means all. From then on, it means the holders of the keys, and so many others that fewer
 * than half of the members remain. That is measured by the shortest list that each of those may still have
 * ({@code KeyHolders.canDoWithout}).
 *
 * <p>A member that missed a purge finds nothing wrong with files from before it. {@code Vouchers} therefore decides
 * what a restarted node serves:
 *
 * <table>
 * <caption>Recognizing old files</caption>
 * <tr><th>Members that knew the node, and find nothing wrong</th><th>The node serves</th></tr>
 * <tr><td>one below level 7, or any one if the node keeps tombstones forever</td><td>all its keys</td></tr>
 * <tr><td>another replica, if the only changes since the files were joins without a move</td>
 *     <td>the ranges that the two share. With at most N members, these are all</td></tr>
 * <tr><td>a majority, counting the node, of all nodes that have been members since the files</td>
 *     <td>all its keys</td></tr>
 * <tr><td>one, if all members have responded and none has left since the files</td><td>all its keys</td></tr>
 * </table>
 *
 * <p>Above level 6, a member counts once the node has caught up with its member list, since the list in old files may
 * be shorter. A node that serves only some ranges hands over no records, elects no voters and is not ready.
 *
 * <p>The node checks its files as a precaution if a majority responds but cannot vouch. It also does so after a move or
 * a departure that it missed. The check ends early once enough members vouch.
 *
 * <p>A start takes the member list on disk for that of the files. Until enough members have vouched, a node therefore
 * marks its files for a check in {@code lives.json} before it saves a list with other replicas. If it stops before they
 * vouch, the next start runs the check.
 *
 * <p>Empty and damaged disks follow these rules:
 *
 * <ul>
 *   <li><b>A new node</b> needs all but W - 1 members, and at least W - 1, to say that they never knew it. If more
 *       disks are lost at once, their nodes can mistake each other for a new cluster. A node that has files first gives
 *       the other members {@code quorum.peerTimeoutMs} to respond.
 *   <li><b>A new node without ranges,</b> such as a joining one, needs only a majority of the others, since it will
 *       also hear from each range's holders. A lost zone thus need not block it.
 *   <li><b>A node that lost data</b> refetches its ranges, with one extra source because its own copy counted towards
 *       W. It records the loss before its new incarnation, so a crash cannot hide it.
 *   <li><b>An old disk copy</b> goes unnoticed by members that missed, or have lost, the incarnations after the copy.
 *       Without {@code lives.json}, every member that knew the node detects it.
 * </ul>
 *
 * <h2>Checking them</h2>
 *
 * <p>With siblings, a node on old files writes no key that has values, from the moment it starts. {@code lives.json}
 * carries this state across crashes. A member that joined while the node was down cannot vouch for its files, so the
 * check also runs until enough older members do. The check first fetches the present member list, and is repeated if
 * the members change meanwhile.
 *
 * <p>No purge asks a removed node, so its files get the same check when it becomes a member again without a move
 * ({@code Rejoin}). It marks them before it saves that member list. With N=1, the members that took its keys over are
 * the witnesses, provided that the handover had ended.
 *
 * <p>Before agreeing to a purge, each holder raises its {@code PurgeHorizon}. A node that receives key ranges inherits
 * the horizons of its sources. A <em>witness</em> is another replica that has lost nothing, and has heard every member
 * since its start. {@code PurgeEvidence} decides for each value:
 *
 * <table>
 * <caption>Checking them</caption>
 * <tr><th>The other replicas</th><th>The value</th></tr>
 * <tr><td>one holds it, or an earlier value</td><td>stays</td></tr>
 * <tr><td>one is unresponsive or still receiving</td><td>waits</td></tr>
 * <tr><td>no horizon reaches it</td><td>stays</td></tr>
 * <tr><td>enough witnesses lack it</td><td>is appended to a file, and replaced by a tombstone with its dot</td></tr>
 * <tr><td>too few can be witnesses, because other members have lost data</td><td>stays, with a warning</td></tr>
 * <tr><td>too few can be witnesses, because a former member never handed over</td><td>waits for the operator</td></tr>
 * </table>
 *
 * <p>Enough witnesses means N - W + 1, with W counted as at most a majority, or else all the other replicas. Every
 * write that W replicas acknowledged reached at least one of them.
 *
 * <ul>
 *   <li><b>Replicas that have lost data abstain</b> ({@code Witnesses}) if they are on old files, or can only be
 *       rebuilt from them. Waiting would deadlock.
 *   <li><b>A newcomer that waits only for the old files</b> has received all that others hold. It is a witness unless
 *       another member lost data, or a source is missing: a write that only the old files and that source acknowledged
 *       looks exactly like a purged one.
 *   <li><b>Beside a few silent members,</b> a replica that has restarted since cannot have heard them all. It is a
 *       witness for the values that its own horizon reaches. A silent replica is not awaited if no horizon of those
 *       that serve the key reaches the value.
 *   <li><b>No purge is attempted</b> while a member checks old files, or too many are silent ({@code PurgePermit}). The
 *       attempt would raise horizons past what was merely lost.
 *   <li><b>A horizon records when its cluster began,</b> so a cluster that was founded anew does not disown a copy from
 *       its predecessor.
 * </ul>
 *
 * <p>From 512 values on, files of level 7 are first compared by digests ({@code QuarantineSearch}), and the check asks
 * only about records that differ. A record is skipped if every replica that serves all its keys holds it too, and there
 * is at least one. Other ranges are checked record by record until such a replica appears.
 *
 * <ul>
 *   <li>A replica counts only if its status allows it before and after each step, and it has not restarted in between.
 *       This prevents two nodes on old files vouching for each other.
 *   <li>Setting a value aside raises the counter of the actor {@code set-aside} in the key's context. This prevents a
 *       later check taking that tombstone for its value, since digests cover only dots.
 *   <li>Files below level 7 are checked record by record. This prevents the same with a tombstone that 0.5.0 has left.
 *   <li>An unconfirmed node notes the level of its files in {@code lives.json} before it uses level 7. This prevents a
 *       restart during the check making them look newer.
 * </ul>
 */
package io.kvorum.replication.quarantine;
