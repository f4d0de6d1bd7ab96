package io.kvorum.replication.transfer;

import io.kvorum.cluster.Member;
import io.kvorum.failure.FailureCode;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.Scope;
import io.kvorum.ring.KeyRanges;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Fetches all pages of one request from a source that has made an offer, and merges each before it asks for the next. */
final class PagedPull {
    /** After so many failures in a row, another source gets the chance to deliver the records. */
    private static final int ATTEMPTS = 3;

    private final Scope scope;
    private final Member source;
    private final RangeTransfer.Ports ports;
    private final Function<TransferPage, Future<Void>> whenMerged;
    private final Promise<KeyRanges> end = Promise.promise();
    private TransferRequest request;
    private String cursor;
    private long records;
    private int failures;
    private int refusals;
    /** The rest after the current page. */
    private LongSupplier restMillis;

    /**
     * Prepares the pull.
     *
     * @param whenMerged called when a page is on disk; the pull continues when its result completes
     */
    PagedPull(
            Scope scope,
            Member source,
            TransferRequest request,
            RangeTransfer.Ports ports,
            Function<TransferPage, Future<Void>> whenMerged) {
        this.scope = scope;
        this.source = source;
        this.request = request;
        this.ports = ports;
        this.whenMerged = whenMerged;
    }

    /** Completes when all records are on disk, and yields the keys that the source could not read. */
    Future<KeyRanges> run() {
        next();
        return end.future();
    }

    private void next() {
        restMillis = ports.pace().beginPage();
        scope.guard(ports.source().next(source, request, cursor)).onComplete(this::merge, this::failed);
    }

    private void merge(TransferPage page) {

        scope.guard(ports.merge().apply(page.records())).onComplete(done -> merged(page), refusal -> {
            // This node's storage refuses pages while it catches up on compactions. That is no failure of the source.
            if (ReplicaFailures.is(refusal, FailureCode.OVERLOADED)) {
                scope.after(ports.backoff().delayMillis(++refusals), this::next);
            } else {
                failed(refusal);
            }
        });
    }

    private void merged(TransferPage page) {

        failures = 0;
        refusals = 0;
        records += page.records().size();
        cursor = page.cursor();
        // The source reads the ranges only from the first request, and they can be long.
        request = request.of(KeyRanges.NONE, TransferScan.ALL);
        if (cursor == null && page.total() != records) {
            end.fail(new IllegalStateException("Expected " + page.total() + " records, but received " + records));
            return;
        }
        long rest = restMillis.getAsLong();
        scope.guard(whenMerged.apply(page)).compose(allowed -> rest(rest)).onSuccess(rested -> {
            if (cursor != null) {
                next();
            } else {
                end.complete(page.unreadable());
            }
        });
    }

    private Future<Void> rest(long millis) {
        return millis == 0 ? Future.succeededFuture() : Future.future(rested -> scope.after(millis, rested::complete));
    }

    private void failed(Throwable failure) {

        if (++failures == ATTEMPTS || ReplicaFailures.is(failure, FailureCode.INVALID_REQUEST)) {
            end.fail(failure);
        } else {
            scope.after(ports.backoff().delayMillis(failures), this::next);
        }
    }
}
