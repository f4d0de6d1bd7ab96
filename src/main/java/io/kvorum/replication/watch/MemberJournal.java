package io.kvorum.replication.watch;

import io.kvorum.port.Scheduler;
import io.kvorum.replication.Coordinator;
import io.kvorum.replication.watch.JournalMessages.Answer;
import io.kvorum.replication.watch.JournalMessages.Notice;
import io.kvorum.replication.watch.JournalMessages.Poll;
import io.kvorum.replication.watch.JournalMessages.Polled;
import io.kvorum.replication.watch.JournalMessages.Position;
import io.kvorum.replication.watch.JournalMessages.Renewed;
import io.kvorum.replication.watch.JournalMessages.Replay;
import io.kvorum.replication.watch.JournalMessages.Replayed;
import io.kvorum.replication.watch.JournalMessages.Reply;
import io.kvorum.replication.watch.JournalMessages.Request;
import io.kvorum.replication.watch.JournalMessages.Subscribe;
import io.kvorum.replication.watch.JournalMessages.Subscribed;
import io.kvorum.replication.watch.JournalMessages.Sweep;
import io.kvorum.replication.watch.JournalMessages.Swept;
import io.kvorum.storage.StoragePorts;
import io.kvorum.storage.engine.StorageEngine;
import io.kvorum.storage.journal.Fingerprint;
import io.kvorum.storage.journal.Journal;
import io.kvorum.storage.journal.KeyFilter;
import io.kvorum.storage.table.ListedKey;
import io.kvorum.storage.table.ListedPage;
import io.kvorum.storage.table.StoredRecord;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A member's side of watches, which responds to {@link JournalMessages} from the local store and journal. Used on the
 * storage loop.
 */
public final class MemberJournal {
    private static final long EXPIRY_MILLIS = 15_000;
    private static final int PAGE_KEYS = 2_048;
    private static final int PAGE_BYTES = 1 << 20;
    /** The maximum number of replayed keys. A follower that has missed more gets all keys. */
    private static final int MAX_REPLAYED = 10_000;
    /** A time before every expiry. Notices use it, so that the caller's clock decides what has expired. */
    private static final long BEFORE_ALL_ENDS = 0;

    private final StorageEngine engine;
    private final StoragePorts ports;
    /** The polls that are waiting for a change, by calling node. */
    private final Map<String, Promise<Void>> waiting = new HashMap<>();
    /** Null until the first request. */
    private Journal journal;

    private long name;
    private long generation;
    private boolean isExpiring;

    public MemberJournal(StorageEngine engine, StoragePorts ports) {
        this.engine = engine;
        this.ports = ports;
    }

    /**
     * Responds to a request, leaving {@link Reply#held} and {@link Notice#voterList} unset.
     *
     * @param ofGeneration see {@link io.kvorum.replication.transfer.ReadGate.Held}. A later generation starts a new
     *     journal
     * @param maxBytes the heap limit for a new journal
     */
    public Future<Reply> answer(Request request, long ofGeneration, long maxBytes) {
        if (journal == null || ofGeneration > generation) {
            generation = ofGeneration;
            name = (ports.entropy().nextLong() & WatchId.NUMBER_MASK) | 1;
            journal = new Journal(maxBytes, ports.clock(), this::wake);
            engine.store().keepJournal(journal);
            List.copyOf(waiting.keySet()).forEach(this::wake);
        }
        expireLater();
        if (request instanceof Subscribe subscribe) {
            return Future.succeededFuture(reply(subscribe(subscribe)));
        }
        if (request instanceof Poll poll) {
            return changed(poll).map(woken -> reply(poll(poll)));
        }
        if (request instanceof Sweep sweep) {
            return list(sweep.prefix(), sweep.after(), sweep.nowMillis()).map(page -> reply(swept(page, sweep)));
        }
        return replay((Replay) request).map(this::reply);
    }

    private Reply reply(Answer answer) {
        return new Reply(name, null, answer);
    }

    private void expireLater() {
        if (!isExpiring) {
            isExpiring = true;
            ports.scheduler().after(EXPIRY_MILLIS, () -> {
                isExpiring = false;
                if (journal.expire()) {
                    expireLater();
                }
            });
        }
    }

    private Subscribed subscribe(Subscribe request) {
        List<Renewed> renewed = new ArrayList<>();
        for (KeyFilter filter : request.filters()) {
            renewed.add(new Renewed(
                    journal.subscribe(request.node(), filter),
                    filter.exact()
                            ? engine.store().fingerprint(filter.prefix(), request.nowMillis())
                            : Fingerprint.NO_VALUE));
        }
        return new Subscribed(journal.position(), journal.lastChangeFor(request.node()), renewed);
    }

    /** Completes when there is a change for the poll, or its wait has elapsed. */
    private Future<Void> changed(Poll poll) {
        if (poll.journal() != name || journal.lastChangeFor(poll.node()) > poll.after()) {
            return Future.succeededFuture();
        }
        wake(poll.node());
        Promise<Void> woken = Promise.promise();
        waiting.put(poll.node(), woken);
        Scheduler.Cancellable alarm = ports.scheduler().after(poll.waitMillis(), () -> {
            waiting.remove(poll.node(), woken);
            woken.tryComplete();
        });
        return woken.future().onComplete(done -> alarm.cancel());
    }

    /**
     * Wakes a node's poll soon rather than immediately: the store is in the middle of a change, and the rest of its
     * group commit can go along.
     */
    private void wake(String node) {
        Promise<Void> woken = waiting.remove(node);
        if (woken != null) {
            ports.scheduler().soon(woken::tryComplete);
        }
    }

    private Polled poll(Poll poll) {
        long after = poll.journal() == name ? poll.after() : journal.polledBy(poll.node());
        Journal.Page page = journal.poll(poll.node(), after);
        List<Notice> notices = new ArrayList<>(page.keys().size());
        long digestedBytes = 0;
        for (String key : page.keys()) {
            StoredRecord held = digestedBytes < PAGE_BYTES ? engine.find(key) : null;
            long fingerprint = engine.store().fingerprint(key, BEFORE_ALL_ENDS);
            if (held != null && held.length() <= Record.SMALL_BYTES) {
                digestedBytes += held.length();
                notices.add(new Notice(key, fingerprint, held.digest(), held.isReserved(), null));
            } else {
                notices.add(new Notice(key, fingerprint));
            }
        }
        return new Polled(notices, journal.position(), page.next(), page.droppedUpTo());
    }

    private Future<ListedPage> list(String prefix, String afterOrNull, long nowMillis) {
        Promise<Void> prefetched = Promise.promise();
        engine.store()
                .prefetcher()
                .list(prefix, null, afterOrNull, PAGE_KEYS, PAGE_BYTES, nowMillis, read -> prefetched.complete());
        return prefetched.future().compose(warm -> page(prefix, afterOrNull, nowMillis));
    }

    private Future<ListedPage> page(String prefix, String afterOrNull, long nowMillis) {
        Promise<ListedPage> listed = Promise.promise();
        engine.lists()
                .run(
                        engine.store().list(prefix, null, afterOrNull, PAGE_KEYS, PAGE_BYTES, nowMillis),
                        listed::complete);
        return listed.future();
    }

    private Swept swept(ListedPage page, Sweep sweep) {
        List<Notice> notices = page.keys().stream()
                .map(listed -> new Notice(listed.key(), engine.store().fingerprint(listed.key(), sweep.nowMillis())))
                .toList();
        return new Swept(notices, journal.position(), page.upTo());
    }

    private Future<Replayed> replay(Replay request) {
        if (changedSince(request).isEmpty()) {
            return Future.succeededFuture(Replayed.GAP);
        }
        Set<String> keys = new TreeSet<>();
        // The journal is read last, because a value that is removed during the scan appears only there.
        return findExpired(request, keys).map(found -> {
            Optional<List<String>> changed = changedSince(request);
            changed.ifPresent(keys::addAll);
            return changed.isEmpty() || keys.size() > MAX_REPLAYED
                    ? Replayed.GAP
                    : new Replayed(true, List.copyOf(keys));
        });
    }

    private Optional<List<String>> changedSince(Replay request) {
        return request.since().stream()
                .filter(position -> position.journal() == name)
                .findAny()
                .map(Position::position)
                .flatMap(position -> journal.changedSince(request.filter(), position));
    }

    private Future<Void> findExpired(Replay request, Set<String> keys) {
        Promise<Void> found = Promise.promise();
        String prefix = request.filter().prefix();
        if (!request.filter().exact()) {
            findExpired(request, null, keys, found);
            return found.future();
        }
        if (engine.store().fingerprint(prefix, request.endedAfterMillis())
                != engine.store().fingerprint(prefix, request.nowMillis())) {
            keys.add(prefix);
        }
        return Future.succeededFuture();
    }

    private void findExpired(Replay request, String afterOrNull, Set<String> keys, Promise<Void> found) {
        Coordinator.guarded(() -> list(request.filter().prefix(), afterOrNull, request.endedAfterMillis()))
                .onFailure(found::fail)
                .onSuccess(page -> {
                    page.keys().stream()
                            .filter(listed -> listed.values().stream()
                                    .anyMatch(value -> value.expiresMillis() <= request.nowMillis()))
                            .map(ListedKey::key)
                            .forEach(keys::add);
                    if (page.upTo() == null || keys.size() > MAX_REPLAYED) {
                        found.complete();
                    } else {
                        ports.scheduler().after(1, () -> findExpired(request, page.upTo(), keys, found));
                    }
                });
    }
}
