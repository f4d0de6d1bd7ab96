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
 * A key of a view that has to be read: some replica may hold more than the view shows, or its value has ended.
 *
 * <p>A read settles the key only for the replicas that took part. One that announced a write may be the very one that the read left out,
 * and one that said nothing may hold a tombstone, which no sweep lists. So a read makes the key dirty for all replicas, and each becomes
 * clean by its own evidence: its last notice equals the view, or its answer to the read adds nothing to the result.
 *
 * <p>A read is <em>local</em> when a quorum's notices carry the digest of this node's own record. Those replicas have then said all that
 * a read would ask them, and need no repair.
 */
final class DirtyKey {
    private static final long FIRST_PAUSE_MILLIS = 20;
    private static final long LONGEST_PAUSE_MILLIS = 2_000;
    /** How long the first notice of a write waits for the others. A quorum read that began at once would race the write's copies. */
    private static final long NOTICES_MILLIS = 5;

    private final View view;
    private final ViewKey held;
    private final WatchContext context;
    /** The replicas for which the key is dirty, each with its last notice since then; null without one. */
    private final Map<String, Heard> dirtyFor = new LinkedHashMap<>(4);
    /** Those who wait for a read that begins after they came. */
    private final List<Demand> demands = new ArrayList<>(0);

    private Read lastRead;
    private boolean isQueued;
    private Scheduler.Cancellable pause = () -> {};
    /** The length of the pause under way; the highest number without one. */
    private long pauseMillis = Long.MAX_VALUE;
    /** Reads in a row that brought nothing new. They come ever more slowly, for a replica may keep failing. */
    private int idleReads;

    /** @param at see {@link View#step} */
    private record Heard(long fingerprint, RecordDigest digest, long position, long at) {}

    private record Demand(long at, Promise<Boolean> expired) {}

    DirtyKey(View view, ViewKey held, WatchContext context) {
        this.view = view;
        this.held = held;
        this.context = context;
    }

    ViewKey held() {
        return held;
    }

    /** Whether the view may change, whatever the replicas have said. */
    boolean isBeingRead() {
        return isRunning() || !demands.isEmpty();
    }

    private boolean isRunning() {
        return lastRead != null && !lastRead.hasEnded;
    }

    boolean isDirtyFor(String node) {
        return dirtyFor.containsKey(node);
    }

    /** Takes a replica's notice. */
    void hear(String node, Notice notice, long position) {
        long fingerprint = notice.fingerprint();
        Heard before = dirtyFor.get(node);
        if (before != null && position < before.position()) {
            return;
        }
        dirtyFor.put(node, new Heard(fingerprint, notice.digest(), position, view.step()));
        if (before == null || before.fingerprint() != fingerprint) {
            idleReads = 0;
        }
        if (fingerprint == held.fingerprint && !isBeingRead()) {
            clean(node);
        }
        advance();
    }

    /** Makes the key dirty for all its replicas; returns them. */
    List<String> dirtyForAll() {
        List<String> replicas = view.replicas(held.key);
        replicas.forEach(node -> dirtyFor.putIfAbsent(node, null));
        return replicas;
    }

    /** Nothing is known of this member any more. */
    void forget(String node) {
        dirtyFor.remove(node);
        advance();
    }

    /** Has the key read; yields whether it has no value because that ended. Never fails, and never completes once the view is closed. */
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

    /** Queues the next read if one is due, or leaves the view's dirty keys. */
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

    /** How long to wait for notices that may spare a quorum read. */
    private long noticesMillis() {
        Quorum quorum = noticeQuorum();
        if (quorum == null || agreedDigest(quorum) != null) {
            return 0;
        }
        List<Heard> notices =
                dirtyFor.values().stream().filter(Objects::nonNull).toList();
        if (notices.isEmpty()) {
            // No event is known to wait, and the slowest replica may get a deferred copy.
            return lastRead != null && lastRead.wasLocal ? FIRST_PAUSE_MILLIS : 0;
        }
        boolean mayYetAgree = notices.stream().allMatch(heard -> heard.digest() != null)
                && quorum.replicas().stream().anyMatch(node -> dirtyFor.get(node) == null);
        return mayYetAgree ? NOTICES_MILLIS : 0;
    }

    /** Null while there are demands, which no earlier notice can meet. */
    private Quorum noticeQuorum() {
        return demands.isEmpty() ? view.noticeQuorum(held.key) : null;
    }

    /** The digest that this node has announced, if the quorum's notices agree with it; else null. */
    private RecordDigest agreedDigest(Quorum quorum) {
        RecordDigest own = announcedBy(context.settings().self());
        return own != null && quorum.isMetBy(node -> own.equals(announcedBy(node))) ? own : null;
    }

    private RecordDigest announcedBy(String node) {
        Heard heard = dirtyFor.get(node);
        return heard == null ? null : heard.digest();
    }

    /**
     * The digest of the record that a local read may show; null when it takes a quorum read. A read can overtake notices, so these may
     * agree on something older than the view. They cannot if the own record held all that the read showed, or a mark has begun since.
     */
    private RecordDigest locallyReadable() {
        Quorum quorum = noticeQuorum();
        return quorum != null && held.aheadAt < view.marks().standing().began() ? agreedDigest(quorum) : null;
    }

    /** Further notices may shorten a pause, but do not begin it again. */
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
        context.reads().add(view, this);
    }

    /** A replica that has yet to answer the last read needs no further one, unless it has announced more since. */
    private boolean isDue() {
        return view.isOpen()
                && (!demands.isEmpty()
                        || dirtyFor.keySet().stream().anyMatch(node -> lastRead == null || !lastRead.awaits(node)));
    }

    /** Begins the read if it is still due; says whether it did. */
    boolean begin() {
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

    /** One read, and what the replicas say to it before and after its result. */
    private final class Read implements ReplicaObserver {
        private final long began;
        private final List<String> silent;
        private final Map<String, Versioned> early = new LinkedHashMap<>(4);
        private boolean hasEnded;
        private boolean wasLocal;
        /** Null before the end, and after a failure. */
        private Versioned result;

        Read(long began, List<String> replicas) {
            this.began = began;
            this.silent = new ArrayList<>(replicas);
        }

        Future<Versioned> fromQuorum() {
            return context.cluster().read(held.key, this).map(ReadAnswer::versioned);
        }

        /** Falls back on a quorum read if the record, the notices or the layout have changed during the look. */
        Future<Versioned> locally() {
            return context.cluster().look(held.key).compose(own -> {
                if (own.digest() == null || !own.digest().equals(locallyReadable())) {
                    return fromQuorum();
                }
                wasLocal = true;
                silent.clear();
                Versioned state = own.record().versioned();
                early.put(context.settings().self(), state);
                // The merge resolves siblings from the time of another policy, as a quorum read does.
                return Future.succeededFuture(Versioned.empty()
                        .merge(state, context.settings().policy())
                        .shownAt(context.clock().wallMillis()));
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
        public void answered(String node, Record recordOrNull) {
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
            List<Demand> met =
                    demands.stream().filter(demand -> demand.at() < began).toList();
            demands.removeAll(met);
            dirtyFor.keySet().retainAll(dirtyForAll());
            for (Map.Entry<String, Heard> replica : new ArrayList<>(dirtyFor.entrySet())) {
                Heard heard = replica.getValue();
                if (heard != null && heard.fingerprint() == held.fingerprint && demands.isEmpty()) {
                    clean(replica.getKey());
                }
            }
            early.forEach(this::judge);
            early.clear();
            met.forEach(demand -> demand.expired().complete(held.expired));
        }

        /** Settles the key for a replica if the read would have shown the same with it. */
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

        /** In the result a value that has ended looks like a tombstone; the replicas' own answers tell the two apart. */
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
