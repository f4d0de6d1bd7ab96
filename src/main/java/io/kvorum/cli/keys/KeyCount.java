package io.kvorum.cli.keys;

import io.kvorum.cli.command.CommandSession;
import io.kvorum.client.KvClient;
import io.kvorum.client.ListOptions;
import io.kvorum.client.RejectedException;
import io.kvorum.client.UnavailableException;
import io.kvorum.port.Clock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** Counts any number of keys, on the command's thread. */
final class KeyCount {
    /** A count that fails after this long has probably hit the timeout of the client or a proxy. */
    private static final long LONG_NANOS = TimeUnit.MINUTES.toNanos(1);

    private KeyCount() {}

    /**
     * Asks the node to count, which is fastest. If that single request times out, counts page by page, each with its own timeout. So it
     * does if the client refuses to count a part of the keys.
     */
    static long of(CommandSession session, KvClient client, String prefix, boolean readableOnly, Clock clock) {
        long beganNanos = clock.nanoTime();
        try {
            return session.await(client.count(prefix));
        } catch (UnavailableException | RejectedException e) {
            if (e instanceof RejectedException ? e.status() != 0 : clock.nanoTime() - beganNanos < LONG_NANOS) {
                throw e;
            }
            LongAdder keys = new LongAdder();
            KeyPages.each(
                    session,
                    client,
                    ListOptions.of(prefix),
                    readableOnly,
                    page -> keys.add(page.entries().size()));
            return keys.sum();
        }
    }
}
