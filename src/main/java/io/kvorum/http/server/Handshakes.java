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
 * The handshakes under way, and whose turn it is. A stranger can ask for a millisecond of arithmetic with one packet, so that is done
 * beside the event loop, few steps at a time, and for each source in turn. Used on the server's event loop.
 */
final class Handshakes {
    private final int most;
    private final Function<Runnable, Future<?>> workers;
    private final Map<String, Set<Place>> bySource = new HashMap<>();
    /** The source whose turn it is comes first. */
    private final Map<String, Queue<Place>> waiting = new LinkedHashMap<>();

    private int freeSteps;
    private int underWay;
    private long begun;

    /**
     * @param most under way at one time
     * @param steps that the workers may have at one time
     * @param workers run a task on another thread, and tell of its end on this one
     */
    Handshakes(int most, int steps, Function<Runnable, Future<?>> workers) {
        this.most = most;
        this.freeSteps = steps;
        this.workers = workers;
    }

    /**
     * There is always a place for a new one: the source that has most gives up its oldest.
     *
     * @param displaced runs when this one has lost its place so
     */
    Place begin(String source, Runnable displaced) {
        if (underWay == most) {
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

    /** That of one handshake. */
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

        /** Has a step done. The oldest of a source goes first, lest all be half done when time is up. */
        void compute(Runnable step) {
            if (!left) {
                tasks.add(step);
                waiting.computeIfAbsent(
                                source, first -> new PriorityQueue<>(Comparator.comparingLong(place -> place.number)))
                        .add(this);
                work();
            }
        }

        /** A step that still waits is dropped. Leaving twice is harmless. */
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
