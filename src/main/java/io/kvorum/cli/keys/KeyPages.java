package io.kvorum.cli.keys;

import io.kvorum.cli.command.CommandSession;
import io.kvorum.cli.command.ReadableOnlyOption;
import io.kvorum.client.KeyPage;
import io.kvorum.client.KvClient;
import io.kvorum.client.ListOptions;
import io.vertx.core.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Pages through a key listing on the command's thread. */
final class KeyPages {
    private static final int PAGE = 1000;

    private KeyPages() {}

    /**
     * Passes each page to {@code taker} while prefetching the next.
     *
     * @param options the list options, whose limit applies to all pages together
     * @param readableOnly whether to accept a list of only the keys that the account may read
     * @return the last key if the limit cut the list short, otherwise null
     */
    static String each(
            CommandSession session,
            KvClient client,
            ListOptions options,
            boolean readableOnly,
            Consumer<KeyPage> taker) {
        return each(session, () -> client, options, readableOnly, taker);
    }

    /** Pages through a listing with a client that may change between pages. */
    static String each(
            CommandSession session,
            Supplier<KvClient> client,
            ListOptions options,
            boolean readableOnly,
            Consumer<KeyPage> taker) {
        int left = options.limit() == 0 ? Integer.MAX_VALUE : options.limit();
        // The client's own refusal would name its option instead of the flag.
        Future<KeyPage> coming = client.get().listReadable(options.limit(Math.min(left, PAGE)));
        while (true) {
            KeyPage page = session.await(coming);
            if (page.partial() && !page.incomplete() && !readableOnly) {
                throw ReadableOnlyOption.refusal(options.prefix());
            }
            left -= options.limit() == 0
                    ? 0
                    : page.entries().size() + page.prefixes().size();
            boolean isLast = page.next() == null || left <= 0;
            if (!isLast) {
                coming = client.get().listReadable(options.after(page.next()).limit(Math.min(left, PAGE)));
            }
            taker.accept(page);
            if (isLast) {
                return page.next();
            }
        }
    }
}
