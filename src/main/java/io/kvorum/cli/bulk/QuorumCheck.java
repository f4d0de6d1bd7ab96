package io.kvorum.cli.bulk;

import io.kvorum.cli.bulk.RestoredEntries.Written;
import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.Pace;
import io.kvorum.failure.FailureCode;
import io.kvorum.port.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Brings the restored values that are in doubt to a quorum, without undoing what applications have done to them since.
 *
 * <p>A linearizable read returns only what a majority holds, so a key needs a write only if that read misses the value.
 * A cluster that keeps siblings has no such reads. There, each key that is still unchanged is written again.
 */
final class QuorumCheck {
    private final RetryingBatches batches;
    private final Clock clock;
    private final Consumer<List<Item.Entry>> create;
    private boolean keepsSiblings;

    /** @param create writes entries without replacing any value */
    QuorumCheck(RetryingBatches batches, Clock clock, Consumer<List<Item.Entry>> create) {
        this.batches = batches;
        this.clock = clock;
        this.create = create;
    }

    /** Small batches keep the time between the read of a key and its write short. */
    void run(List<Written> inDoubt, Pace pace) {
        int from = 0;
        long weight = 0;
        for (int to = 1; to <= inDoubt.size(); to++) {
            weight += inDoubt.get(to - 1).weight();
            if (weight >= WriteWindow.MIN || to == inDoubt.size()) {
                check(inDoubt.subList(from, to), pace);
                from = to;
                weight = 0;
            }
        }
    }

    private void check(List<Written> batch, Pace pace) {
        List<Item.Entry> entries = batch.stream().map(Written::entry).toList();
        List<ItemResponse> reads = read(entries);
        List<Item.Entry> again = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            Item.Entry entry = entries.get(i).withoutExpired(clock.wallMillis());
            int order = reads.get(i)
                    .newestTimestamp(entry.key())
                    .compareTo(batch.get(i).timestamp());
            boolean mayLackQuorum = keepsSiblings ? order <= 0 : order < 0;
            if (mayLackQuorum && !entry.puts().isEmpty()) {
                again.add(entry);
            }
        }
        create.accept(again);
        pace.advanced(
                RetryingBatches.puts(entries).stream().mapToLong(String::length).sum());
    }

    private List<ItemResponse> read(List<Item.Entry> entries) {
        if (!keepsSiblings) {
            List<ItemResponse> reads = batches.send(RetryingBatches.linearizableGets(entries));
            if (reads.stream().noneMatch(read -> read.is(FailureCode.NEEDS_LWW))) {
                return reads;
            }
            keepsSiblings = true;
        }
        return batches.send(RetryingBatches.gets(entries));
    }
}
