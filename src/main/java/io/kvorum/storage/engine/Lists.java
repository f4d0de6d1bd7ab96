package io.kvorum.storage.engine;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.kvorum.storage.table.ListedPage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The queue of key listings. It runs them one after another in bounded steps, so that other work on the loop never
 * waits for more than one step. Most listings take a single step; the first, which builds the index, takes many. Short
 * listings that have queued up share a step, because at one listing per pause the queue would never drain while clients
 * keep listing. Used on the store's thread.
 */
public final class Lists {
    private static final int MAX_WAITING = 1_000;
    /** The pause between steps. A task scheduled without delay would run before the loop polls its sockets again. */
    private static final int PAUSE_MILLIS = 1;

    /** A step starts no further listing once its pages contain this many keys. */
    private static final int STEP_KEYS = 2_048;
    /** The fixed cost of a listing, expressed as a number of keys. */
    private static final int LIST_KEYS = 64;

    private final Scheduler scheduler;
    private final Queue<Waiting> waiting = new ArrayDeque<>();

    /** See {@link #stepsOfCurrent}. */
    private long stepsOfCurrent;

    private record Waiting(Supplier<ListedPage> list, Consumer<ListedPage> done) {}

    Lists(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /**
     * Runs a listing and calls back with its page.
     *
     * @param list a listing from {@code Store.list}, which returns null until it is done
     * @throws KvorumException OVERLOADED if too many listings are waiting
     */
    public void run(Supplier<ListedPage> list, Consumer<ListedPage> done) {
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

    /** How many steps the listing at the head of the queue has taken without finishing; 0 if there is none. */
    public long stepsOfCurrent() {
        return stepsOfCurrent;
    }

    private void step() {
        List<Runnable> answers = new ArrayList<>(1);
        int keys = 0;
        while (keys < STEP_KEYS && !waiting.isEmpty()) {
            ListedPage page = waiting.peek().list().get();
            if (page == null) {
                stepsOfCurrent++;
                break;
            }
            stepsOfCurrent = 0;
            Consumer<ListedPage> done = waiting.remove().done();
            answers.add(() -> done.accept(page));
            keys += LIST_KEYS + page.keys().size();
        }
        if (!waiting.isEmpty()) {
            scheduler.after(PAUSE_MILLIS, this::step);
        }
        // Callbacks run last, because a callback may start the next listing.
        answers.forEach(Runnable::run);
    }
}
