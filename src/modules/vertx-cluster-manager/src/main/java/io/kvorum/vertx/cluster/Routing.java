package io.kvorum.vertx.cluster;

import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import io.vertx.core.spi.cluster.RegistrationUpdateEvent;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Hands subscriptions to the event bus, in order and on a context of the application's Vert.x. */
final class Routing implements RegistrationListener {
    private final Context context;
    private final RegistrationListener eventBus;

    /** The number of unanswered lookups of each address. */
    private final Map<String, Integer> lookups = new ConcurrentHashMap<>();

    /** The lookups of each address that are reading the store a second time, oldest first. Used on the context. */
    private final Map<String, Deque<Completable<List<RegistrationInfo>>>> repeated = new HashMap<>();

    /** Makes Vert.x deliver a message here, where it finds no handler. It would ignore an empty answer to a lookup that it has dropped. */
    private final List<RegistrationInfo> nobody;

    Routing(String id, Context context, RegistrationListener eventBus) {
        this.nobody = List.of(new RegistrationInfo(id, -1, false));
        this.context = context;
        this.eventBus = eventBus != null ? eventBus : new RegistrationListener() {};
    }

    /** @param read reads the address's subscriptions from the store, and passes them to its argument */
    void lookup(
            String address,
            Consumer<Completable<List<RegistrationInfo>>> read,
            Completable<List<RegistrationInfo>> result) {
        // Otherwise the application is asking.
        boolean isOfEventBus = lookups.merge(address, 1, Integer::sum) == 1 && eventBus.wantsUpdatesFor(address);
        read.accept((found, failure) -> context.runOnContext(now -> {
            lookups.compute(address, (same, count) -> count == 1 ? null : count - 1);
            if (failure == null && found.isEmpty() && isOfEventBus) {
                repeat(address, read, result);
                return;
            }
            // Their messages were sent earlier.
            while (failure == null && !found.isEmpty() && repeated.containsKey(address)) {
                oldestRepeated(address).succeed(found);
            }
            result.complete(found, failure);
        }));
    }

    /**
     * Vert.x gives one answer to all messages that were sent during a lookup, even after a registration that the read came too early for.
     * An empty update makes it start a new lookup for further messages. The second read thus begins after all that share its answer.
     */
    private void repeat(
            String address,
            Consumer<Completable<List<RegistrationInfo>>> read,
            Completable<List<RegistrationInfo>> result) {
        eventBus.registrationsUpdated(new RegistrationUpdateEvent(address, List.of()));
        Deque<Completable<List<RegistrationInfo>>> waiting =
                repeated.computeIfAbsent(address, first -> new ArrayDeque<>());
        waiting.add(result);
        read.accept((found, failure) -> context.runOnContext(now -> {
            while (waiting.contains(result)) {
                oldestRepeated(address).succeed(failure != null || found.isEmpty() ? nobody : found);
            }
        }));
    }

    private Completable<List<RegistrationInfo>> oldestRepeated(String address) {
        return (repeated.get(address).size() == 1 ? repeated.remove(address) : repeated.get(address)).remove();
    }

    @Override
    public boolean wantsUpdatesFor(String address) {
        return eventBus.wantsUpdatesFor(address);
    }

    @Override
    public void registrationsUpdated(RegistrationUpdateEvent event) {
        context.runOnContext(now -> {
            // The answer to a pending lookup is newer. Vert.x would apply the update after it, or for an empty update
            // forget the messages that wait for the answer.
            if (!lookups.containsKey(event.address())) {
                eventBus.registrationsUpdated(event);
            }
        });
    }
}
