package io.kvorum.cli.transfer;

import io.kvorum.port.Clock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Writes keys into a cluster, batch by batch: the next one is read while one is under way. Batches follow each other and none holds
 * a key twice, so that the last value of a file stays, also when a write is repeated.
 *
 * <p>A value that has ended is skipped. Written, it would act as a delete of what the key holds today.
 */
public final class ImportRun {
    private static final int MOST_PUTS = 500;
    private static final int MOST_CHARS = 1 << 20;

    private final Cluster cluster;
    private final Report report;
    private final Clock clock;
    private final boolean overwrite;
    private final Patience patience;
    private Item readAhead;
    /** Why nothing more can be read; what came before is written first. */
    private IOException broken;

    private long keys;
    private long refused;
    private long ended;

    /** @param overwrite whether siblings go that stand in the cluster; else a new value stands beside them */
    public ImportRun(Cluster cluster, Report report, Clock clock, boolean overwrite) {
        this.cluster = cluster;
        this.report = report;
        this.clock = clock;
        this.overwrite = overwrite;
        this.patience = new Patience(cluster, report);
    }

    /** Keys that were written by now. */
    public long keys() {
        return keys;
    }

    /** Parts of the file that were not taken. */
    public long refused() {
        return refused;
    }

    /** Keys that were skipped because their values had ended. */
    public long ended() {
        return ended;
    }

    /**
     * Writes all that these hold.
     *
     * @throws IOException when they end too early; what came before is written then
     * @throws StoppedException when the cluster takes no writes any more
     */
    public void run(Items items) throws IOException {
        List<Item.Entry> batch = read(items);
        while (!batch.isEmpty()) {
            List<String> puts = puts(batch);
            Supplier<List<String>> outcomes = cluster.batch(puts);
            List<Item.Entry> next = read(items);
            judge(batch, written(puts, outcomes));
            report.moved(keys);
            batch = next;
        }
        if (broken != null) {
            throw broken;
        }
    }

    private static List<String> puts(List<Item.Entry> batch) {
        return batch.stream().flatMap(entry -> entry.puts().stream()).toList();
    }

    private List<Item.Entry> read(Items items) {
        List<Item.Entry> batch = new ArrayList<>();
        Set<String> names = new HashSet<>();
        int puts = 0;
        long chars = 0;
        while (puts < MOST_PUTS && chars < MOST_CHARS) {
            Item item = next(items);
            if (item == null) {
                break;
            }
            if (item instanceof Item.Refused bad) {
                refuse(bad);
            } else if (item instanceof Item.Entry whole) {
                Item.Entry entry = withoutEnded(whole);
                if (entry.puts().isEmpty()) {
                    ended++;
                    continue;
                }
                if (!names.add(entry.key())) {
                    readAhead = item;
                    break;
                }
                batch.add(entry);
                puts += entry.puts().size();
                chars += entry.puts().stream().mapToLong(String::length).sum();
            }
        }
        return batch;
    }

    private Item.Entry withoutEnded(Item.Entry entry) {
        long now = clock.wallMillis();
        List<String> puts = entry.puts().stream()
                .filter(put -> !EntryForm.hasEnded(put, now))
                .toList();
        return new Item.Entry(entry.line(), entry.key(), puts);
    }

    private Item next(Items items) {
        Item item = readAhead;
        readAhead = null;
        if (item != null || broken != null) {
            return item;
        }
        try {
            return items.next();
        } catch (IOException e) {
            broken = e;
            return null;
        }
    }

    private void refuse(Item.Entry entry, String reason) {
        refuse(new Item.Refused(entry.line(), entry.key(), reason));
    }

    private void refuse(Item.Refused item) {
        refused++;
        report.refused(item.line(), item.description());
    }

    /** Waits for the outcomes, and repeats what failed for the moment. */
    private List<PutOutcome> written(List<String> puts, Supplier<List<String>> first) {
        PutOutcome[] all = new PutOutcome[puts.size()];
        List<Integer> left = new ArrayList<>();
        for (int i = 0; i < all.length; i++) {
            left.add(i);
        }
        Supplier<List<String>> outcomes = first;
        while (true) {
            List<String> asked = left.stream().map(puts::get).toList();
            List<String> answers = patience.ask(() -> cluster.batch(asked), outcomes);
            if (answers.size() != asked.size()) {
                throw new StoppedException(
                        "error", "The node answered " + answers.size() + " of " + asked.size() + " writes");
            }
            List<Integer> failed = new ArrayList<>();
            for (int i = 0; i < answers.size(); i++) {
                PutOutcome outcome = PutOutcome.read(answers.get(i));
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
            PutOutcome last = all[failed.get(0)];
            if (!patience.rested(last.detail())) {
                throw new StoppedException(last.code(), last.detail());
            }
            left = failed;
            outcomes = cluster.batch(left.stream().map(puts::get).toList());
        }
    }

    private void judge(List<Item.Entry> batch, List<PutOutcome> outcomes) {
        List<String> again = new ArrayList<>();
        int at = 0;
        for (Item.Entry entry : batch) {
            List<PutOutcome> own = outcomes.subList(at, at + entry.puts().size());
            at += own.size();
            PutOutcome failed = own.stream()
                    .filter(outcome -> !outcome.written())
                    .findFirst()
                    .orElse(null);
            if (failed != null) {
                refuse(entry, failed.detail() + " (" + failed.code() + ")");
                continue;
            }
            keys++;
            PutOutcome last = own.get(own.size() - 1);
            if (own.size() > 1 && !last.siblings()) {
                refuse(entry, "it had " + own.size() + " values side by side, and this cluster keeps only the last");
            }
            if (overwrite && last.siblings()) {
                // The context covers the values that stood there, and those just written: these are written once more.
                entry.puts().forEach(put -> again.add("{\"context\":" + last.context() + "," + put.substring(1)));
            }
        }
        if (!again.isEmpty()) {
            written(again, cluster.batch(again));
        }
    }
}
