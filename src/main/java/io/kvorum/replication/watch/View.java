package io.kvorum.replication.watch;

import io.kvorum.port.Scheduler;
import io.kvorum.quorum.Quorum;
import io.kvorum.replication.Layout;
import io.kvorum.replication.watch.JournalMessages.Notice;
import io.kvorum.request.WatchEvent;
import io.kvorum.storage.journal.Fingerprint;
import io.kvorum.storage.journal.KeyFilter;
import io.kvorum.version.Expiry;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * This node's copy of the state of the keys that match one filter, shared by all followers of that filter. Only reads
 * change a view, once its {@link InitialLoad} has ended.
 */
final class View {
    /** The estimated heap usage of a view without keys, including its first few subscriptions. */
    private static final int BYTES = 2_000;

    private static final int INCLUDED_SUBSCRIPTIONS = 8;
    /** The estimate for each further subscription, with its entries in the member's feed and in a barrier. */
    private static final int SUBSCRIPTION_BYTES = 400;
    /**
     * The delay before an overdue expiry is read again. The Paxos round that expires a reserved key may use a clock
     * that is behind this node's.
     */
    private static final long END_RETRY_MILLIS = 20;

    private static final long LONGEST_ALARM_MILLIS = 60_000;

    private final KeyFilter filter;
    private final WatchContext context;
    private final JournalFeeds feeds;
    private final Consumer<View> closed;
    private final ViewKeys keys;
    private final Followers followers;
    private final SyncBarriers barriers;
    private final InitialLoad load;
    private final Map<String, Subscription> subscriptions = new TreeMap<>();
    private final Map<String, DirtyKey> dirty = new LinkedHashMap<>();
    /** The keys whose values are being looked up in this node's own store. */
    private final Set<ViewKey> lookingUp = new HashSet<>();
    /** The members that have a subscription, in the order of the layout. */
    private List<String> members = List.of();

    private Scheduler.Cancellable endAlarm = () -> {};
    private long endAlarmMillis = Expiry.NEVER_MILLIS;
    private long steps;
    private boolean isOpen = true;

    /**
     * Creates an empty view.
     *
     * @param closed called when the view has closed
     */
    View(KeyFilter filter, WatchContext context, JournalFeeds feeds, Consumer<View> closed) {
        this.filter = filter;
        this.context = context;
        this.feeds = feeds;
        this.closed = closed;
        this.keys = new ViewKeys(context.memory());
        this.followers = new Followers(this, context);
        this.barriers = new SyncBarriers(this, context);
        this.load = new InitialLoad(this, context);
        subscribeTo(scope().members());
        context.memory().add(BYTES);
    }

    KeyFilter filter() {
        return filter;
    }

    ViewKeys keys() {
        return keys;
    }

    Followers followers() {
        return followers;
    }

    SyncBarriers barriers() {
        return barriers;
    }

    InitialLoad load() {
        return load;
    }

    boolean isOpen() {
        return isOpen;
    }

    /** The estimated heap usage of the view. */
    long bytes() {
        return BYTES + subscriptionBytes(members) + keys.bytes();
    }

    /** Advances and returns a logical clock that orders notices, reads, barriers and the arrival of followers. */
    long step() {
        return ++steps;
    }

    /** What the view depends on in the current layout. */
    WatchScope scope() {
        return new WatchScope(filter, context.cluster().layout());
    }

    /** The members that the view listens to. */
    List<String> members() {
        return members;
    }

    /** Replaces all subscriptions with new ones at exactly the given members. */
    private void subscribeTo(List<String> wanted) {
        subscriptions.values().forEach(Subscription::reset);
        subscriptions.clear();
        for (String node : wanted) {
            subscriptions.put(node, new Subscription(this, node, feeds.acquire(node, this), context));
        }
        members.stream().filter(node -> !subscriptions.containsKey(node)).forEach(node -> feeds.release(node, this));
        context.memory().add(subscriptionBytes(wanted) - subscriptionBytes(members));
        members = wanted;
    }

    private static long subscriptionBytes(List<String> members) {
        return (long) SUBSCRIPTION_BYTES * Math.max(0, members.size() - INCLUDED_SUBSCRIPTIONS);
    }

    /** The subscription at a member. Null for a node that is not among {@link #members}, and once the view is closed. */
    Subscription subscription(String node) {
        return subscriptions.get(node);
    }

    /** The replicas of the key that the view listens to. */
    List<String> replicas(String key) {
        List<String> heard = new ArrayList<>();
        for (String node : context.cluster().layout().replicas(key)) {
            Subscription member = subscriptions.get(node);
            if (member != null && member.holds(key)) {
                heard.add(node);
            }
        }
        return heard;
    }

    /**
     * The replicas whose notices can replace their responses to a read of the key, and how many of them must agree. A
     * member that did not count for the last barrier is excluded, because it may have older notices in transit. There is
     * no quorum while a barrier is running, because the barrier needs responses from replicas that announce nothing.
     *
     * @return null if this node is not one of those replicas, or there are too few of them
     */
    Quorum noticeQuorum(String key) {
        Layout layout = context.cluster().layout();
        SyncBarrier.Result barrier = barriers.latestIfSucceeded();
        if (barrier == null || layout.isMoving()) {
            return null;
        }
        List<String> replicas = layout.replicas(key);
        List<String> current = subscriptions.values().stream()
                .filter(member -> replicas.contains(member.node()) && member.holds(key) && member.isHearing())
                .map(Subscription::node)
                .filter(barrier.holding()::containsKey)
                .toList();
        int required = NoticeRules.required(layout.spec());
        return current.contains(context.settings().self()) && current.size() >= required
                ? new Quorum(current, required)
                : null;
    }

    /** Whether a member that did not count for the given barrier may count for the next barrier. */
    boolean hearsMoreThan(SyncBarrier.Result barrier) {
        return subscriptions.values().stream()
                .anyMatch(member -> member.isActive() && !barrier.holding().containsKey(member.node()));
    }

    /**
     * Subscribes afresh at the members of the new layout. Even those that stay are swept again, because notices that
     * were ignored under the old ring may matter under the new ring.
     */
    void membersChanged() {
        load.end();
        barriers.cancel();
        subscribeTo(scope().members());
        requestBarrier();
    }

    /** Requests a barrier for all followers, if there are any. */
    void requestBarrier() {
        if (!followers.isEmpty()) {
            barriers.requestForAll();
        }
    }

    /** Notes that a member's sweep has ended. */
    void swept() {
        if (barriers.running() != null && barriers.running().isListening()) {
            barriers.running().advance();
        } else {
            requestBarrier();
        }
    }

    /** Discards what is known of a member. */
    void forget(String node) {
        dirtyKeys().forEach(key -> key.forget(node));
        if (barriers.running() != null) {
            barriers.running().forget(node);
        }
    }

    /** Requests a barrier, which subscribes to the member's new journal. The view ignores its notices until then. */
    void journalReplaced(String node) {
        if (barriers.running() != null) {
            barriers.running().journalReplaced(node);
        }
        requestBarrier();
    }

    /** Processes a member's notice. */
    void hear(String node, Notice notice, long position) {
        hear(node, notice, position, keys.get(notice.key()));
    }

    /** The same for a caller that has the view's entry of the key. */
    void hear(String node, Notice notice, long position, ViewKey heldOrNull) {
        String key = notice.key();
        long shown = heldOrNull == null ? Fingerprint.NO_VALUE : heldOrNull.fingerprint;
        boolean isNews = dirty.containsKey(key) || load.isUnproven(key) || notice.fingerprint() != shown;
        if (isNews && isOpen && replicas(key).contains(node)) {
            dirty(key).hear(node, notice, position);
        }
    }

    List<DirtyKey> dirtyKeys() {
        return List.copyOf(dirty.values());
    }

    private DirtyKey dirty(String key) {
        load.doubt(key);
        return dirty.computeIfAbsent(key, first -> new DirtyKey(this, keys.reserve(key), context));
    }

    /** Removes a key that needs no more reads from the dirty keys. */
    void cleaned(DirtyKey key) {
        if (isOpen && dirty.remove(key.held().key, key)) {
            keys.release(key.held());
        }
    }

    /** Passes a settled key to the running barrier; see {@link SyncBarrier#settled}. */
    void settled(String key, String node, long since) {
        if (barriers.running() != null) {
            barriers.running().settled(key, node, since);
        }
    }

    /** Requests a read of the key; see {@link DirtyKey#demand}. */
    Future<Boolean> read(String key) {
        return dirty(key).demand();
    }

    /** Ensures that the key's values get cached: from this node's own record, or else by a running read or a new one. */
    void readValues(ViewKey key) {
        DirtyKey reading = dirty.get(key.key);
        if ((reading != null && reading.isBeingRead()) || !lookingUp.add(key)) {
            return;
        }
        context.cluster().look(key.key).onSuccess(own -> {
            lookingUp.remove(key);
            if (!isOpen) {
                return;
            }
            if (own.record() != null) {
                keys.cacheIfShown(
                        key, own.record().versioned().shownAt(context.clock().wallMillis()));
            }
            if (!key.lacksValues()) {
                followers.wake();
            } else if (!dirty(key.key).isBeingRead()) {
                read(key.key);
            }
        });
    }

    /** Applies the result of a read. */
    void show(ViewKey key, Versioned shown, boolean expired) {
        update(key, shown, expired, followers.wantValues());
    }

    /** Applies a record that the {@link InitialLoad} has taken from a sweep. */
    void showLoaded(ViewKey key, Versioned shown) {
        update(key, shown, false, followers.wantEarlierValues());
    }

    private void update(ViewKey key, Versioned shown, boolean expired, boolean keepValues) {
        if (keys.update(key, shown, expired, keepValues)) {
            followers.wake();
        }
        setEndAlarm(END_RETRY_MILLIS);
    }

    /** Requests reads of the keys whose values have expired. Expiry writes nothing, so no member announces it. */
    void readExpired() {
        keys.takeExpired(context.clock().wallMillis()).forEach(this::read);
    }

    /** The earliest expiry of any value that the view shows. */
    long firstEndMillis() {
        return dirty.values().stream()
                .mapToLong(key -> key.held().expiresMillis)
                .reduce(keys.firstEndMillis(), Math::min);
    }

    private void setEndAlarm(long overdueMillis) {
        long endMillis = keys.firstEndMillis();
        if (endMillis < endAlarmMillis) {
            long waitMillis =
                    Math.min(LONGEST_ALARM_MILLIS, endMillis - context.clock().wallMillis());
            endAlarm.cancel();
            endAlarmMillis = endMillis;
            endAlarm = context.scheduler().after(waitMillis > 0 ? waitMillis : overdueMillis, () -> {
                endAlarmMillis = Expiry.NEVER_MILLIS;
                readExpired();
                setEndAlarm(0);
            });
        }
    }

    /**
     * Drops the keys without a value that all followers have been told about. With {@code all}, drops every key without
     * a value.
     */
    void dropGone(boolean all) {
        keys.dropGone(all ? Long.MAX_VALUE : followers.needGoneAfter(), dirty.keySet());
    }

    /** Ends all streams with the given event, and releases the view's memory. */
    void close(WatchEvent last) {
        if (!isOpen) {
            return;
        }
        isOpen = false;
        barriers.cancel();
        endAlarm.cancel();
        subscribeTo(List.of());
        context.reads().forget(this);
        keys.close();
        context.memory().add(-BYTES);
        closed.accept(this);
        followers.endAll(last);
    }
}
