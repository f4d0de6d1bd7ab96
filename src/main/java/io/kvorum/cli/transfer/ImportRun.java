package io.kvorum.cli.transfer;

import io.kvorum.failure.FailureCode;
import io.kvorum.port.Clock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Writes keys into a cluster in rounds: the next batch is read while one is under way, which the {@link Cluster} spreads over the
 * nodes. Rounds follow each other and none holds a key twice, so that the last value of a file stays, also when a write is repeated.
 *
 * <p>A value that has ended is skipped. Written, it would act as a delete of what the key holds today.
 */
public final class ImportRun {
    private final Cluster cluster;
    private final Report report;
    private final Clock clock;
    private final Mode mode;
    private final Lookups lookups;
    private final Patience patience;
    private final Pace pace;
    private final WriteWindow window = new WriteWindow();
    private Item readAhead;
    /** Why nothing more can be read; what came before is written first. */
    private IOException broken;

    private long keys;
    private long refused;
    private long expired;
    private long existing;
    private long unfinished;
    /** Set once the cluster has refused a condition for that reason. */
    private boolean keepsSiblings;

    /** What a run does about values that are in the cluster. */
    public enum Mode {
        /** Plain writes. Where the cluster keeps siblings, a new value stands beside the old ones. */
        PUT,
        /** Replaces siblings too. */
        OVERWRITE,
        /** Writes only keys that have no value. */
        MISSING_ONLY,
        /** Like {@link #MISSING_ONLY}, but where the cluster keeps siblings, a new value stands beside the old ones. */
        AS_SIBLINGS,
        /** Writes nothing, and counts as {@link #MISSING_ONLY} would. */
        DRY_RUN
    }

    /** Hears of each key that is read before it would be written. */
    public interface Lookups {
        Lookups IGNORED = (key, exists) -> {};

        void found(String key, boolean exists);
    }

    public ImportRun(Cluster cluster, Report report, Clock clock, Mode mode) {
        this(cluster, report, clock, mode, Lookups.IGNORED);
    }

    public ImportRun(Cluster cluster, Report report, Clock clock, Mode mode, Lookups lookups) {
        this(cluster, report, clock, mode, lookups, new Patience(cluster, report), Pace.UNLIMITED);
    }

    ImportRun(Cluster cluster, Report report, Clock clock, Mode mode, Lookups lookups, Patience patience, Pace pace) {
        this.lookups = lookups;
        this.cluster = cluster;
        this.report = report;
        this.clock = clock;
        this.mode = mode;
        this.patience = patience;
        this.pace = pace;
    }

    /** Counts keys that the cluster holds exactly as this run would write them. */
    void countSkipped(long count) {
        if (mode == Mode.MISSING_ONLY) {
            existing += count;
        } else {
            keys += count;
        }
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
    public long expired() {
        return expired;
    }

    /** Keys that were left alone because they have a value. */
    public long existing() {
        return existing;
    }

    /** Keys that are in flight, or have been read for the next round. */
    long unfinished() {
        return unfinished;
    }

    /** Whether the file held nothing at all. */
    public boolean foundNothing() {
        return keys + refused + expired + existing == 0;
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
            long beganNanos = clock.nanoTime();
            long rests = patience.rests();
            List<Item.Entry> next = mode == Mode.AS_SIBLINGS ? addSiblings(batch, items) : write(batch, items);
            window.adapt(clock.nanoTime() - beganNanos, patience.rests() > rests);
            unfinished -= batch.size();
            report.moved(keys);
            pace.advanced(puts(batch).stream().mapToLong(String::length).sum());
            batch = next;
        }
        if (broken != null) {
            throw broken;
        }
    }

    /** Returns the next batch. */
    private List<Item.Entry> addSiblings(List<Item.Entry> batch, Items items) {
        create(batch);
        return read(items);
    }

    /** Returns the next batch, which is read meanwhile. */
    private List<Item.Entry> write(List<Item.Entry> batch, Items items) {
        boolean readsFirst = mode == Mode.MISSING_ONLY || mode == Mode.DRY_RUN;
        List<String> requests = readsFirst ? gets(batch) : puts(batch);
        Supplier<List<String>> coming = cluster.batch(requests);
        List<Item.Entry> next = read(items);
        List<ItemOutcome> outcomes = outcomes(requests, coming);
        if (mode == Mode.DRY_RUN) {
            keys += missing(batch, outcomes).size();
        } else if (mode == Mode.MISSING_ONLY) {
            create(missing(batch, outcomes));
        } else {
            judge(batch, outcomes);
        }
        return next;
    }

    private static List<String> puts(List<Item.Entry> batch) {
        return batch.stream().flatMap(entry -> entry.puts().stream()).toList();
    }

    private static List<String> gets(List<Item.Entry> batch) {
        return batch.stream()
                .map(entry -> "{\"op\":\"get\",\"key\":" + RawJson.string(entry.key()) + "}")
                .toList();
    }

    /** Keys are read first because a conditional write reserves its key even when it fails. */
    private List<Item.Entry> missing(List<Item.Entry> batch, List<ItemOutcome> reads) {
        List<Item.Entry> missing = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            ItemOutcome read = reads.get(i);
            if (read.is(FailureCode.NOT_FOUND)) {
                missing.add(batch.get(i));
                lookups.found(batch.get(i).key(), false);
            } else if (read.succeeded() || read.siblings()) {
                existing++;
                lookups.found(batch.get(i).key(), true);
            } else {
                refuse(batch.get(i), read.reason());
            }
        }
        return missing;
    }

    /**
     * Writes keys without replacing any value, even one that has only just arrived. A cluster that keeps siblings takes no
     * conditions and needs none, because there a write without a context replaces nothing.
     */
    private void create(List<Item.Entry> missing) {
        List<Item.Entry> plain = keepsSiblings ? missing : createIfAbsent(missing);
        judge(plain, send(puts(plain)));
    }

    /** Returns the entries whose condition the cluster refused because it keeps siblings. */
    private List<Item.Entry> createIfAbsent(List<Item.Entry> missing) {
        List<ItemOutcome> outcomes = send(missing.stream()
                .map(entry -> entry.puts().get(entry.puts().size() - 1))
                .map(newest -> "{\"ifNoneMatch\":\"*\"," + newest.substring(1))
                .toList());
        List<Item.Entry> plain = new ArrayList<>();
        for (int i = 0; i < missing.size(); i++) {
            ItemOutcome outcome = outcomes.get(i);
            if (outcome.succeeded()) {
                countWritten(missing.get(i), outcome);
            } else if (outcome.is(FailureCode.PRECONDITION_FAILED)) {
                existing++;
            } else if (outcome.is(FailureCode.NEEDS_LWW)) {
                keepsSiblings = true;
                plain.add(missing.get(i));
            } else if (outcome.is(FailureCode.LEVEL_NOT_REACHED)) {
                throw new StoppedException(outcome.code(), outcome.detail());
            } else {
                refuse(missing.get(i), outcome.reason());
            }
        }
        return plain;
    }

    private void countWritten(Item.Entry entry, ItemOutcome last) {
        keys++;
        int values = entry.puts().size();
        if (values > 1 && !last.siblings()) {
            refuse(
                    entry,
                    "only the newest of " + values + " siblings (concurrent values) was kept, because this"
                            + " cluster uses last-write-wins");
        }
    }

    private List<ItemOutcome> send(List<String> requests) {
        return requests.isEmpty() ? List.of() : outcomes(requests, cluster.batch(requests));
    }

    private List<Item.Entry> read(Items items) {
        List<Item.Entry> batch = new ArrayList<>();
        Set<String> names = new HashSet<>();
        long weight = 0;
        while (weight < window.size()) {
            Item item = next(items);
            if (item == null) {
                break;
            }
            if (item instanceof Item.Refused bad) {
                refuse(bad);
            } else if (item instanceof Item.Entry whole) {
                Item.Entry entry = withoutExpired(whole);
                if (entry.puts().isEmpty()) {
                    expired++;
                    continue;
                }
                if (!names.add(entry.key())) {
                    readAhead = item;
                    break;
                }
                batch.add(entry);
                unfinished++;
                weight += entry.weight();
            }
        }
        return batch;
    }

    private Item.Entry withoutExpired(Item.Entry entry) {
        long now = clock.wallMillis();
        List<String> puts = new ArrayList<>(entry.puts());
        puts.removeIf(put -> EntryForm.hasExpired(put, now));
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
    private List<ItemOutcome> outcomes(List<String> puts, Supplier<List<String>> first) {
        ItemOutcome[] all = new ItemOutcome[puts.size()];
        List<Integer> left = new ArrayList<>();
        for (int i = 0; i < all.length; i++) {
            left.add(i);
        }
        Supplier<List<String>> outcomes = first;
        while (true) {
            List<String> asked = left.stream().map(puts::get).toList();
            List<String> answers = patience.ask(() -> cluster.batch(asked), outcomes);
            List<Integer> failed = new ArrayList<>();
            for (int i = 0; i < answers.size(); i++) {
                ItemOutcome outcome = ItemOutcome.read(answers.get(i));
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
            ItemOutcome last = all[failed.get(0)];
            if (!patience.rested(last.detail())) {
                throw new StoppedException(last.code(), last.detail());
            }
            left = failed;
            outcomes = cluster.batch(left.stream().map(puts::get).toList());
        }
    }

    private void judge(List<Item.Entry> batch, List<ItemOutcome> outcomes) {
        judge(batch, outcomes, mode == Mode.OVERWRITE);
    }

    /** @param replacesSiblings whether a key that has siblings now is written once more, to remove those that it had before */
    private void judge(List<Item.Entry> batch, List<ItemOutcome> outcomes, boolean replacesSiblings) {
        List<Item.Entry> again = new ArrayList<>();
        int at = 0;
        for (Item.Entry entry : batch) {
            List<ItemOutcome> own = outcomes.subList(at, at + entry.puts().size());
            at += own.size();
            ItemOutcome failed = own.stream()
                    .filter(outcome -> !outcome.succeeded())
                    .findFirst()
                    .orElse(null);
            ItemOutcome last = own.get(own.size() - 1);
            if (failed != null) {
                refuse(entry, failed.reason());
            } else if (replacesSiblings && last.siblings()) {
                again.add(withContext(entry, last.context()));
            } else {
                countWritten(entry, last);
            }
        }
        if (!again.isEmpty()) {
            judge(again, send(puts(again)), false);
        }
    }

    /** The context covers both the earlier values and those just written, so each of the latter must be written again. */
    private static Item.Entry withContext(Item.Entry entry, String context) {
        return new Item.Entry(
                entry.line(),
                entry.key(),
                entry.puts().stream()
                        .map(put -> "{\"context\":" + context + "," + put.substring(1))
                        .toList());
    }
}
