package io.kvorum.cli.keys;

import io.kvorum.cli.command.Session;
import io.kvorum.client.KeyPage;
import io.kvorum.client.KvClient;
import io.kvorum.client.ListOptions;
import io.vertx.core.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Walks through a list of keys on the thread of a command. */
final class KeyPages {
    private static final int PAGE = 1000;

    private KeyPages() {}

    /**
     * Takes page after page; the next one is on its way meanwhile.
     *
     * @param options with the limit of the whole list
     * @return the last key when the limit left some out; else null
     */
    static String each(Session session, KvClient client, ListOptions options, Consumer<KeyPage> taker) {
        return each(session, () -> client, options, taker);
    }

    /** The same with a client that may change between pages. */
    static String each(Session session, Supplier<KvClient> client, ListOptions options, Consumer<KeyPage> taker) {
        int left = options.limit() == 0 ? Integer.MAX_VALUE : options.limit();
        Future<KeyPage> coming = client.get().list(options.limit(Math.min(left, PAGE)));
        while (true) {
            KeyPage page = session.await(coming);
            left -= options.limit() == 0
                    ? 0
                    : page.entries().size() + page.prefixes().size();
            boolean isLast = page.next() == null || left <= 0;
            if (!isLast) {
                coming = client.get().list(options.after(page.next()).limit(Math.min(left, PAGE)));
            }
            taker.accept(page);
            if (isLast) {
                return page.next();
            }
        }
    }
}
