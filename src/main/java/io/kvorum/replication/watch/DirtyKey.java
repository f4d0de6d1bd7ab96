package io.kvorum.replication.watch;

import io.kvorum.port.Scheduler;
import io.kvorum.quorum.Quorum;
import io.kvorum.replication.ReplicaObserver;
import io.kvorum.replication.watch.JournalMessages.Notice;
import io.kvorum.request.ReadAnswer;
import io.kvorum.storage.journal.Fingerprint;
import io.kvorum.version.Record;
import io.kvorum.version.RecordDigest;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * A key of a view that must be read, because some replica may hold more than the view shows, or because its value has
 * expired.
 *
 * <p>A read settles the key only for the replicas that took part. The replica that announced a write may be the one
 * that the read left out, and a replica that announced nothing may hold a tombstone, which no sweep lists. A read
 * therefore makes the key dirty for all replicas, and each replica is cleared only by its own evidence: its last notice
 * matches the view, or its response to the read adds nothing to the result.
 *
 * <p>A read is <em>local</em> if a quorum's notices carry the digest of this node's own record; see {@link NoticeRules}.
 */
final class DirtyKey {
    private static final long FIRST_PAUSE_MILLIS = 20;
    private static final long LONGEST_PAUSE_MILLIS = 2_000;
    /**
     * How long the first notice of a write waits for the other replicas' notices. An immediate quorum read would race
     * with the write's copies.
     */
    private static final long NOTICES_MILLIS = 5;
    /**
     * The same wait while too few replicas have announced a reserved key's write. Its round is probably still running,
     * and a linearizable read would queue behind that round or compete with it.
     */
    private static final long ROUND_MILLIS = 50;

    private final View view;
    private final ViewKey held;
    private final WatchContext context;
    /**
     * The replicas for which the key is dirty, each with its latest notice since the key became dirty, or null if it
     * has sent none.
     */
    private final Map<String, Heard> dirtyFor = new LinkedHashMap<>(4);
    /** The callers that wait for a read that begins after their request. */
    private final List<Demand> demands = new ArrayList<>(0);

    private Read lastRead;
    private boolean isQueued;
    private Scheduler.Cancellable pause = () -> {};
    /** The length of the current pause; {@code Long.MAX_VALUE} if there is none. */
    private long pauseMillis = Long.MAX_VALUE;
    /**
     * The number of consecutive reads that brought nothing new. Such reads back off, because a replica may keep
     * failing.
     */
    private int idleReads;

    /** A replica's notice, with the {@link View#step} at which it arrived. */
    private record Heard(long fingerprint, RecordDigest digest, String voterList, long position, long at) {}

    /** A request for a read, with the {@link View#step} at which it was made. */
    private record Demand(long at, Promise<Boolean> expired) {}

    DirtyKey(View view, ViewKey held, WatchContext context) {
        this.view = view;
        this.held = held;
        this.context = context;
    }

    ViewKey held() {
        return held;
    }

    /** Whether a read is running or requested, so that the view may change regardless of the replicas' notices. */
    boolean isBeingRead() {
        return isRunning() || !demands.isEmpty();
    }

    private boolean isRunning() {
        return lastRead != null && !lastRead.hasEnded;
    }

    boolean isDirtyFor(String node) {
        return dirtyFor.containsKey(node);
    }

    /** Processes a replica's notice. */
    void hear(String node, Notice notice, long position) {
        long fingerprint = notice.fingerprint();
        Heard before = dirtyFor.get(node);
        if (before != null && position < before.position()) {
            return;
        }
        dirtyFor.put(node, new Heard(fingerprint, notice.digest(), notice.voterList(), position, view.step()));
        if (before == null || before.fingerprint() != fingerprint) {
            idleReads = 0;
        }
        if (fingerprint == held.fingerprint && !isBeingRead()) {
            clean(node);
        }
        advance();
    }

    /** Makes the key dirty for all its replicas, and returns them. */
    List<String> dirtyForAll() {
        List<String> replicas = view.replicas(held.key);
        replicas.forEach(node -> dirtyFor.putIfAbsent(node, null));
        return replicas;
    }

    /** Discards what is known of a member. */
    void forget(String node) {
        dirtyFor.remove(node);
        advance();
    }

    /**
     * Requests a read of the key, and yields whether the key has no value because its value expired. Never fails, and
     * never completes once the view is closed.
     */
    Future<Boolean> demand() {
        if (demands.isEmpty()
                || (lastRead != null && demands.get(demands.size() - 1).at() < lastRead.began)) {
            demands.add(new Demand(view.step(), Promise.promise()));
        }
        Future<Boolean> read = demands.get(demands.size() - 1).expired().future();
        advance();
        return read;
    }

    private void clean(String node) {
        dirtyFor.remove(node);
        view.settled(held.key, node, Long.MAX_VALUE);
    }

    /** Queues the next read if one is due, or removes the key from the view's dirty keys once it is clean. */
    void advance() {
        if (isRunning() || isQueued) {
            return;
        }
        if (dirtyFor.isEmpty() && demands.isEmpty()) {
            endPause();
            view.cleaned(this);
        } else if (isDue()) {
            queueAfter(
                    idleReads == 0
                            ? noticesMillis()
                            : Math.min(LONGEST_PAUSE_MILLIS, FIRST_PAUSE_MILLIS << Math.min(idleReads - 1, 10)));
        }
    }

    /** How long to wait for notices that may save a quorum read. */
    private long noticesMillis() {
        Quorum quorum = noticeQuorum();
        if (quorum == null || agreedDigest(quorum) != null) {
            return 0;
        }
        List<Heard> notices =
                dirtyFor.values().stream().filter(Objects::nonNull).toList();
        if (notices.isEmpty()) {
            // No event is known to be waiting, and the slowest replica may be getting a deferred copy.
            return lastRead != null && lastRead.wasLocal ? FIRST_PAUSE_MILLIS : 0;
        }
        boolean mayYetAgree = notices.stream().allMatch(heard -> heard.digest() != null)
                && quorum.replicas().stream().anyMatch(node -> dirtyFor.get(node) == null);
        if (!mayYetAgree) {
            return 0;
        }
        boolean awaitsRound = notices.stream().allMatch(heard -> heard.voterList() != null)
                && !quorum.isReachedBy(node -> dirtyFor.get(node) != null);
        return awaitsRound ? ROUND_MILLIS : NOTICES_MILLIS;
    }

    /**
     * The quorum of notices for a local read. Null while reads are demanded, because no earlier notice can satisfy a
     * demand.
     */
    private Quorum noticeQuorum() {
        return demands.isEmpty() ? view.noticeQuorum(held.key) : null;
    }

    /** The digest that this node announced, if a quorum's notices agree with it; otherwise null. */
    private RecordDigest agreedDigest(Quorum quorum) {
        RecordDigest own = announcedBy(context.settings().self());
        return own != null && quorum.isReachedBy(node -> own.equals(announcedBy(node))) ? own : null;
    }

    private RecordDigest announcedBy(String node) {
        Heard heard = dirtyFor.get(node);
        return heard == null || NoticeRules.isOfOtherVoterList(held.key, heard.voterList(), context)
                ? null
                : heard.digest();
    }

    /**
     * The digest of the record that a local read may show; null if a quorum read is needed. A read can overtake
     * notices, so notices may agree on a state older than the view. That is impossible if the local record held
     * everything that the read showed, or if a barrier has begun since.
     */
    private RecordDigest locallyReadable() {
        Quorum quorum = noticeQuorum();
        return quorum != null
                        && held.aheadAt < view.barriers().latestIfSucceeded().began()
                ? agreedDigest(quorum)
                : null;
    }

    /** Queues the read after a pause. Further notices may shorten the pause, but do not restart it. */
    private void queueAfter(long millis) {
        if (millis == 0) {
            queue();
        } else if (millis < pauseMillis) {
            pause.cancel();
            pauseMillis = millis;
            pause = context.scheduler().after(millis, this::queue);
        }
    }

    private void endPause() {
        pause.cancel();
        pauseMillis = Long.MAX_VALUE;
    }

    private void queue() {
        endPause();
        isQueued = true;
        context.reads().add(view, this::begin);
    }

    /**
     * Whether another read is needed. A replica that has yet to respond to the last read needs none, unless it has sent
     * a notice since.
     */
    private boolean isDue() {
        return view.isOpen()
                && (!demands.isEmpty()
                        || dirtyFor.keySet().stream().anyMatch(node -> lastRead == null || !lastRead.awaits(node)));
    }

    /** Begins the read if it is still due, and returns whether it did. */
    private boolean begin() {
        isQueued = false;
        if (!isDue()) {
            advance();
            return false;
        }
        Read read = new Read(view.step(), dirtyForAll());
        lastRead = read;
        Future<Versioned> result = locallyReadable() == null ? read.fromQuorum() : read.locally();
        result.onComplete((shown, failure) -> {
            context.reads().ended();
            if (view.isOpen()) {
                read.ended(shown);
            }
        });
        return true;
    }

    /** One read of the key, which also observes the replicas' responses before and after its result. */
    private final class Read implements ReplicaObserver {
        private final long began;
        private final List<String> silent;
        private final Map<String, Versioned> early = new LinkedHashMap<>(4);
        private boolean hasEnded;
        private boolean wasLocal;
        /** Null until the read ends, and after a failure. */
        private Versioned result;

        Read(long began, List<String> replicas) {
            this.began = began;
            this.silent = new ArrayList<>(replicas);
        }

        Future<Versioned> fromQuorum() {
            return context.cluster().read(held.key, this).map(ReadAnswer::versioned);
        }

        /**
         * Reads the local record. Falls back to a quorum read if the record, the notices or the layout changed during
         * the lookup.
         */
        Future<Versioned> locally() {
            return context.cluster().look(held.key).compose(own -> {
                if (own.digest() == null || !own.digest().equals(locallyReadable())) {
                    return fromQuorum();
                }
                Versioned state = own.record().versioned();
                Versioned shown = NoticeRules.shown(state, context);
                if (shown == null) {
                    return fromQuorum();
                }
                wasLocal = true;
                silent.clear();
                early.put(context.settings().self(), state);
                return Future.succeededFuture(shown);
            });
        }

        boolean awaits(String node) {
            return result != null && silent.contains(node) && !hasAnnouncedSince(node);
        }

        private boolean hasAnnouncedSince(String node) {
            Heard heard = dirtyFor.get(node);
            return heard != null && heard.at() > began;
        }

        @Override
        public void responded(String node, Record recordOrNull) {
            Versioned state = recordOrNull == null ? Versioned.empty() : recordOrNull.versioned();
            silent.remove(node);
            if (!hasEnded) {
                early.put(node, state);
            } else if (result != null && view.isOpen()) {
                judge(node, state);
                advance();
            }
        }

        @Override
        public void failed(String node) {
            silent.remove(node);
            if (result != null && view.isOpen()) {
                advance();
            }
        }

        void ended(Versioned resultOrNull) {
            hasEnded = true;
            result = resultOrNull;
            long before = held.fingerprint;
            boolean hadNews = dirtyFor.keySet().stream().anyMatch(this::hasAnnouncedSince);
            idleReads++;
            if (result != null) {
                view.show(held, result, hasExpired());
                view.keys().setAheadAt(held, isHeldHere() ? 0 : view.step());
                idleReads = hadNews || held.fingerprint != before ? 0 : idleReads;
                settle();
            }
            advance();
        }

        private boolean isHeldHere() {
            Versioned own = early.get(context.settings().self());
            return own != null && own.covers(result, context.settings().policy());
        }

        private void settle() {
            List<Demand> satisfied =
                    demands.stream().filter(demand -> demand.at() < began).toList();
            demands.removeAll(satisfied);
            dirtyFor.keySet().retainAll(dirtyForAll());
            for (Map.Entry<String, Heard> replica : new ArrayList<>(dirtyFor.entrySet())) {
                Heard heard = replica.getValue();
                if (heard != null && heard.fingerprint() == held.fingerprint && demands.isEmpty()) {
                    clean(replica.getKey());
                }
            }
            early.forEach(this::judge);
            early.clear();
            satisfied.forEach(demand -> demand.expired().complete(held.expired));
        }

        /** Settles the key for a replica if including its state would not have changed the read's result. */
        private void judge(String node, Versioned state) {
            if (!addsNothing(state)) {
                return;
            }
            view.settled(held.key, node, began);
            if (lastRead == this && !hasAnnouncedSince(node) && demands.isEmpty()) {
                clean(node);
            }
        }

        private boolean addsNothing(Versioned state) {
            long now = context.clock().wallMillis();
            Versioned with = result.merge(state, context.settings().policy());
            return Fingerprint.of(with.shownAt(now)) == Fingerprint.of(result.shownAt(now));
        }

        /**
         * Whether a value has expired. In the result, an expired value looks like a tombstone, but the replicas' own
         * responses tell the two apart.
         */
        private boolean hasExpired() {
            long now = context.clock().wallMillis();
            Predicate<Sibling> isInResult = value ->
                    result.siblings().stream().anyMatch(shown -> shown.dot().equals(value.dot()));
            return held.expiresMillis <= now
                    || early.values().stream()
                            .flatMap(state -> state.values().stream())
                            .anyMatch(value -> value.isOver(now) && isInResult.test(value));
        }
    }
}
