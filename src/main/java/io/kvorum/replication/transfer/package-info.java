/**
 * Transfers to a node the key ranges that it gained in a change of members. Start at {@code RangeTransfer}. The steps:
 *
 * <ol>
 *   <li>The <em>settled</em> topology is the last one under which the node is known to hold all its ranges.
 *       {@code Holdings} computes which ranges the node has gained since, and which nodes may have them.
 *   <li>The node stops serving reads of those ranges ({@code ReadGate}), and takes a new actor.
 *   <li>It pulls from all sources in parallel, page by page ({@code TransferRun}). A large source sends only the
 *       records that this node lacks ({@code DifferencePull}).
 *   <li>Once enough sources have delivered everything, it serves reads again and saves the topology as settled. It
 *       keeps pulling from the remaining sources in the background.
 * </ol>
 *
 * <p>A move needs no gate: {@code MoveCopy} pulls from all current replicas while they still serve the keys.
 *
 * <p>The invariants:
 *
 * <ol>
 *   <li>Enough sources means all but W - 1. Every acknowledged write is on W replicas, so at least one of those sources
 *       had it. Sources are also counted per range, among the nodes that may hold the range ({@code PossibleHolders}).
 *   <li>That one source may have lost its own data, or may have yet to receive a former member's records. A source
 *       therefore counts only once it holds all its ranges, and never if it left before that ({@code SkippedEpochs}).
 *   <li>An unresponsive departed source is not awaited if the members hold all that it had. A node that lost data does
 *       not even ask it then, because it may hold values whose tombstones have since been purged.
 *   <li>No acknowledged write slips past the pull. Sources learn the current topology before they deliver anything, and
 *       a write that was in flight under the old topology is checked against the new replicas when it ends
 *       ({@code MovedReplicas}). A departed source whose level is too low cannot learn the topology, so it delivers its
 *       records but does not count.
 *   <li>All pages of a pull come from one incarnation and state of the source ({@code TransferCursors}). A page that is
 *       requested again is read again, so no record is in transit for longer than one call. The same holds for the
 *       digests that let a pull skip records ({@code TransferOffer}).
 *   <li>After a switch, a node holds its ranges only if its settled topology names that move. A replica of the next
 *       layout that has lost data serves no reads until the move has ended, because it cannot know which layout to ask.
 * </ol>
 *
 * <p>A removed node keeps its data files, apart from reserved keys. It hands over only records younger than half of
 * {@code tombstones.keepSeconds} that have no older sibling, because anything older might have been deleted since.
 *
 * <h2>Which sources count</h2>
 *
 * <p>The possible holders are the replicas when all members were last settled, plus any node that may have been one
 * since ({@code PossibleHolders}). Unless tombstones are kept forever, W counts as at most a majority here, for the
 * sake of the check of old files. Counting per range means that dead nodes delay only keys that W of them might hold. A
 * node that lost data asks all members, and any other node only the possible holders.
 *
 * <p>The first member records when all have settled, as does every switch, and nodes that left earlier are not asked.
 *
 * <p>A source counts if it has the same member list, and holds everything assigned to it up to the request's
 * {@code since}. Three kinds of source do not count:
 *
 * <ul>
 *   <li><b>Temporarily incomplete sources</b> are themselves recovering or receiving, and are asked again. Once all
 *       possible holders of a range have responded, no node has more, and the receiver stops waiting for it. From level
 *       7, a source that is receiving but has lost nothing answers {@code gaining}, and counts for its ranges, because
 *       its own sources are possible holders too. Newcomers therefore never wait for each other.
 *   <li><b>Permanently incomplete sources</b> were superseded or removed before finishing their own transfer. They
 *       answer {@code passed_over}.
 *   <li><b>Departed sources below the current level</b> cannot fetch the member list, and answer
 *       {@code foreign_cluster}. The receiver retries without {@code X-Kvorum-Address}, takes the records and treats
 *       them as {@code passed_over}.
 * </ul>
 *
 * <p>Members can substitute for an unresponsive departed node. Each of a write's W replicas is still a member or has a
 * successor, one of which may be the receiver. All but W - 2 members must therefore confirm that they are settled and
 * deliver again, since earlier pages may predate their own transfers. With W=1 there is no substitute, and the receiver
 * gives up after about five minutes.
 *
 * <p>It stops asking at once if the departed node never ran. Every member must say that it knows no incarnation of any
 * node that has left since all last settled, and none may be recovering from a loss.
 *
 * <p>A departed node still holds values whose tombstones may have been purged since. A node that lost data therefore
 * asks it only if a member is incomplete too, or if N is 1.
 *
 * <h2>Large sources</h2>
 *
 * <p>The receiver asks each source for a first page ({@code TransferRun}). A source whose whole store fits in one page,
 * of 1,024 records and 1 MiB, just sends it. From level 7, a larger source responds with an <em>offer</em>: its
 * incarnation, whether it holds all its ranges, and its size.
 *
 * <p>The receiver copies a source's ranges whole if a sample shows that it has less than a tenth of their records
 * ({@code BulkCopy}). The bulk copy only saves work. It is there because a scan in key order is much cheaper per record
 * than lookups. A source that is asked for less than a sixteenth of its records looks them up in ring order instead.
 * Each page costs a call and an fsync, so a disk source joins up to eight slices into one page. A page is full at about
 * 2 MiB or 2,048 records. After 100 ms the source sends what it has.
 *
 * <ul>
 *   <li>Every source is compared, except in ranges that it has just sent from their first key to their last. This
 *       prevents a wrong position or a cut copy leaving a gap.
 *   <li>Digests count only between two equal offers. This prevents a source that lost its disk meanwhile appearing to
 *       have nothing more.
 *   <li>A source makes its offer only once it has the receiver's member list. This prevents missing a write that it
 *       acknowledged under the old list.
 *   <li>Sources are compared one at a time. This prevents each of them sending the same missing records.
 *   <li>A node that has left gets the first turn, and is called every ten seconds while it waits. This prevents the
 *       members ending the transfer before its {@code w=1} writes have arrived, or refusing its calls.
 *   <li>A source that is still receiving claims nothing, and is compared again only when its state changes. This
 *       prevents copying from a source that has little, and scanning while both nodes fill.
 *   <li>A page that is requested again is read again ({@code StoreWalks}). This prevents a cached copy bringing back a
 *       key whose tombstone was purged meanwhile.
 *   <li>A joining node runs no anti-entropy during its move, and a change of members restarts any comparison. This
 *       prevents a partial copy, or a former replica that is cleaning up, being compared record by record.
 *   <li>A node computes no digests for anti-entropy while it receives those ranges. This prevents repairs sending what
 *       the transfer is about to bring.
 * </ul>
 *
 * <h2>Resuming</h2>
 *
 * <p>A failed page is requested again with its cursor. After three failures in a row, or a restart of either side, the
 * source gives up its claim and starts over with a new offer. Little is repeated, because the receiver's own records
 * show what has arrived.
 *
 * <p>A copy in key order also keeps its last key in {@code transfer.json} ({@code CopyPositions}), written at most once
 * a second. Any disk node that holds the ranges can continue after that key. The position is ignored if the sample does
 * not fit it, as after a move that was called off. A memory node has no key order, so it is copied in up to 16 pieces
 * of the ring. The comparison finds the rest of an interrupted piece.
 *
 * <h2>Limits</h2>
 *
 * <ul>
 *   <li>Below level 7, every source sends all its records of the ranges. Such a pull starts over when either node
 *       restarts, when the ranges or the source's state change ({@code TransferCursors}), or when the source has
 *       dropped the scan after a day or to stay within 32 scans. With a node older than 0.4.0, it starts over after any
 *       failure.
 *   <li>A slow source delays the ranges that it has claimed, and the other sources' turns, for as long as it responds.
 *   <li>A node that holds between a tenth and most of its records, without a position, gets the rest by lookups. That
 *       is slower than an empty node's bulk copy, especially from a memory node, which examines all its keys for every
 *       16,384 differing ranges.
 *   <li>Digests do not say which record is newer. A node that has left therefore also sends the keys that were
 *       overwritten since.
 *   <li>Like anti-entropy, the comparison goes by hashes of dots and key attributes. It cannot tell a value from the
 *       tombstone that a node without level 7 left when it set the value aside. Two equal records without dots in one
 *       bucket hide each other.
 * </ul>
 */
package io.kvorum.replication.transfer;
