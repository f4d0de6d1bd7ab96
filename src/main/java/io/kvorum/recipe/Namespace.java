package io.kvorum.recipe;

import io.kvorum.client.BatchOutcome;
import io.kvorum.client.BatchRequest;
import io.kvorum.client.KeyEntry;
import io.kvorum.client.KvClient;
import io.kvorum.client.ListOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The keys of one map or session store. */
final class Namespace {
    private static final int PAGE = 1000;

    private final KvClient client;
    private final String prefix;

    Namespace(KvClient client, String kind, String name) {
        this.client = client;
        // Without escaping, clearing the map "a" would also clear the map "a:b".
        this.prefix = kind + ":" + name.replace("%", "%25").replace(":", "%3A") + ":";
    }

    String key(String member) {
        return prefix + member;
    }

    String member(KeyEntry entry) {
        return entry.key().substring(prefix.length());
    }

    Future<Integer> size() {
        return client.count(prefix).map(count -> (int) Math.min(count, Integer.MAX_VALUE));
    }

    Future<List<KeyEntry>> entries(boolean values) {
        List<KeyEntry> all = new ArrayList<>();
        return eachPage(values, page -> Future.succeededFuture(all.addAll(page)))
                .map(all);
    }

    Future<Void> clear() {
        return eachPage(false, page -> client.batch(page.stream()
                        .map(entry -> BatchRequest.delete(entry.key()))
                        .toList())
                .map(outcomes -> outcomes.stream().map(BatchOutcome::deleted).toList()));
    }

    private Future<Void> eachPage(boolean values, Function<List<KeyEntry>, Future<?>> work) {
        return Future.future(done -> walk(ListOptions.of(prefix).limit(PAGE).values(values), work, done));
    }

    private void walk(ListOptions options, Function<List<KeyEntry>, Future<?>> work, Promise<Void> done) {
        client.list(options)
                .compose(page -> work.apply(page.entries()).map(page.next()))
                .onFailure(done::fail)
                .onSuccess(next -> {
                    if (next == null) {
                        done.complete();
                    } else {
                        walk(options.after(next), work, done);
                    }
                });
    }
}
