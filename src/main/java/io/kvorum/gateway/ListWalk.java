package io.kvorum.gateway;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.NodeBus;
import io.kvorum.port.Clock;
import io.kvorum.request.Directory;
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
 * One client's list, page after page, for as long as that takes: the client's timeout is for each page. Used where the bus is, one
 * page at a time.
 */
public final class ListWalk {
    private static final int MAX_COUNTED = 10_000;

    private final NodeBus bus;
    private final Clock clock;
    private final RequestOptions options;
    private final long timeoutMillis;
    private final boolean partial;
    /** Null without a delimiter. */
    private final Directory directory;
    /** Those that may have more keys. */
    private final Queue<String> prefixes;

    private String after;
    /** Whether some keys had too few replicas for any page so far. */
    private boolean incomplete;

    /**
     * @param options of {@link io.kvorum.request.Operation#LIST}
     * @param prefixes of the keys that are shown, in their order; none begins with another
     */
    ListWalk(NodeBus bus, RequestRules rules, Clock clock, RequestOptions options, List<String> prefixes) {
        this.partial = !prefixes.contains(ListRequest.prefix(options));
        this.prefixes = new ArrayDeque<>(prefixes);
        this.directory = Directory.of(options);
        this.bus = bus;
        this.clock = clock;
        this.options = RequestRules.ofList(options);
        this.timeoutMillis = rules.pageTimeoutMillis(options.get(RequestFields.TIMEOUT));
        this.after = ListStart.cursor(options.get(RequestFields.FROM), options.get(RequestFields.AFTER));
    }

    /** Whether it leaves out the keys that the caller may not read. */
    public boolean isPartial() {
        return partial;
    }

    /** The next page, which has a key unless it is the last; null after that. */
    public Future<ListAnswer> next(int limit) {
        if (prefixes.isEmpty()) {
            return Future.succeededFuture();
        }
        long deadline = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        return fill(List.of(), limit, deadline);
    }

    /** Goes from prefix to prefix until the page is full. With values it has those of one only, which are bounded in bytes. */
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
            boolean isFull = entries.size() == limit || (!entries.isEmpty() && options.has(RequestFields.VALUES));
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
                directory);
        return bus.ask(new CoordinatorMessages.ListKeys(request), RequestRules.waitMillis(timeoutMillis))
                .recover(failure -> Future.failedFuture(RequestRules.ofRead(failure)));
    }

    /**
     * All that was asked for in one JSON object: a page, or how many keys there are.
     *
     * @param counting is run now and then while keys are counted, which may take minutes
     */
    public Future<byte[]> answer(Runnable counting) {
        return options.has(RequestFields.COUNT)
                ? count(counting).map(keys -> ListJson.count(keys, incomplete))
                : next(RequestRules.pageKeys(options)).map(page -> ListJson.page(page, directory != null));
    }

    private Future<Long> count(Runnable counting) {
        Promise<Long> counted = Promise.promise();
        countOn(0, counting, counted);
        return counted.future();
    }

    private void countOn(long before, Runnable counting, Promise<Long> counted) {
        next(MAX_COUNTED)
                .onSuccess(page -> {
                    if (page == null) {
                        counted.complete(before);
                    } else {
                        counting.run();
                        countOn(before + page.entries().size(), counting, counted);
                    }
                })
                .onFailure(counted::fail);
    }
}
