package io.kvorum.replication.watch;

import io.kvorum.replication.watch.JournalMessages.Answer;
import io.kvorum.replication.watch.JournalMessages.Detail;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A member's side of watches, which responds to {@link JournalMessages} from the local store and journal.
 *
 * <p>The node that serves a watch must learn of every change to its keys, even if the write's coordinator has died. So it
 * asks the replicas, each of which numbers its durable changes in a {@link Journal}. The serving node <i>subscribes</i> to
 * keys, <i>sweeps</i> the store for their present state, and <i>polls</i> for the changes after a position. For a client
 * that resumes a watch, it has them <i>replayed</i>. Responses carry keys and hashes. Only the sweeps of a new view carry records.
 *
 * <p>What the caller has learned is incomplete once this member restarts, or begins to serve more keys. The member then
 * begins a journal with a new name. Every reply carries the name, and a caller that sees it change sweeps again. Used on
 * the storage loop.
 */
public final class MemberJournal {
    /** The pause between two checks for subscriptions that were not renewed. */
    private static final long EXPIRY_MILLIS = 15_000;
    /** A poll stops adding digests to its notices once it has hashed this many bytes of records. */
    private static final int MAX_DIGESTED_BYTES = 1 << 20;
    /**
     * A sweep's page ends once it has this many bytes of records. Receipts can make those far larger than their values, and
     * the caller cannot parse a page of 15 MB.
     */
    private static final int MAX_SWEPT_BYTES = 4 << 20;
    /** The maximum number of replayed keys. A follower that has missed more gets all keys. */
    private static final int MAX_REPLAYED = 10_000;
    /** A time before every expiry. Notices use it, so that the caller's clock decides what has expired. */
    private static final long BEFORE_ALL_ENDS = 0;

    private final StorageEngine engine;
    private final StoragePorts ports;
    private final WaitingPolls polls;
    private final WatchScans scans;

    /**
     * The journal that the store writes to; null until the first request. It can be replaced while a request waits, so a
     * reply takes both its name and its positions from here after the wait.
     */
    private NamedJournal current;

    /** Whether the one timer for expiry is set. It is set whenever the journal holds anything that can expire. */
    private boolean isExpiryScheduled;

    /**
     * A journal, and what distinguishes it from this member's earlier ones.
     *
     * @param name random, and never 0, which a caller sends before it knows a journal
     * @param generation the highest that any request has come with, see {@link MemberJournal#answer}
     */
    private record NamedJournal(Journal journal, long name, long generation) {}

    /**
     * Creates the member's side, which has no journal before its first request.
     *
     * @param pageKeys the maximum number of keys in a page of a sweep
     */
    public MemberJournal(StorageEngine engine, StoragePorts ports, int pageKeys) {
        this.engine = engine;
        this.ports = ports;
        this.polls = new WaitingPolls(ports.scheduler());
        this.scans = new WatchScans(engine, ports.scheduler(), pageKeys);
    }

    /**
     * Responds to a request, leaving {@link Reply#held} and {@link Notice#voterList} unset.
     *
     * @param ofGeneration a number that rises whenever this member may have begun to serve more keys. A later generation
     *     starts a new journal
     * @param maxBytes the heap limit for a new journal
     */
    public Future<Reply> answer(Request request, long ofGeneration, long maxBytes) {
        if (current == null || ofGeneration > current.generation()) {
            beginJournal(ofGeneration, maxBytes);
        }
        expireLater();
        if (request instanceof Subscribe subscribe) {
            return Future.succeededFuture(reply(subscribe(subscribe)));
        }
        if (request instanceof Poll poll) {
            return changed(poll).map(woken -> reply(poll(poll)));
        }
        if (request instanceof Sweep sweep) {
            return scans.sweep(sweep.prefix(), sweep.after(), sweep.nowMillis()).map(page -> reply(swept(page, sweep)));
        }
        return replay((Replay) request).map(this::reply);
    }

    private void beginJournal(long generation, long maxBytes) {
        long name = (ports.entropy().nextLong() & WatchId.NUMBER_MASK) | 1;
        current = new NamedJournal(new Journal(maxBytes, ports.clock(), polls::wake), name, generation);
        engine.store().keepJournal(current.journal());
        polls.wakeAll();
    }

    private Reply reply(Answer answer) {
        return new Reply(current.name(), null, answer);
    }

    private void expireLater() {
        if (!isExpiryScheduled) {
            isExpiryScheduled = true;
            ports.scheduler().after(EXPIRY_MILLIS, () -> {
                isExpiryScheduled = false;
                if (current.journal().expire()) {
                    expireLater();
                }
            });
        }
    }

    private Subscribed subscribe(Subscribe request) {
        List<Renewed> renewed = new ArrayList<>();
        for (KeyFilter filter : request.filters()) {
            renewed.add(new Renewed(
                    current.journal().subscribe(request.node(), filter),
                    filter.exact()
                            ? engine.store().fingerprint(filter.prefix(), request.nowMillis())
                            : Fingerprint.NO_VALUE));
        }
        return new Subscribed(current.journal().position(), current.journal().lastChangeFor(request.node()), renewed);
    }

    /** Completes when there is a change for the poll, or its wait has elapsed. */
    private Future<Void> changed(Poll poll) {
        if (poll.journal() != current.name() || current.journal().lastChangeFor(poll.node()) > poll.after()) {
            return Future.succeededFuture();
        }
        return polls.await(poll.node(), poll.waitMillis());
    }

    private Polled poll(Poll poll) {
        long after = poll.journal() == current.name()
                ? poll.after()
                : current.journal().polledBy(poll.node());
        Journal.Page page = current.journal().poll(poll.node(), after);
        List<Notice> notices = new ArrayList<>(page.keys().size());
        long digestedBytes = 0;
        for (String key : page.keys()) {
            StoredRecord held = digestedBytes < MAX_DIGESTED_BYTES ? findSmall(key) : null;
            digestedBytes += held == null ? 0 : held.length();
            notices.add(notice(key, BEFORE_ALL_ENDS, held, false));
        }
        return new Polled(
                notices,
                current.journal().position(),
                page.next(),
                page.droppedUpTo(),
                engine.lists().stepsOfCurrent());
    }

    private Swept swept(ListedPage page, Sweep sweep) {
        List<Notice> notices = new ArrayList<>(page.keys().size());
        String upTo = page.upTo();
        long bytes = 0;
        for (ListedKey listed : page.keys()) {
            StoredRecord held = sweep.detail() == Detail.FINGERPRINTS ? null : findSmall(listed.key());
            notices.add(notice(listed.key(), sweep.nowMillis(), held, sweep.detail() == Detail.RECORDS));
            bytes += held == null ? 0 : held.length();
            if (bytes >= MAX_SWEPT_BYTES) {
                upTo = listed.key();
                break;
            }
        }
        return new Swept(notices, current.journal().position(), upTo);
    }

    /** The key's record; null if it has none, or one that is too large to hash for a notice. */
    private StoredRecord findSmall(String key) {
        StoredRecord held = engine.find(key);
        return held != null && held.length() <= Record.SMALL_BYTES ? held : null;
    }

    private Notice notice(String key, long nowMillis, StoredRecord heldOrNull, boolean withRecord) {
        long fingerprint = engine.store().fingerprint(key, nowMillis);
        if (heldOrNull == null) {
            return new Notice(key, fingerprint);
        }
        Record record = withRecord ? heldOrNull.record() : null;
        return new Notice(key, fingerprint, heldOrNull.digest(), heldOrNull.isReserved(), null, record);
    }

    private Future<Replayed> replay(Replay request) {
        if (changedSince(request).isEmpty()) {
            return Future.succeededFuture(Replayed.GAP);
        }
        Set<String> keys = new TreeSet<>();
        // The journal is read last, because a value that is removed during the scan appears only there.
        return scans.findExpired(request, keys, MAX_REPLAYED).map(found -> {
            Optional<List<String>> changed = changedSince(request);
            changed.ifPresent(keys::addAll);
            return changed.isEmpty() || keys.size() > MAX_REPLAYED
                    ? Replayed.GAP
                    : new Replayed(true, List.copyOf(keys));
        });
    }

    private Optional<List<String>> changedSince(Replay request) {
        return request.since().stream()
                .filter(position -> position.journal() == current.name())
                .findAny()
                .map(Position::position)
                .flatMap(position -> current.journal().changedSince(request.filter(), position));
    }
}
