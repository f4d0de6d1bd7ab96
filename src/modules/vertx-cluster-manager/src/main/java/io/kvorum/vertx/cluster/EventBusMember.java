package io.kvorum.vertx.cluster;

import io.kvorum.vertx.cluster.Segment.Subscription;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import java.util.List;
import java.util.function.Consumer;

/** What the event bus asks of one member. It knows the world only through its ports, and is confined to one event loop. */
final class EventBusMember {
    /** How long a message may wait for the store before it goes to the consumers that are known. */
    private static final long LOOKUP_MILLIS = 1_000;

    /** With none known, the message would be lost, so it waits longer. {@link Routing} then asks once more. */
    private static final long MAX_LOOKUP_MILLIS = 10_000;

    private static final long RETRY_MILLIS = 500;

    private final LoopTimers scheduler;
    private final Publisher publisher;
    private final SubscriptionIndex index;
    private final MembershipProtocol membership;
    private final Recipients recipients;
    private final BestEffort shutdown;
    private boolean isClosing;

    EventBusMember(
            String id,
            long memberTimeoutMillis,
            SharedStore store,
            LoopTimers scheduler,
            Network network,
            RegistrationListener registrations,
            Consumer<MemberList.Change> changes) {
        this.scheduler = scheduler;
        this.publisher = new Publisher(id, memberTimeoutMillis, store, scheduler);
        this.index = new SubscriptionIndex(registrations, scheduler);
        this.recipients = new Recipients(id, publisher, index, scheduler, network);
        this.shutdown = new BestEffort(scheduler);
        this.membership = new MembershipProtocol(
                id, memberTimeoutMillis, store, scheduler, publisher, index, recipients, changes);
    }

    MembershipProtocol membership() {
        return membership;
    }

    Publisher publisher() {
        return publisher;
    }

    Future<Void> listenAt(NodeInfo info) {
        Future<Void> published = publisher.publish(info);
        recipients.update();
        return published.recover(cause -> membership.mayRetryStart(cause)
                ? scheduler.after(RETRY_MILLIS).compose(due -> listenAt(info))
                : Future.failedFuture(cause));
    }

    Future<NodeInfo> nodeInfo(String member) {
        return membership.nodeInfo(member).onSuccess(info -> recipients.asked(member, info));
    }

    /** Turns messages away before Vert.x stops its verticles, whose consumers go before the other members can hear of it. */
    Future<Void> beginClose() {
        isClosing = true;
        // The heartbeat finds out meanwhile whether the later steps can count on the store.
        return Future.join(recipients.drain(), whileClosing(publisher.publish()))
                .mapEmpty();
    }

    /** See {@link BestEffort#await}. */
    Future<Boolean> whileClosing(Future<?> step) {
        return shutdown.await(step);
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
        if (isClosing) {
            published = whileClosing(published).mapEmpty();
        }
        return (membership.isStoreFailing() ? Future.<Void>succeededFuture() : published.otherwiseEmpty())
                .andThen(ended -> index.announce());
    }

    /** Reads the store first, so that the first message to an address finds a consumer whose registration has completed. */
    Future<List<RegistrationInfo>> subscriptions(String address) {
        boolean skipsStore = membership.isStoreFailing() && index.contains(address);
        return (skipsStore ? Future.<Void>succeededFuture() : catchUp(address)).map(now -> {
            index.announce();
            return index.get(address);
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
