package io.kvorum.storage.engine;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.kvorum.storage.table.KeyPage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Does lists of keys step by step, one after another, so that nothing else on the loop waits for more than a step. Most take a single
 * one; the first, for which the index is made, takes many. Short lists that have queued up share a step: at one list for each pause,
 * a queue would never empty while clients keep listing. Used on the owner's loop.
 */
public final class Lists {
    private static final int MAX_WAITING = 1_000;
    /** Tasks that follow at once would run before the loop looks at its sockets again. */
    private static final int PAUSE_MILLIS = 1;

    /** A step takes no further list once its pages have so many keys. */
    private static final int STEP_KEYS = 2_048;
    /** What a list costs beside its keys, counted in keys. */
    private static final int LIST_KEYS = 64;

    private final Scheduler scheduler;
    private final Queue<Waiting> waiting = new ArrayDeque<>();

    private record Waiting(Supplier<KeyPage> list, Consumer<KeyPage> done) {}

    Lists(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /**
     * Calls back with the page of a list.
     *
     * @param list yields null until it is done
     * @throws KvorumException OVERLOADED when too many wait
     */
    public void run(Supplier<KeyPage> list, Consumer<KeyPage> done) {
        if (waiting.size() == MAX_WAITING) {
            throw new KvorumException(
                    FailureCode.OVERLOADED,
                    "A replica already has " + MAX_WAITING + " list requests queued. Try again later");
        }
        waiting.add(new Waiting(list, done));
        if (waiting.size() == 1) {
            step();
        }
    }

    private void step() {
        List<Runnable> answers = new ArrayList<>(1);
        int keys = 0;
        while (keys < STEP_KEYS && !waiting.isEmpty()) {
            KeyPage page = waiting.peek().list().get();
            if (page == null) {
                break;
            }
            Consumer<KeyPage> done = waiting.remove().done();
            answers.add(() -> done.accept(page));
            keys += LIST_KEYS + page.keys().size();
        }
        if (!waiting.isEmpty()) {
            scheduler.after(PAUSE_MILLIS, this::step);
        }
        // Last, because a callback may begin the next list.
        answers.forEach(Runnable::run);
    }
}
