package io.kvorum.vertx.cluster;

import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import io.vertx.core.spi.cluster.RegistrationUpdateEvent;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Hands subscriptions to the event bus, in order and on a context of the application's Vert.x. */
final class Routing implements RegistrationListener {
    private final Context context;
    private final RegistrationListener eventBus;

    /** The number of unanswered lookups of each address. */
    private final Map<String, Integer> lookups = new ConcurrentHashMap<>();

    Routing(Context context, RegistrationListener eventBus) {
        this.context = context;
        this.eventBus = eventBus;
    }

    /** Notes a lookup, and returns what receives its answer. */
    Completable<List<RegistrationInfo>> lookup(String address, Completable<List<RegistrationInfo>> result) {
        lookups.merge(address, 1, Integer::sum);
        return (found, failure) -> context.runOnContext(now -> {
            lookups.compute(address, (same, count) -> count == 1 ? null : count - 1);
            result.complete(found, failure);
        });
    }

    @Override
    public boolean wantsUpdatesFor(String address) {
        return eventBus.wantsUpdatesFor(address);
    }

    @Override
    public void registrationsUpdated(RegistrationUpdateEvent event) {
        context.runOnContext(now -> {
            // The answer to a pending lookup is newer. Vert.x would apply the update after it, or for an empty update
            // forget
            // the messages that wait for the answer.
            if (!lookups.containsKey(event.address())) {
                eventBus.registrationsUpdated(event);
            }
        });
    }
}
