package io.kvorum.cli.bulk;

import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.RawJson;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Sends reads and writes, and retries them until each has a final outcome. */
final class RetryingBatches {
    private final Cluster cluster;
    private final Patience patience;

    RetryingBatches(Cluster cluster, Patience patience) {
        this.cluster = cluster;
        this.patience = patience;
    }

    static List<String> puts(List<Item.Entry> entries) {
        return entries.stream().flatMap(entry -> entry.puts().stream()).toList();
    }

    /** @param condition a JSON member to add to the put of each entry's newest value */
    static List<String> newestPuts(List<Item.Entry> entries, String condition) {
        return entries.stream()
                .map(entry -> entry.puts().get(entry.puts().size() - 1))
                .map(newest -> "{" + condition + "," + newest.substring(1))
                .toList();
    }

    static List<String> gets(List<Item.Entry> entries) {
        return gets(entries, "");
    }

    private static List<String> gets(List<Item.Entry> entries, String more) {
        return entries.stream()
                .map(entry -> "{\"op\":\"get\",\"key\":" + RawJson.string(entry.key()) + more + "}")
                .toList();
    }

    /** A cluster that keeps siblings refuses these with NEEDS_LWW. */
    static List<String> linearizableGets(List<Item.Entry> entries) {
        return gets(entries, ",\"r\":\"linearizable\"");
    }

    List<ItemResponse> send(List<String> requests) {
        return requests.isEmpty() ? List.of() : outcomes(requests, cluster.batch(requests));
    }

    /** Waits for the outcomes, and retries transient failures. */
    List<ItemResponse> outcomes(List<String> requests, Supplier<List<String>> first) {
        ItemResponse[] all = new ItemResponse[requests.size()];
        List<Integer> left = new ArrayList<>();
        for (int i = 0; i < all.length; i++) {
            left.add(i);
        }
        Supplier<List<String>> outcomes = first;
        while (true) {
            List<String> asked = left.stream().map(requests::get).toList();
            List<String> answers = patience.ask(() -> cluster.batch(asked), outcomes);
            List<Integer> failed = new ArrayList<>();
            for (int i = 0; i < answers.size(); i++) {
                ItemResponse outcome = ItemResponse.read(answers.get(i));
                all[left.get(i)] = outcome;
                if (outcome.passing()) {
                    failed.add(left.get(i));
                }
            }
            if (failed.size() < left.size()) {
                patience.moved();
            }
            if (failed.isEmpty()) {
                return List.of(all);
            }
            ItemResponse last = all[failed.get(0)];
            if (!patience.rested(last.detail())) {
                throw new StoppedException(last.code(), last.detail());
            }
            left = failed;
            outcomes = cluster.batch(left.stream().map(requests::get).toList());
        }
    }
}
