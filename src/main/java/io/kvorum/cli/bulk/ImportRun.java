package io.kvorum.cli.bulk;

import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.Items;
import io.kvorum.cli.entry.Pace;
import io.kvorum.failure.FailureCode;
import io.kvorum.port.Clock;
import io.kvorum.request.RequestFields;
import io.kvorum.version.ConflictPolicy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Writes keys to a cluster in rounds of one batch, which the {@link Cluster} spreads over the nodes. The next batch is read meanwhile.
 * Rounds never overlap and never contain a key twice, so the file's last value wins even if a write is retried.
 *
 * <p>Expired values are skipped, because writing one would delete the key's current value.
 */
public final class ImportRun {
    private static final String ABSENT_SINCE = RequestFields.ABSENT_SINCE.name();

    private final Cluster cluster;
    private final Report report;
    private final Clock clock;
    private final Mode mode;
    private final Lookups lookups;
    private final Patience patience;
    private final RetryingBatches batches;
    private final Pace pace;
    private final WriteWindow window = new WriteWindow();
    private Item readAhead;
    /** The error that ended the input. It is thrown after the preceding entries have been written. */
    private IOException broken;

    private long keys;
    private long refused;
    private long expired;
    private long existing;
    private long leases;
    private long deleted;
    private long unfinished;
    private long incomplete;
    /** Null until a response has revealed it. */
    private ConflictPolicy policy;

    /** How a run treats values that the cluster already has. */
    public enum Mode {
        /** Plain writes. If the cluster keeps siblings, the new value is added to the old ones. */
        PUT,
        /** Like {@link #MISSING_VALUES}, but a key that an interrupted run has restored counts as written. */
        INTO_EMPTY,
        /** Replaces siblings too. A {@linkplain Item.Entry#isLease lease} is written only if its key has no value. */
        OVERWRITE,
        /** Writes only keys that have no value, and were not deleted since the command began. */
        MISSING_ONLY,
        /** Like {@link #MISSING_ONLY}, but also completes a key that has only some of its siblings. */
        MISSING_VALUES,
        /** Writes only keys that have no value, unless the cluster keeps siblings. There the new value is added to the old ones. */
        AS_SIBLINGS,
        /** Writes nothing, and counts as {@link #MISSING_ONLY} would. */
        DRY_RUN;

        private boolean skipsExistingKeys() {
            return this == MISSING_ONLY || this == MISSING_VALUES;
        }

        private boolean undoesNothing() {
            return this == INTO_EMPTY || skipsExistingKeys();
        }
    }

    /** Receives the result for each key that is looked up before being written. */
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
        this.batches = new RetryingBatches(cluster, patience);
        this.pace = pace;
    }

    /** Counts keys that the cluster holds exactly as this run would write them, of which some may have failed to reach a quorum. */
    void countSkipped(long count, long failed) {
        refused += failed;
        if (mode.skipsExistingKeys()) {
            existing += count - failed;
        } else {
            keys += count - failed;
        }
    }

    /** The number of keys written so far. */
    public long keys() {
        return keys;
    }

    /** The number of entries that were rejected. */
    public long refused() {
        return refused;
    }

    /** The number of keys skipped because their values had expired. */
    public long expired() {
        return expired;
    }

    /** The number of keys left alone because they already have a value. */
    public long existing() {
        return existing;
    }

    /** How many of the {@linkplain #existing existing} keys were looked up for a {@linkplain Item.Entry#isLease lease}. */
    public long leases() {
        return leases;
    }

    /** The number of keys left alone because they were deleted after the command began. */
    public long deleted() {
        return deleted;
    }

    /** How many of the {@linkplain #existing existing} keys have only some of their siblings. */
    public long incomplete() {
        return incomplete;
    }

    /** The number of keys that are in flight, or have been read for the next round. */
    long unfinished() {
        return unfinished;
    }

    /** Whether the file held nothing at all. */
    public boolean foundNothing() {
        return keys + refused + expired + existing + deleted == 0;
    }

    /**
     * Writes all items.
     *
     * @throws IOException if reading fails, after the preceding items have been written
     * @throws StoppedException if the cluster no longer accepts writes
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
            pace.advanced(RetryingBatches.puts(batch).stream()
                    .mapToLong(String::length)
                    .sum());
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
        List<Item.Entry> sent = mode == Mode.OVERWRITE
                ? batch.stream().filter(entry -> !entry.isLease()).toList()
                : batch;
        List<String> requests = requests(sent);
        Supplier<List<String>> coming = requests.isEmpty() ? List::of : cluster.batch(requests);
        List<Item.Entry> next = read(items);
        List<ItemResponse> outcomes = batches.outcomes(requests, coming);
        if (mode == Mode.DRY_RUN) {
            keys += missing(sent, outcomes).size();
        } else if (mode.undoesNothing()) {
            create(missing(undecided(sent, outcomes)));
        } else {
            replace(judge(sent, outcomes, mode));
            if (sent.size() < batch.size()) {
                create(missing(batch.stream().filter(Item.Entry::isLease).toList()));
            }
        }
        return next;
    }

    private List<String> requests(List<Item.Entry> entries) {
        if (mode.undoesNothing()) {
            return RetryingBatches.newestPuts(entries, "\"" + ABSENT_SINCE + "\":\"" + beganMillis() + "\"");
        }
        return mode == Mode.DRY_RUN ? RetryingBatches.gets(entries) : RetryingBatches.puts(entries);
    }

    private long beganMillis() {
        Supplier<Long> began = cluster::beganMillis;
        return patience.ask(() -> began, began);
    }

    /** Counts the outcomes of puts with {@code absentSince}, and returns the entries whose keys must be read to go on. */
    private List<Item.Entry> undecided(List<Item.Entry> batch, List<ItemResponse> outcomes) {
        List<Item.Entry> undecided = new ArrayList<>();
        List<Item.Entry> withSiblings = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            Item.Entry entry = batch.get(i);
            ItemResponse outcome = outcomes.get(i);
            if (outcome.succeeded() && entry.puts().size() > 1 && keepsSiblings(entry)) {
                withSiblings.add(entry);
            } else if (outcome.succeeded()) {
                countWritten(entry, 1);
            } else if (outcome.namesOneValue() && entry.puts().size() == 1) {
                existing++;
            } else if (outcome.is(FailureCode.PRECONDITION_FAILED)) {
                undecided.add(entry);
            } else {
                refuse(entry, outcome.reason());
            }
        }
        put(withSiblings);
        return undecided;
    }

    /** Keys are read first because a conditional write reserves its key even when it fails. */
    private List<Item.Entry> missing(List<Item.Entry> entries) {
        return missing(entries, batches.send(RetryingBatches.gets(entries)));
    }

    private List<Item.Entry> missing(List<Item.Entry> batch, List<ItemResponse> reads) {
        List<Item.Entry> missing = new ArrayList<>();
        boolean completes = mode == Mode.INTO_EMPTY || mode == Mode.MISSING_VALUES;
        for (int i = 0; i < batch.size(); i++) {
            Item.Entry entry = batch.get(i);
            ItemResponse read = reads.get(i);
            if (read.is(FailureCode.NOT_FOUND) && mode.undoesNothing() && read.isNewer(entry.key(), beganMillis())) {
                deleted++;
            } else if (read.is(FailureCode.NOT_FOUND)) {
                missing.add(entry);
                lookups.found(entry.key(), false);
            } else if (!read.succeeded() && read.siblings() < 2) {
                refuse(entry, read.reason());
            } else if (completes && (lacksSiblings(entry, read) || read.showsDuplicatesOf(entry))) {
                missing.add(entry);
            } else {
                existing++;
                leases += entry.isLease() ? 1 : 0;
                incomplete += mode == Mode.MISSING_ONLY && lacksSiblings(entry, read) ? 1 : 0;
                lookups.found(entry.key(), true);
            }
        }
        return missing;
    }

    /** Whether the key has only some of the entry's values, in a cluster that could keep them all. */
    private boolean lacksSiblings(Item.Entry entry, ItemResponse read) {
        return entry.puts().size() > 1 && read.showsOnlySomeOf(entry) && keepsSiblings(entry);
    }

    /** Asks with the entry's key, unless a response has revealed the cluster's policy already. */
    private boolean keepsSiblings(Item.Entry entry) {
        if (policy == null) {
            ItemResponse probe = batches.send(RetryingBatches.linearizableGets(List.of(entry)))
                    .get(0);
            policy = probe.is(FailureCode.NEEDS_LWW) ? ConflictPolicy.SIBLINGS : ConflictPolicy.LWW;
        }
        return policy == ConflictPolicy.SIBLINGS;
    }

    /**
     * Writes keys without replacing any value, even one that has only just arrived. A cluster that keeps siblings takes no
     * conditions and needs none, because there a write without a context replaces nothing.
     */
    void create(List<Item.Entry> missing) {
        put(policy == ConflictPolicy.SIBLINGS ? missing : createIfAbsent(missing));
    }

    /** Returns the entries whose condition the cluster refused because it keeps siblings. */
    private List<Item.Entry> createIfAbsent(List<Item.Entry> missing) {
        List<ItemResponse> outcomes = batches.send(RetryingBatches.newestPuts(missing, "\"ifNoneMatch\":\"*\""));
        List<Item.Entry> plain = new ArrayList<>();
        for (int i = 0; i < missing.size(); i++) {
            ItemResponse outcome = outcomes.get(i);
            if (outcome.succeeded()) {
                countWritten(missing.get(i), 1);
            } else if (outcome.is(FailureCode.PRECONDITION_FAILED)) {
                existing++;
            } else if (outcome.is(FailureCode.NEEDS_LWW)) {
                policy = ConflictPolicy.SIBLINGS;
                plain.add(missing.get(i));
            } else {
                refuse(missing.get(i), outcome.reason());
            }
        }
        return plain;
    }

    /** @param siblings how many the key had after the writes */
    private void countWritten(Item.Entry entry, int siblings) {
        keys++;
        int values = entry.distinctValues();
        if (values > 1 && siblings == 1) {
            refuse(
                    entry,
                    "only the newest of " + values + " siblings (concurrent values) was kept, because this"
                            + " cluster uses last-write-wins");
        }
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
                Item.Entry entry = whole.withoutExpired(clock.wallMillis());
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

    /** Counts the entries that are finished, and returns the others with the context of the siblings that must go. */
    private Map<Item.Entry, String> judge(List<Item.Entry> batch, List<ItemResponse> outcomes, Mode rule) {
        Map<Item.Entry, String> toReplace = new LinkedHashMap<>();
        int at = 0;
        for (Item.Entry entry : batch) {
            List<ItemResponse> own = outcomes.subList(at, at + entry.puts().size());
            at += own.size();
            ItemResponse failed = own.stream()
                    .filter(outcome -> !outcome.succeeded())
                    .findFirst()
                    .orElse(null);
            // After a retry, the last write in the list may not be the last that ran.
            ItemResponse fullest = Collections.max(own, Comparator.comparingInt(ItemResponse::siblings));
            if (failed != null) {
                refuse(entry, reason(entry, failed));
            } else if (rule == Mode.OVERWRITE && fullest.siblings() > entry.distinctValues()) {
                toReplace.put(entry, fullest.context());
            } else {
                countWritten(entry, fullest.siblings());
            }
        }
        return toReplace;
    }

    /**
     * Replaces each key's siblings with its first value, and then adds all values without a context. Only such a write
     * merges with an equal sibling, which a retry or a simultaneous run may have written.
     */
    private void replace(Map<Item.Entry, String> contexts) {
        List<Item.Entry> entries = List.copyOf(contexts.keySet());
        List<ItemResponse> outcomes = batches.send(entries.stream()
                .map(entry -> "{\"context\":" + contexts.get(entry) + ","
                        + entry.puts().get(0).substring(1))
                .toList());
        List<Item.Entry> left = new ArrayList<>();
        for (int i = 0; i < entries.size(); i++) {
            Item.Entry entry = entries.get(i);
            ItemResponse outcome = outcomes.get(i);
            if (!outcome.succeeded()) {
                refuse(entry, reason(entry, outcome));
            } else if (entry.puts().size() > 1 || outcome.siblings() > 1) {
                left.add(entry);
            } else {
                keys++;
            }
        }
        put(left);
    }

    private void put(List<Item.Entry> entries) {
        judge(entries, batches.send(RetryingBatches.puts(entries)), Mode.PUT);
    }

    /** Explains a failed write. Replaces the node's advice to merge siblings, which is impossible while they are still in the file. */
    private static String reason(Item.Entry entry, ItemResponse failed) {
        if (!failed.is(FailureCode.TOO_MANY_SIBLINGS) || entry.puts().size() == 1) {
            return failed.reason();
        }
        return "its " + entry.distinctValues() + " siblings (concurrent values), plus any that the cluster already had,"
                + " exceed limits.siblings. Raise that setting on all nodes, and run the command again, with --resume"
                + " for a backup (" + failed.code() + ")";
    }
}
