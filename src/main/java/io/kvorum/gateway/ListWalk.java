package io.kvorum.gateway;

import io.kvorum.access.Caller;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.NodeBus;
import io.kvorum.port.Clock;
import io.kvorum.request.BackupPageJson;
import io.kvorum.request.Directory;
import io.kvorum.request.KnownVersions;
import io.kvorum.request.ListAnswer;
import io.kvorum.request.ListEntry;
import io.kvorum.request.ListJson;
import io.kvorum.request.ListRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.RequestRules;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * One client's scan of a key list, page by page. The client's timeout applies to each page, so the whole scan may take
 * any time. Used on the context of its bus, one page at a time.
 *
 * <p>A restricted caller gets one listing per readable prefix, so unreadable keys never reveal a directory.
 */
public final class ListWalk {
    private static final int MAX_COUNTED = 10_000;

    private final NodeBus bus;
    private final Clock clock;
    private final RequestOptions options;
    private final long timeoutMillis;
    private final boolean partial;
    /** The grouping of keys into subdirectories; null if the request has no delimiter. */
    private final Directory directory;
    /** The prefixes that may still have keys to list. */
    private final Queue<String> prefixes;

    private String after;
    /** Null unless the page is for a backup. */
    private KnownVersions known;
    /** Whether any page so far had too few replicas for some of its keys. */
    private boolean incomplete;

    /**
     * @param options the options of {@link io.kvorum.request.Operation#LIST}
     * @param prefixes the prefixes of the keys to list, in key order; none is a prefix of another
     */
    ListWalk(NodeBus bus, RequestRules rules, Clock clock, RequestOptions options, List<String> prefixes) {
        this.partial = !prefixes.contains(ListRequest.prefix(options));
        this.prefixes = new ArrayDeque<>(prefixes);
        this.directory = Directory.of(options);
        this.bus = bus;
        this.clock = clock;
        this.options = RequestRules.checkListOptions(options);
        this.timeoutMillis = rules.pageTimeoutMillis(options.get(RequestFields.TIMEOUT));
        this.after = ListStart.cursor(options.get(RequestFields.FROM), options.get(RequestFields.AFTER));
    }

    /** Whether the list omits keys because the caller may not read them. */
    public boolean isPartial() {
        return partial;
    }

    /**
     * Returns this walk if the caller may still read the rest of it. A long list asks between its pages, because the
     * account may have changed.
     *
     * @throws io.kvorum.failure.KvorumException FORBIDDEN
     */
    public ListWalk readableBy(Caller caller) {
        prefixes.forEach(caller::requireAllUnder);
        return this;
    }

    /** Yields the next page, or null after the last page. Only the last page can be empty. */
    public Future<ListAnswer> next(int limit) {
        if (prefixes.isEmpty()) {
            return Future.succeededFuture();
        }
        long deadline = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        return fill(List.of(), limit, deadline);
    }

    /**
     * Fills a page from successive prefixes. A page with values draws on only one prefix, so that its size in bytes
     * stays bounded.
     */
    private Future<ListAnswer> fill(List<ListEntry> before, int limit, long deadline) {
        return ask(limit - before.size(), deadline).compose(page -> {
            incomplete |= page.incomplete();
            List<ListEntry> found = ListStart.from(options.get(RequestFields.FROM), page.entries());
            List<ListEntry> entries = before.isEmpty()
                    ? found
                    : Stream.concat(before.stream(), found.stream()).toList();
            if (page.next() != null) {
                after = page.next();
                return found.isEmpty()
                        ? fill(before, limit, deadline)
                        : Future.succeededFuture(new ListAnswer(entries, after, incomplete));
            }
            prefixes.remove();
            if (prefixes.isEmpty()) {
                return Future.succeededFuture(new ListAnswer(entries, null, incomplete));
            }
            if (!entries.isEmpty()) {
                // The next readable prefix may lie in the subdirectory that was just shown.
                after = entries.get(entries.size() - 1).key();
            }
            boolean isFull = entries.size() == limit || (!entries.isEmpty() && options.isTrue(RequestFields.VALUES));
            return isFull
                    ? Future.succeededFuture(new ListAnswer(entries, after, incomplete))
                    : fill(entries, limit, deadline);
        });
    }

    private Future<ListAnswer> ask(int limit, long deadline) {
        String prefix = prefixes.element();
        ListRequest request = new ListRequest(
                prefix.isEmpty() ? options : options.with(RequestFields.PREFIX, prefix),
                after,
                limit,
                deadline,
                directory,
                known);
        return bus.ask(new CoordinatorMessages.ListKeys(request), RequestRules.busTimeoutMillis(timeoutMillis))
                .recover(failure -> Future.failedFuture(RequestRules.asReadFailure(failure)));
    }

    /**
     * Yields the whole response as one JSON object: either a page or the number of keys.
     *
     * @param counting runs after each page of a count, which may take minutes. It ends the count by throwing
     */
    public Future<byte[]> answer(Runnable counting) {
        return options.isTrue(RequestFields.COUNT)
                ? count(counting).map(keys -> ListJson.count(keys, incomplete))
                : next(RequestRules.pageKeys(options)).map(page -> ListJson.page(page, directory != null));
    }

    /** Yields the one page that a backup asks for. */
    public Future<byte[]> backupPage(KnownVersions versions) {
        known = versions;
        return next(RequestRules.pageKeys(options)).map(page -> BackupPageJson.response(page, versions));
    }

    private Future<Long> count(Runnable counting) {
        Promise<Long> counted = Promise.promise();
        countOn(0, counting, counted);
        return counted.future();
    }

    private void countOn(long before, Runnable counting, Promise<Long> counted) {
        next(MAX_COUNTED)
                .andThen((page, failure) -> {
                    if (page != null) {
                        counting.run();
                    }
                })
                .onSuccess(page -> {
                    if (page == null) {
                        counted.complete(before);
                    } else {
                        countOn(before + page.entries().size(), counting, counted);
                    }
                })
                .onFailure(counted::fail);
    }
}
