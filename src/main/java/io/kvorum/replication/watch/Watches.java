package io.kvorum.replication.watch;

import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Subsystem;
import io.kvorum.replication.TopologyListener;
import io.kvorum.replication.walk.CopyPace;
import io.kvorum.replication.watch.JournalMessages.Notice;
import io.kvorum.replication.watch.JournalMessages.Polled;
import io.kvorum.request.WatchEvent;
import io.kvorum.request.WatchEvents;
import io.kvorum.request.WatchRequest;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Ring;
import io.kvorum.storage.journal.KeyFilter;
import io.kvorum.storage.journal.KeyFilterMap;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The entry point of this package, which holds the views and followers of one node. It makes no calls while no keys are
 * watched. Used on the coordinator's event loop.
 */
public final class Watches implements Subsystem, TopologyListener {
    /**
     * The interval between barriers, in ticks of half a second. Together with a barrier's wait for slow members, it stays
     * below {@link Follower#SILENCE_NANOS}. The clients' mirrors estimate their lag from it.
     */
    private static final int TICKS_BETWEEN_BARRIERS = 7;
    /**
     * How long an unused view of a prefix is kept. Building it lists all its keys, whereas views of single keys are
     * cheap and can be very numerous.
     */
    private static final long PREFIX_LINGER_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long KEY_LINGER_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long LAST_BARRIER_MILLIS = 1_000;

    private final WatchContext context;
    private final KeyFilterMap<View> views = new KeyFilterMap<>();
    /** The views without followers, each with the time at which its last follower left. */
    private final Map<View, Long> unused = new LinkedHashMap<>();

    private final JournalFeeds feeds;
    private final Map<Long, Follower> followers = new HashMap<>();
    private long lastFollower;
    private long ticks;
    /** The version of the elected layout that the views use. */
    private long version;

    private boolean isShedding;
    private boolean stopped;

    /**
     * Creates the subsystem without any views.
     *
     * @param maxBytes the heap limit for all views together
     */
    public Watches(
            ReplicationSettings settings, ReplicationPorts ports, WatchPorts cluster, CopyPace pace, long maxBytes) {
        context = new WatchContext(
                settings,
                cluster,
                new WatchClock(ports.clock()),
                ports.scheduler(),
                new ReadScheduler(ports.scheduler()),
                new WatchMemory(maxBytes, this::shedSoon),
                pace);
        feeds = new JournalFeeds(context, new Dispatcher());
    }

    /** The estimated heap usage of the views. Callable from any thread. */
    public long bytes() {
        return context.memory().bytes();
    }

    /**
     * Starts a stream, and returns the follower's number.
     *
     * @throws KvorumException INVALID_REQUEST if the id to resume from does not belong to a watch of these keys
     */
    public long follow(WatchRequest request) {
        if (stopped) {
            throw stopping();
        }
        KeyFilter filter = new KeyFilter(request.prefix(), request.exact());
        WatchId since = request.since() == null ? null : WatchId.decode(request.since(), filter);
        View view = views.get(filter);
        if (view == null) {
            context.memory().requireRoom(filter, this::neededBytes);
            view = new View(filter, context, feeds, this::closed);
            views.put(filter, view);
        }
        unused.remove(view);
        Follower follower = new Follower(view, request, since, context);
        followers.put(++lastFollower, follower);
        view.followers().add(follower);
        return lastFollower;
    }

    /** Yields the follower's next events as soon as there are any. An unknown follower gets the end of the stream. */
    public Future<WatchEvents> next(long number) {
        Follower follower = followers.get(number);
        if (follower == null) {
            return Future.succeededFuture(new WatchEvents(List.of(), true));
        }
        return follower.next().onSuccess(events -> {
            if (events.last()) {
                followers.remove(number);
            }
        });
    }

    /** Ends a stream, unless it has already ended. */
    public void unfollow(long number) {
        Follower follower = followers.remove(number);
        if (follower == null) {
            return;
        }
        View view = follower.view();
        view.followers().remove(follower);
        if (view.isOpen() && view.followers().isEmpty()) {
            unused.put(view, context.clock().nanoTime());
        }
        follower.end(null);
    }

    /** Gives all followers a fresh id. Completes when they can fetch it, or when that takes too long. */
    public Future<Void> syncNow() {
        Promise<Void> done = Promise.promise();
        context.scheduler().after(LAST_BARRIER_MILLIS, done::tryComplete);
        Future.all(allViews().stream()
                        .filter(view -> !view.followers().isEmpty())
                        .map(view -> view.barriers().requestForAll())
                        .toList())
                .onComplete(succeeded -> done.tryComplete());
        return done.future();
    }

    private List<View> allViews() {
        return List.copyOf(views.values());
    }

    private void closed(View view) {
        views.remove(view.filter());
        unused.remove(view);
    }

    @Override
    public void start(Topology inForce, Ring ring) {
        version = inForce.layout().version();
    }

    @Override
    public void changed(Topology after, Ring before, Ring now) {
        boolean moved = !before.members().equals(now.members())
                || version != after.layout().version();
        version = after.layout().version();
        if (moved) {
            allViews().forEach(View::membersChanged);
        }
    }

    @Override
    public void tick() {
        long now = context.clock().nanoTime();
        for (View view : List.copyOf(unused.keySet())) {
            if (now - unused.get(view) >= (view.filter().exact() ? KEY_LINGER_NANOS : PREFIX_LINGER_NANOS)) {
                view.close(null);
            }
        }
        context.memory().forgetRefusalsBefore(now - PREFIX_LINGER_NANOS);
        boolean barriersAreDue = ++ticks % TICKS_BETWEEN_BARRIERS == 0;
        for (View view : allViews()) {
            if (barriersAreDue) {
                view.dropGone(false);
                view.requestBarrier();
            }
            view.followers().wakeOverdue(now);
        }
    }

    /** Ends all streams, and accepts no more. */
    public void stop() {
        stopped = true;
        allViews().forEach(view -> view.close(new WatchEvent.Stale(stopping())));
    }

    /**
     * Ends the streams for which this node, which is isolated, reaches too few replicas. Their next barriers would detect
     * that too, but only seconds later.
     */
    public void cutOff(Predicate<String> isReachable) {
        int required = context.cluster().layout().spec().monotonicR();
        KvorumException why = new KvorumException(
                FailureCode.READ_QUORUM_UNAVAILABLE,
                "This node cannot serve the watch because it cannot reach a majority of the members. Use another node",
                Map.of("required", required));
        Map<String, KeyRanges> reached = context.cluster().layout().nodes().stream()
                .filter(isReachable)
                .collect(Collectors.toMap(node -> node, node -> KeyRanges.ALL));
        for (View view : allViews()) {
            if (!view.scope().isCoveredBy(reached)) {
                view.close(new WatchEvent.Stale(why));
            }
        }
    }

    private static KvorumException stopping() {
        return new KvorumException(FailureCode.NOT_READY, "The node is stopping");
    }

    /**
     * Schedules {@link #shed} after the followers have been woken, so that they get the values that were just read for
     * them.
     */
    private void shedSoon() {
        if (!isShedding) {
            isShedding = true;
            // A view may finish its load in between, and is still the one that did not fit.
            Set<View> running = views.values().stream()
                    .filter(view -> view.barriers().hasSucceeded())
                    .collect(Collectors.toSet());
            context.scheduler().after(1, () -> shed(running));
        }
    }

    /** The memory in use, without the unused views and cached values, which {@link #shed} drops first. */
    private long neededBytes() {
        return views.values().stream()
                .filter(view -> !unused.containsKey(view))
                .mapToLong(view -> view.bytes() - view.keys().cachedBytes())
                .sum();
    }

    /** Frees memory, starting with what is cheapest to lose. */
    private void shed(Set<View> running) {
        isShedding = false;
        WatchMemory memory = context.memory();
        while (memory.isExceeded() && !unused.isEmpty()) {
            unused.keySet().iterator().next().close(null);
        }
        List<View> largestFirst = views.values().stream()
                .sorted(Comparator.comparingLong((View view) -> view.keys().bytes())
                        .reversed())
                .toList();
        largestFirst.forEach(view -> view.keys().evictValues());
        for (boolean all : List.of(false, true)) {
            largestFirst.stream().takeWhile(view -> memory.isExceeded()).forEachOrdered(view -> view.dropGone(all));
        }
        while (memory.isExceeded()) {
            refuse(toRefuse(running));
        }
    }

    /**
     * The view to close: the largest that is still loading, or else one that is too large by itself, or else the youngest.
     * So no view ends for one that came after it.
     */
    private View toRefuse(Set<View> running) {
        List<View> all = allViews();
        return all.stream()
                .filter(view -> !running.contains(view))
                .max(Comparator.comparingLong(View::bytes))
                .or(() -> all.stream()
                        .filter(view -> context.memory().isTooLarge(view.bytes()))
                        .findFirst())
                .orElse(all.get(all.size() - 1));
    }

    private void refuse(View view) {
        WatchMemory memory = context.memory();
        view.close(
                memory.isTooLarge(view.bytes())
                        ? new WatchEvent.Failed(
                                memory.tooLarge(view.filter(), view.keys().size()))
                        : new WatchEvent.Stale(memory.crowdedOut(
                                view.filter(), view.bytes(), context.clock().nanoTime())));
    }

    /** Dispatches the feeds' results to the views. */
    private final class Dispatcher implements JournalFeed.Listener {
        @Override
        public void polled(String node, long journal, Polled polled) {
            if (polled.droppedUpTo() > 0) {
                forEachSubscription(node, subscription -> subscription.missed(journal, polled.droppedUpTo()));
            }
            if (polled.listSteps() > 0) {
                forEachSubscription(node, subscription -> subscription.listingReached(polled.listSteps()));
            }
            for (Notice notice : polled.notices()) {
                for (View view : views.matching(notice.key())) {
                    Subscription subscription = view.subscription(node);
                    if (subscription == null) {
                        // The member is no replica of this view's key, and reports it for a prefix or an earlier
                        // layout.
                        continue;
                    }
                    if (subscription.follows(journal)) {
                        subscription.hear(notice, polled.position());
                    } else if (view.filter().exact()) {
                        // The notice has overtaken the response to the subscription, which describes an older state.
                        view.barriers().request();
                    }
                }
            }
        }

        @Override
        public void found(String node, long journal) {
            forEachSubscription(node, subscription -> subscription.found(journal));
        }

        @Override
        public void lost(String node) {
            forEachSubscription(node, Subscription::reset);
        }

        @Override
        public boolean hasFollowers() {
            return !followers.isEmpty();
        }

        private void forEachSubscription(String node, Consumer<Subscription> action) {
            for (View view : feeds.viewsOf(node)) {
                // An earlier action may have failed a barrier, which in turn may have closed a view.
                if (view.isOpen()) {
                    action.accept(view.subscription(node));
                }
            }
        }
    }
}
