package io.kvorum.replication.transfer;

import io.kvorum.cluster.CopyPositions;
import io.kvorum.cluster.Member;
import io.kvorum.replication.Scope;
import io.kvorum.replication.digest.BucketScans;
import io.kvorum.replication.digest.Differences;
import io.kvorum.ring.KeyRanges;
import io.kvorum.storage.BadBlock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * One attempt to get everything that a large source holds in some key ranges, while fetching only what this node
 * lacks. The steps:
 *
 * <ol>
 *   <li>Copy in bulk the ranges that this node has hardly any records of, and that no other source is copying.
 *   <li>When no other source is busy, compare digests, and fetch the ranges in which the source has other records.
 *       Ranges that this attempt has copied from their first key to their last are left out.
 *   <li>Ask for a second offer, which proves that the digests came from the incarnation and state of the first.
 * </ol>
 *
 * <p>The first step only saves work. A failed attempt loses nothing, because the next one finds the
 * records that have arrived.
 */
final class DifferencePull {
    /** Keeps a request small. The source remembers the ranges of its last scans. */
    private static final int MAX_RANGES = 16_384;
    /** How long an incomplete source leaves to the others to claim ranges, so that it does not send them first. */
    private static final long INCOMPLETE_WAITS_MILLIS = 1_000;

    /** A member refuses the calls of a node that has left once it has not called that node for a while. */
    private static final long KEEP_ALIVE_MILLIS = 10_000;

    private final Scope scope;
    private final Member source;
    private final boolean hasLeft;
    private final TransferRun.Wanted wanted;
    private final TransferOffer offer;
    private final TransferProgress progress;
    private final RangeTransfer.Ports ports;
    private final Differences.Ports digests;
    private final IntConsumer whenReceived;
    private final Promise<Void> compared = Promise.promise();

    /** The ranges that the source has sent completely during this attempt, which need no comparison. */
    private KeyRanges copiedWhole = KeyRanges.NONE;

    /** The keys in which the source may differ from this node, but whose records it cannot read. */
    private KeyRanges unreadable = KeyRanges.NONE;

    /**
     * Prepares the attempt.
     *
     * @param scope must close when the attempt ends, which gives up the claim or the turn that it still holds
     * @param whenReceived told the number of records in each page that has reached the disk
     */
    DifferencePull(
            Scope scope,
            Member source,
            boolean hasLeft,
            TransferRun.Wanted wanted,
            TransferOffer offer,
            RangeTransfer.Ports ports,
            IntConsumer whenReceived) {
        this.scope = scope;
        this.source = source;
        this.hasLeft = hasLeft;
        this.wanted = wanted;
        this.offer = offer;
        this.progress = wanted.progress();
        this.ports = ports;
        this.digests = ports.digests().apply(source).reportingPolls(scope, () -> progress.advanced(source.id(), 0));
        this.whenReceived = whenReceived;
    }

    /** Yields an empty last page with the source's state, once all its records are on this node's disk. */
    Future<TransferPage> run() {
        if (offer.state() == TransferPage.State.WHOLE) {
            copyOrWait();
        } else {
            scope.after(INCOMPLETE_WAITS_MILLIS, () -> awaitTurn(this::compare));
        }
        return compared.future()
                .recover(this::fetchAllIfDamaged)
                .compose(all -> askForOffer())
                .compose(again -> again.offer() != null && offer.isContinuedBy(again.offer())
                        ? Future.succeededFuture(
                                new TransferPage(List.of(), null, 0, offer.state()).without(unreadable))
                        : Future.failedFuture(TransferCursors.outdated()));
    }

    /** A bad block among the hash rows leaves a node without digests, although it can read its records. */
    private Future<Void> fetchAllIfDamaged(Throwable failure) {
        return BadBlock.isCauseOf(failure)
                ? fetchMissing(wanted.ranges().minus(copiedWhole), TransferScan.ALL)
                : Future.failedFuture(failure);
    }

    private Future<TransferPage> askForOffer() {
        return ports.source().next(source, wanted.request().with(TransferScan.OFFER), null);
    }

    private void copyOrWait() {
        copyOr(() -> awaitTurn(() -> copyOr(this::compare)));
    }

    /** A node that has left goes first, because the members may end the transfer, and the operator then stops it. */
    private void awaitTurn(Runnable action) {
        Scope waiting = scope.child();
        if (hasLeft) {
            waiting.every(KEEP_ALIVE_MILLIS, () -> {
                askForOffer();
                return Future.succeededFuture();
            });
        }
        progress.whenIdle(hasLeft, () -> {
            if (waiting.isOpen()) {
                waiting.close();
                action.run();
            }
        });
    }

    private void copyOr(Runnable otherwise) {

        CopyPositions.Position claim =
                progress.claim(source.id(), BulkCopy.maxShare(offer, progress.heldBy(source.id())));
        if (claim.ranges().isEmpty()) {
            otherwise.run();
            return;
        }
        BulkCopy copy = new BulkCopy(claim, offer, progress.heldBy(source.id()));
        Scope claimed = scope.child();
        Future<Void> copied =
                new BucketScans(scope, digests).countOwn(copy.sample()).compose(present -> copy(claim, copy, present));
        claimed.onClose(() -> progress.release(claim.ranges(), !copied.succeeded()));
        copied.onComplete(done -> afterCopy(claimed), compared::tryFail);
    }

    private Future<Void> copy(CopyPositions.Position claim, BulkCopy copy, long present) {
        if (copy.begin(present)) {
            TransferScan scan = copy.scan();
            return fetch(claim.ranges(), scan, page -> progress.copied(copy.after(page), copy.isResumable()))
                    .map(skipped -> claim.ranges().minus(skipped))
                    .onSuccess(sent -> copiedWhole = scan.afterKey() == null ? copiedWhole.plus(sent) : copiedWhole)
                    .mapEmpty();
        }
        if (copy.wasFinished()) {
            progress.copied(claim, false);
        }
        return Future.succeededFuture();
    }

    /** Claims more before it releases the finished claim, because a waiting source would be compared in between. */
    private void afterCopy(Scope claimed) {
        copyOrWait();
        claimed.close();
    }

    private void compare() {

        progress.setComparing(true);
        Scope turn = scope.child();
        turn.onClose(() -> progress.setComparing(false));
        Differences search =
                new Differences(turn, digests, source.id(), wanted.ranges().minus(copiedWhole), Differences.Side.OTHER);
        continueWith(search, turn);
    }

    private void continueWith(Differences search, Scope turn) {

        if (!search.hasNext()) {
            turn.close();
            compared.complete();
            return;
        }
        search.next()
                .compose(this::fetchDiffering)
                .compose(fetched -> {
                    progress.compared(source.id(), search.searched());
                    return turn.guard(progress.advanced(source.id(), 0));
                })
                .onComplete(allowed -> continueWith(search, turn), compared::tryFail);
    }

    private Future<Void> fetchDiffering(KeyRanges differing) {
        if (differing.isEmpty()) {
            return Future.succeededFuture();
        }
        KeyRanges first = differing.count() <= MAX_RANGES ? differing : differing.before(differing.start(MAX_RANGES));
        boolean isSparse = BulkCopy.isSparse(first, progress.heldBy(source.id()));
        return fetchMissing(first, isSparse ? TransferScan.BY_INDEX : TransferScan.ALL)
                .compose(fetched -> fetchDiffering(differing.minus(first)));
    }

    private Future<Void> fetchMissing(KeyRanges ranges, TransferScan scan) {
        return fetch(ranges, scan, page -> {})
                .onSuccess(skipped -> unreadable = unreadable.plus(skipped.within(ranges)))
                .mapEmpty();
    }

    /** Yields the keys that the source could not read. */
    private Future<KeyRanges> fetch(KeyRanges ranges, TransferScan scan, Consumer<TransferPage> whenMerged) {
        PagedPull pull = new PagedPull(scope, source, wanted.request().of(ranges, scan), ports, page -> {
            whenReceived.accept(page.records().size());
            whenMerged.accept(page);
            return progress.advanced(source.id(), page.bytes());
        });
        return pull.run();
    }
}
