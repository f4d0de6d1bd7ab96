package io.kvorum.client;

import io.kvorum.client.protocol.KvRequest;
import io.kvorum.client.protocol.Requests;
import io.kvorum.client.watch.WatchAnswers;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;

/**
 * A read that waits for a change, for any length of time. It is a series of long polls, because nodes and proxies limit
 * the length of each.
 */
final class LongPolls {
    /** Below the 30 s that many proxies allow. This is also how long a frozen node can go unnoticed. */
    private static final Duration LONGEST_POLL = Duration.ofSeconds(20);

    private final AbstractKvClient client;
    private final String key;
    private final GetOptions options;
    private final Promise<GetResult> result = Promise.promise();

    LongPolls(AbstractKvClient client, String key, GetOptions options) {
        this.client = client;
        this.key = key;
        this.options = options;
    }

    Future<GetResult> run() {
        poll(options.maxWait());
        return result.future();
    }

    private void poll(Duration left) {
        Duration wait = left.compareTo(LONGEST_POLL) < 0 ? left : LONGEST_POLL;
        Requests.guarded(() -> client.longPoll(KvRequest.get(key, options), wait.toMillis()))
                .onComplete(found -> polled(found, left.minus(wait)), result::fail);
    }

    private void polled(GetResult found, Duration left) {
        if (found != null && (left.isZero() || options.isAwaited(found))) {
            result.complete(found);
        } else if (client.watches.isClosed()) {
            result.fail(WatchAnswers.passing("The client was closed while the read was waiting", null));
        } else if (left.isZero()) {
            client.get(key, new GetOptions(options.r(), options.timeout())).onComplete(result);
        } else {
            poll(left);
        }
    }
}
