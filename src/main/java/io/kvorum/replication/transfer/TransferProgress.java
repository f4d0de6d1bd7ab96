package io.kvorum.replication.transfer;

import io.kvorum.cluster.CopyPositions;
import io.kvorum.replication.BackgroundContext;
import io.kvorum.replication.task.Task;
import io.kvorum.replication.task.TaskKind;
import io.kvorum.ring.KeyRanges;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * What the pulls of one transfer share, so that each record travels once: which source copies which ranges, whose turn
 * it is to be compared, and how much is done. Nothing here decides whether a range has been received.
 */
final class TransferProgress {
    /** The share of a transfer that fetching each range from its first source accounts for. Comparing the others is quick. */
    private static final double FIRST_SOURCES = 0.95;

    private final Function<String, KeyRanges> heldBy;
    private final CopyPositionsFile positions;
    private final Task task;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    /** The share done of the ranges that are being copied, or whose copy was interrupted. */
    private final Map<KeyRanges, Double> partlyFetched = new HashMap<>();

    private final Set<String> sources = new HashSet<>();
    private final Set<String> delivered = new HashSet<>();
    /** The sources that have made a step in their current attempt. */
    private final Set<String> delivering = new HashSet<>();

    private KeyRanges wanted = KeyRanges.NONE;
    private KeyRanges unclaimed = KeyRanges.NONE;
    /** The ranges that one of their holders has delivered. */
    private KeyRanges fetched = KeyRanges.NONE;

    private int copies;
    private boolean isComparing;
    private boolean isWaking;
    private boolean hasEnded;

    /**
     * Begins the task. If the scope closes first, the task ends, and the positions stay for a later transfer.
     *
     * @param heldBy gives the ranges that a source probably holds. A wrong answer only makes the transfer slower
     */
    TransferProgress(
            BackgroundContext context, TaskKind kind, Function<String, KeyRanges> heldBy, RangeTransfer.Ports ports) {
        this.heldBy = heldBy;
        this.positions = ports.positions();
        this.task = context.tasks().begin(kind);
        context.scope().onClose(task::end);
    }

    /**
     * Adds ranges to the transfer.
     *
     * @param replicated the ranges that this node has replicated all along, which are only compared
     */
    void want(KeyRanges ranges, KeyRanges replicated) {
        wanted = wanted.plus(ranges);
        unclaimed = unclaimed.plus(ranges.minus(replicated));
    }

    void expect(String source) {
        sources.add(source);
    }

    KeyRanges heldBy(String source) {
        return heldBy.apply(source);
    }

    /**
     * Reserves ranges for a source to copy, until {@link #release}. These are ranges with one saved position if there
     * are any, and none if other sources have claimed all that it holds.
     *
     * @param maxShare the largest share of the ring to claim if there is no position
     */
    CopyPositions.Position claim(String source, double maxShare) {
        KeyRanges free = unclaimed.within(heldBy(source));
        CopyPositions.Position claim = positions.get().all().stream()
                .map(saved -> new CopyPositions.Position(saved.ranges().within(free), saved.lastKey(), saved.percent()))
                .filter(saved -> !saved.ranges().isEmpty())
                .findFirst()
                .orElse(new CopyPositions.Position(free.first(maxShare), "", 0));
        if (!free.isEmpty()) {
            unclaimed = unclaimed.minus(claim.ranges());
            copies++;
        }
        return claim;
    }

    /**
     * Notes the progress of a copy, whose records are on disk.
     *
     * @param resumable whether the copy goes in key order, so that its position can be used
     */
    void copied(CopyPositions.Position position, boolean resumable) {
        partlyFetched.keySet().removeIf(ranges -> !ranges.within(position.ranges())
                .isEmpty());
        if (position.hasEnded()) {
            fetched = fetched.plus(position.ranges());
        } else {
            partlyFetched.put(position.ranges(), position.percent() / 100.0);
        }
        if (!hasEnded && (resumable || position.hasEnded())) {
            positions.set(positions.get().with(position));
        }
    }

    /** Ends a claim. If the copy has failed, any source may continue it. */
    void release(KeyRanges ranges, boolean failed) {
        copies--;
        unclaimed = failed ? unclaimed.plus(ranges) : unclaimed;
        wake();
    }

    /**
     * Runs the action once no source is being copied or compared. Sources that are compared at the same time would all
     * send what this node lacks.
     *
     * @param first whether to go before the others that wait
     */
    void whenIdle(boolean first, Runnable action) {
        if (first) {
            waiting.addFirst(action);
        } else {
            waiting.addLast(action);
        }
        wake();
    }

    void setComparing(boolean comparing) {
        isComparing = comparing;
        wake();
    }

    private void wake() {
        if (isWaking) {
            return;
        }
        isWaking = true;
        while (copies == 0 && !isComparing && !waiting.isEmpty()) {
            waiting.remove().run();
        }
        isWaking = false;
    }

    /** Notes that this node has all that a source holds in these ranges. */
    void compared(String source, KeyRanges ranges) {
        fetched = fetched.plus(ranges.within(heldBy(source)));
    }

    void delivered(String source) {
        delivered.add(source);
        delivering.remove(source);
        compared(source, wanted);
    }

    /** Reports a finished step with a source, and completes when the rate limit allows the next. */
    Future<Void> advanced(String source, long bytes) {
        return advanced(source, share(), bytes);
    }

    /** Like {@link #advanced(String, long)}, for a source that has made no offer, and so has not said how much will follow. */
    Future<Void> advancedWithoutOffer(String source, long bytes) {
        return advanced(source, Double.NaN, bytes);
    }

    private Future<Void> advanced(String source, double share, long bytes) {
        if (!delivered.contains(source)) {
            delivering.add(source);
        }
        return task.advanced(share, bytes);
    }

    /** Notes that the pull from a source starts over. That is no setback for the task while another source delivers. */
    void failed(String source) {
        if (delivering.remove(source) && delivering.isEmpty()) {
            task.failed();
        }
    }

    /** An estimate of how much is done, from 0 to 1. */
    double share() {
        double first = fetched.share();
        for (Map.Entry<KeyRanges, Double> part : partlyFetched.entrySet()) {
            first += part.getKey().minus(fetched).share() * part.getValue();
        }
        return FIRST_SOURCES * Math.min(1, first / wanted.share())
                + (1 - FIRST_SOURCES) * delivered.size() / Math.max(1, sources.size());
    }

    /** Ends the task, because all ranges have arrived. Sources that were not needed may still be compared. */
    void finish() {
        hasEnded = true;
        unclaimed = KeyRanges.NONE;
        positions.set(CopyPositions.NONE);
        task.end();
    }
}
