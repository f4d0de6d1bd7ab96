package io.kvorum.http.server;

import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;

/**
 * The scheduler of the TLS handshakes in progress. An unauthenticated client can demand a millisecond of computation
 * with one packet, so handshake steps run off the event loop, a few at a time, and round-robin by source address. Used
 * on the server's event loop.
 */
final class Handshakes {
    private final int max;
    private final Function<Runnable, Future<?>> workers;
    private final Map<String, Set<Place>> bySource = new HashMap<>();
    /** The waiting steps by source, with the source whose turn is next first. */
    private final Map<String, Queue<Place>> waiting = new LinkedHashMap<>();

    private int freeSteps;
    private int underWay;
    private long begun;

    /**
     * @param max the maximum number of concurrent handshakes
     * @param steps the maximum number of steps handed to the workers at one time
     * @param workers runs a task on another thread, and completes its future on this thread
     */
    Handshakes(int max, int steps, Function<Runnable, Future<?>> workers) {
        this.max = max;
        this.freeSteps = steps;
        this.workers = workers;
    }

    /**
     * Admits a new handshake. At the limit, the source with the most handshakes loses its oldest, so a new one always
     * gets a slot.
     *
     * @param displaced runs if the new handshake later loses its slot in that way
     */
    Place begin(String source, Runnable displaced) {
        if (underWay == max) {
            Place oldest = Collections.max(
                            bySource.values(),
                            Comparator.<Set<Place>>comparingInt(Set::size)
                                    .thenComparingLong(
                                            places -> -places.iterator().next().number))
                    .iterator()
                    .next();
            oldest.leave();
            oldest.displaced.run();
        }
        Place place = new Place(source, begun++, displaced);
        bySource.computeIfAbsent(source, first -> new LinkedHashSet<>()).add(place);
        underWay++;
        return place;
    }

    private void work() {
        while (freeSteps > 0 && !waiting.isEmpty()) {
            String source = waiting.keySet().iterator().next();
            Queue<Place> places = waiting.remove(source);
            Runnable task = places.remove().tasks.remove();
            if (!places.isEmpty()) {
                waiting.put(source, places);
            }
            freeSteps--;
            workers.apply(task).onComplete(done -> {
                freeSteps++;
                work();
            });
        }
    }

    /** The slot of one handshake. */
    final class Place {
        private final String source;
        private final long number;
        private final Runnable displaced;
        private final Queue<Runnable> tasks = new ArrayDeque<>(2);
        private boolean left;

        private Place(String source, long number, Runnable displaced) {
            this.source = source;
            this.number = number;
            this.displaced = displaced;
        }

        /**
         * Queues a step. A source's oldest handshake goes first, so that its handshakes are not all half done when they
         * time out.
         */
        void compute(Runnable step) {
            if (!left) {
                tasks.add(step);
                waiting.computeIfAbsent(
                                source, first -> new PriorityQueue<>(Comparator.comparingLong(place -> place.number)))
                        .add(this);
                work();
            }
        }

        /** Releases the slot and drops any step that is still waiting. Idempotent. */
        void leave() {
            if (!left) {
                left = true;
                underWay--;
                removeFrom(bySource);
                removeFrom(waiting);
            }
        }

        private void removeFrom(Map<String, ? extends Collection<Place>> sources) {
            Collection<Place> places = sources.get(source);
            while (places != null && places.remove(this)) {
                if (places.isEmpty()) {
                    sources.remove(source);
                }
            }
        }
    }
}
