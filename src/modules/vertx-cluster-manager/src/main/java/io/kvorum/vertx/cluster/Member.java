package io.kvorum.vertx.cluster;

import io.kvorum.vertx.cluster.Segment.Subscription;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** What the event bus asks of one member. It knows the world only through its ports, and is confined to one event loop. */
final class Member {
    /** How long a message may wait for the store before it goes to the consumers that are known. */
    private static final long LOOKUP_MILLIS = 1_000;

    /** With none known, the message would be lost, so it waits longer. */
    private static final long MAX_LOOKUP_MILLIS = 20_000;

    private static final long NO_HANDLERS_MILLIS = 2_000;
    private static final int MAX_WITHOUT_HANDLERS = 10_000;

    private final Scheduler scheduler;
    private final Publisher publisher;
    private final SubscriptionIndex index;
    private final Membership membership;

    /** Vert.x does not remember addresses that have no consumer, so each message to one would read the store. */
    private final Set<String> withoutHandlers = new HashSet<>();

    Member(
            String id,
            long memberTimeoutMillis,
            Store store,
            Scheduler scheduler,
            RegistrationListener registrations,
            Consumer<MemberList.Change> changes) {
        this.scheduler = scheduler;
        this.publisher = new Publisher(id, store, scheduler);
        this.index = new SubscriptionIndex(registrations, scheduler);
        this.membership = new Membership(id, memberTimeoutMillis, store, scheduler, publisher, index, changes);
    }

    Membership membership() {
        return membership;
    }

    Future<Void> listenAt(NodeInfo info) {
        return publisher.publish(info);
    }

    /** After a failure of the store the subscription stays, and is published as soon as possible. */
    Future<Void> subscribe(String address, RegistrationInfo registration) {
        index.add(address, registration);
        Future<Void> published = registration.localOnly()
                ? Future.succeededFuture()
                : publisher.add(new Subscription(address, registration.seq()));
        return published.andThen(ended -> index.announce());
    }

    /** Always succeeds, so that an application can shut down without the store. A failed write is repeated while the member lives. */
    Future<Void> unsubscribe(String address, RegistrationInfo registration) {
        index.remove(address, registration);
        Future<Void> published = publisher.remove(new Subscription(address, registration.seq()));
        return (membership.isStoreFailing() ? Future.<Void>succeededFuture() : published.otherwiseEmpty())
                .andThen(ended -> index.announce());
    }

    /** Reads the store first, so that the first message to an address finds a consumer whose registration has completed. */
    Future<List<RegistrationInfo>> subscriptions(String address) {
        boolean skipsStore =
                withoutHandlers.contains(address) || (membership.isStoreFailing() && index.contains(address));
        return (skipsStore ? Future.<Void>succeededFuture() : catchUp(address)).map(now -> {
            index.announce();
            List<RegistrationInfo> found = index.get(address);
            if (found.isEmpty() && withoutHandlers.size() < MAX_WITHOUT_HANDLERS && withoutHandlers.add(address)) {
                scheduler.after(NO_HANDLERS_MILLIS).onComplete(due -> withoutHandlers.remove(address));
            }
            return found;
        });
    }

    /** Succeeds when the store has been read, or has had its time. */
    private Future<Void> catchUp(String address) {
        Promise<Void> ended = Promise.promise();
        membership.refresh().compose(read -> membership.fetchSubscriptions()).onComplete(read -> ended.tryComplete());
        scheduler.after(LOOKUP_MILLIS).onComplete(late -> {
            if (index.contains(address)) {
                ended.tryComplete();
            } else if (!ended.future().isComplete()) {
                scheduler.after(MAX_LOOKUP_MILLIS - LOOKUP_MILLIS).onComplete(later -> ended.tryComplete());
            }
        });
        return ended.future();
    }
}
