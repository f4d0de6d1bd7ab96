package io.kvorum.replication.watch;

import io.kvorum.port.Scheduler;
import io.kvorum.quorum.Quorum;
import io.kvorum.replication.Layout;
import io.kvorum.replication.watch.JournalMessages.Notice;
import io.kvorum.request.WatchEvent;
import io.kvorum.storage.journal.KeyFilter;
import io.kvorum.version.Expiry;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** What this node knows of the keys of one filter, shared by all their followers. Only reads change it. */
final class View {
    /** An estimate of the heap that a view takes without keys. */
    private static final int BYTES = 2_000;
    /** The clock of the round that ends a reserved key may be behind this node's. */
    private static final long END_RETRY_MILLIS = 20;

    private static final long LONGEST_ALARM_MILLIS = 60_000;

    private final KeyFilter filter;
    private final WatchContext context;
    private final Consumer<View> closed;
    private final ViewKeys keys;
    private final Followers followers;
    private final Marks marks;
    private final Map<String, Subscription> subscriptions = new TreeMap<>();
    private final Map<String, DirtyKey> dirty = new LinkedHashMap<>();
    private Scheduler.Cancellable endAlarm = () -> {};
    private long endAlarmMillis = Expiry.NEVER_MILLIS;
    private long steps;
    private boolean isOpen = true;

    /** @param closed told when the view has closed itself */
    View(KeyFilter filter, WatchContext context, Map<String, JournalFeed> feeds, Consumer<View> closed) {
        this.filter = filter;
        this.context = context;
        this.closed = closed;
        this.keys = new ViewKeys(context.memory());
        this.followers = new Followers(this, context);
        this.marks = new Marks(this, context);
        feeds.forEach((node, feed) -> subscriptions.put(node, new Subscription(this, node, feed, context)));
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

    Marks marks() {
        return marks;
    }

    boolean isOpen() {
        return isOpen;
    }

    /** A logical clock, which orders notices, reads, marks and the arrival of followers. */
    long step() {
        return ++steps;
    }

    /** Null for a node that is no member, and once the view is closed. */
    Subscription subscription(String node) {
        return subscriptions.get(node);
    }

    /** The replicas of the key that the view listens to. */
    List<String> replicas(String key) {
        return context.cluster().layout().replicas(key).stream()
                .filter(node -> subscriptions.get(node).holds(key))
                .toList();
    }

    /**
     * Whose notices can take the place of their answers to a read of the key, and how many must agree: W, so that every later read finds
     * the record, and Q, so that it is not older than what a follower was shown before the last mark. A member that did not count for that
     * mark may have older notices under way. A running mark needs the answers of replicas that announce nothing.
     *
     * @return null when this node is not one of them, or they are too few
     */
    Quorum noticeQuorum(String key) {
        Layout layout = context.cluster().layout();
        Mark.Result mark = marks.standing();
        if (mark == null || layout.isMoving()) {
            return null;
        }
        List<String> replicas = layout.replicas(key);
        List<String> current = subscriptions.values().stream()
                .filter(member -> replicas.contains(member.node()) && member.holds(key) && member.isHearing())
                .map(Subscription::node)
                .filter(mark.holding()::containsKey)
                .toList();
        int required = Math.max(layout.spec().w(), layout.spec().monotonicR());
        return current.contains(context.settings().self()) && current.size() >= required
                ? new Quorum(current, required)
                : null;
    }

    /** Whether a member that did not count for this mark may count for the next one. */
    boolean hearsMoreThan(Mark.Result mark) {
        return subscriptions.values().stream()
                .anyMatch(member -> member.isActive() && !mark.holding().containsKey(member.node()));
    }

    /** Notices may have been ignored that matter under the new ring, so all members are swept again. */
    void membersChanged(Map<String, JournalFeed> feeds) {
        marks.cancel();
        subscriptions.values().forEach(Subscription::reset);
        subscriptions.clear();
        feeds.forEach((node, feed) -> subscriptions.put(node, new Subscription(this, node, feed, context)));
        mark();
    }

    /** Has a mark made for all followers, if there are any. */
    void mark() {
        if (!followers.isEmpty()) {
            marks.requestForAll();
        }
    }

    /** A member's sweep has ended. */
    void swept() {
        if (marks.running() != null && marks.running().isListening()) {
            marks.running().advance();
        } else {
            mark();
        }
    }

    /** Nothing is known of this member any more. */
    void forget(String node) {
        dirtyKeys().forEach(key -> key.forget(node));
        if (marks.running() != null) {
            marks.running().forget(node);
        }
    }

    /** Takes a member's notice. */
    void hear(String node, Notice notice, long position) {
        String key = notice.key();
        boolean isNews = dirty.containsKey(key) || notice.fingerprint() != keys.fingerprint(key);
        if (isNews && isOpen && replicas(key).contains(node)) {
            dirty(key).hear(node, notice, position);
        }
    }

    List<DirtyKey> dirtyKeys() {
        return List.copyOf(dirty.values());
    }

    private DirtyKey dirty(String key) {
        return dirty.computeIfAbsent(key, first -> new DirtyKey(this, keys.reserve(key), context));
    }

    /** The key needs no more reads. */
    void cleaned(DirtyKey key) {
        if (isOpen && dirty.remove(key.held().key, key)) {
            keys.release(key.held());
        }
    }

    /** See {@link Mark#settled}. */
    void settled(String key, String node, long since) {
        if (marks.running() != null) {
            marks.running().settled(key, node, since);
        }
    }

    /** See {@link DirtyKey#demand}. */
    Future<Boolean> read(String key) {
        return dirty(key).demand();
    }

    /** Has the key's values cached, by a read that is under way or a new one. */
    void readValues(ViewKey key) {
        if (!dirty(key.key).isBeingRead()) {
            read(key.key);
        }
    }

    /** Takes the result of a read. */
    void show(ViewKey key, Versioned shown, boolean expired) {
        if (keys.update(key, shown, expired, followers.wantValues())) {
            followers.wake();
        }
        setEndAlarm(END_RETRY_MILLIS);
    }

    /** Has the keys read whose values have ended: ending writes nothing, so no member announces it. */
    void readExpired() {
        keys.takeExpired(context.clock().wallMillis()).forEach(this::read);
    }

    /** When the first value ends that the view shows. */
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

    /** Drops the keys without a value that all followers have heard of; with {@code all}, the others too. */
    void dropGone(boolean all) {
        keys.dropGone(all ? Long.MAX_VALUE : followers.needGoneAfter(), dirty.keySet());
    }

    /** Ends all streams with this event, and gives back the memory. */
    void close(WatchEvent last) {
        if (!isOpen) {
            return;
        }
        isOpen = false;
        marks.cancel();
        endAlarm.cancel();
        subscriptions.values().forEach(Subscription::reset);
        subscriptions.clear();
        context.reads().forget(this);
        keys.close();
        context.memory().add(-BYTES);
        closed.accept(this);
        followers.endAll(last);
    }
}
