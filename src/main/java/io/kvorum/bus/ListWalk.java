package io.kvorum.bus;

import io.kvorum.port.Clock;
import io.kvorum.request.ListAnswer;
import io.kvorum.request.ListJson;
import io.kvorum.request.ListRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.RequestRules;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.TimeUnit;

/**
 * One client's list, page after page, for as long as that takes: the client's timeout is for each page. Used where the bus is, one
 * page at a time.
 */
public final class ListWalk {
    private static final int MOST_COUNTED = 10_000;

    private final NodeBus bus;
    private final Clock clock;
    private final RequestOptions options;
    private final long timeoutMillis;
    private String after;
    private boolean isOver;

    /** @param options of {@link io.kvorum.request.Operation#LIST} */
    public ListWalk(NodeBus bus, RequestRules rules, Clock clock, RequestOptions options) {
        this.bus = bus;
        this.clock = clock;
        this.options = RequestRules.ofList(options);
        this.timeoutMillis = rules.pageTimeoutMillis(options.get(RequestFields.TIMEOUT));
        this.after = options.get(RequestFields.AFTER);
    }

    /** The next page, which has a key unless there are none at all; null after the last. */
    public Future<ListAnswer> next(int limit) {
        if (isOver) {
            return Future.succeededFuture();
        }
        long deadline = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        ListRequest request = new ListRequest(options, after, limit, deadline);
        return bus.ask(new CoordinatorMessages.ListKeys(request), RequestRules.waitMillis(timeoutMillis))
                .transform((page, failure) -> {
                    if (failure != null) {
                        return Future.failedFuture(RequestRules.ofRead(failure));
                    }
                    after = page.next();
                    isOver = after == null;
                    return Future.succeededFuture(page);
                });
    }

    /**
     * All that was asked for in one JSON object: a page, or how many keys there are.
     *
     * @param counting is run now and then while keys are counted, which may take minutes
     */
    public Future<byte[]> answer(Runnable counting) {
        return options.has(RequestFields.COUNT)
                ? count(counting).map(ListJson::count)
                : next(RequestRules.pageKeys(options)).map(ListJson::page);
    }

    private Future<Long> count(Runnable counting) {
        Promise<Long> counted = Promise.promise();
        countOn(0, counting, counted);
        return counted.future();
    }

    private void countOn(long before, Runnable counting, Promise<Long> counted) {
        next(MOST_COUNTED)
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
