package io.kvorum.cli.keys;

import io.kvorum.cli.command.Session;
import io.kvorum.client.KvClient;
import io.kvorum.client.ListOptions;
import io.kvorum.client.UnavailableException;
import io.kvorum.port.Clock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** Counts keys on the thread of a command, however many they are. */
final class KeyCount {
    /** A count that fails after this long has probably met the timeout of the client or a proxy. */
    private static final long LONG_NANOS = TimeUnit.MINUTES.toNanos(1);

    private KeyCount() {}

    /** A node counts fastest, but in one request. If that takes too long, pages are counted, each with its own timeout. */
    static long of(Session session, KvClient client, String prefix, Clock clock) {
        long beganNanos = clock.nanoTime();
        try {
            return session.await(client.count(prefix));
        } catch (UnavailableException e) {
            if (clock.nanoTime() - beganNanos < LONG_NANOS) {
                throw e;
            }
            LongAdder keys = new LongAdder();
            KeyPages.each(
                    session,
                    client,
                    ListOptions.of(prefix),
                    page -> keys.add(page.entries().size()));
            return keys.sum();
        }
    }
}
