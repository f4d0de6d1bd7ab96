package io.kvorum.replication.watch;

import io.kvorum.json.fast.Utf8;
import io.kvorum.replication.watch.JournalFeed.Renewal;
import io.kvorum.replication.watch.JournalMessages.Notice;
import io.kvorum.replication.watch.JournalMessages.Reply;
import io.kvorum.replication.watch.JournalMessages.Sweep;
import io.kvorum.replication.watch.JournalMessages.Swept;
import io.kvorum.ring.KeyRanges;
import io.kvorum.storage.journal.Fingerprint;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * What one view knows of one member. Notices report only changes, so whenever some may have been missed, the member's
 * keys are listed and compared with the view. That comparison is called a sweep.
 */
final class Subscription {
    private static final long RETRY_MILLIS = 200;
    /** The pause between pages. Without it, the sweep of this node's own keys would keep the loop from polling its sockets. */
    private static final long PAUSE_MILLIS = 1;

    private final View view;
    private final String node;
    private final JournalFeed feed;
    private final WatchContext context;
    private State state = State.NONE;
    private long journal;
    private long since;
    /** The position at which the last sweep began. */
    private long sweptFrom;

    private KeyRanges held = KeyRanges.ALL;
    /** Numbers the sweeps, so that the pages of an abandoned sweep are dropped. */
    private int sweep;
    /** The key up to which the running sweep has compared; null before its first page, and while none runs. */
    private String sweptUpTo;
    /** The furthest that any sweep of the member has got, short of its end. Starting over is no progress. */
    private String furthest;
    /** The most steps that the member has reported for one listing during a sweep. */
    private long mostListSteps;
    /** The keys that the member has announced since the awaited page was requested. */
    private final Set<String> overtaking = new HashSet<>();
    /** Completes when the member has responded to the last renewal, or has failed to. */
    private Future<Renewal> lastRenewal = Future.succeededFuture();

    /** How far the sweep of the member has progressed. */
    private enum State {
        /** Nothing is known of the member, and no key is dirty for it. */
        NONE,
        SWEEPING,
        SWEPT
    }

    Subscription(View view, String node, JournalFeed feed, WatchContext context) {
        this.view = view;
        this.node = node;
        this.feed = feed;
        this.context = context;
    }

    String node() {
        return node;
    }

    JournalFeed feed() {
        return feed;
    }

    boolean isActive() {
        return state != State.NONE;
    }

    /** Whether notices from the given journal continue what the view knows of the member. */
    boolean follows(long ofJournal) {
        return isActive() && journal == ofJournal;
    }

    /** Whether notices are still arriving. If not, the member may have lost what it announced. */
    boolean isHearing() {
        return feed.isHearing(journal);
    }

    /** Whether the member's state as of the given renewal has reached the view, by a sweep or by notices. */
    boolean hasHeard(Renewal renewal) {
        return state == State.SWEPT && continues(renewal) && feed.hasHeard(journal, renewal.lastChange());
    }

    /** Whether the renewal belongs to the current, uninterrupted subscription. */
    boolean continues(Renewal renewal) {
        return follows(renewal.journal()) && since == renewal.subscription().since();
    }

    /** The key ranges in which the member serves reads of the keys that it replicates. */
    KeyRanges holding() {
        return held;
    }

    /** Whether the member, which must be a replica of the key, serves reads of it. */
    boolean holds(String key) {
        return isActive() && (held.equals(KeyRanges.ALL) || held.contains(key));
    }

    /** Whether the member serves reads of all keys that it replicates. */
    boolean holdsAll() {
        return isActive() && held.equals(KeyRanges.ALL);
    }

    /** Whether the sweep has passed the key. */
    boolean hasSwept(String key) {
        return state == State.SWEPT || (sweptUpTo != null && Utf8.compare(key, sweptUpTo) <= 0);
    }

    /** Passes a notice from a poll to the view. */
    void hear(Notice notice, long position) {
        if (state == State.SWEEPING) {
            overtaking.add(notice.key());
        }
        view.hear(node, notice, position);
    }

    /** Notes how far the member has got with the listing that holds up the sweep, such as the one that builds its index. */
    void listingReached(long steps) {
        if (state == State.SWEEPING && steps > mostListSteps) {
            mostListSteps = steps;
            view.load().progressed();
        }
    }

    /** Renews the subscription, and starts a sweep if it was interrupted. */
    Future<Renewal> renew() {
        lastRenewal = feed.subscribe(view.filter()).andThen(renewal -> {
            if (renewal.succeeded() && view.subscription(node) == this) {
                renewed(renewal.result());
            }
        });
        return lastRenewal;
    }

    /**
     * Requests a barrier, which subscribes to the journal that a poll has found, unless a renewal does that anyway. The
     * first poll of a new feed runs beside the view's first renewal, and would otherwise double its cost.
     */
    void found(long ofJournal) {
        lastRenewal.onComplete(ended -> {
            if (view.subscription(node) == this && !follows(ofJournal)) {
                view.journalReplaced(node);
            }
        });
    }

    private void renewed(Renewal renewal) {
        held = renewal.held() == null ? KeyRanges.ALL : KeyRanges.parse(renewal.held());
        if (!continues(renewal)) {
            reset();
            journal = renewal.journal();
            since = renewal.subscription().since();
            sweptFrom = renewal.position();
            state = view.filter().exact() ? State.SWEPT : State.SWEEPING;
            page(sweep, null);
        }
        if (view.filter().exact()) {
            view.hear(
                    node,
                    new Notice(view.filter().prefix(), renewal.subscription().fingerprint()),
                    renewal.position());
        }
    }

    /**
     * Handles notices that the member dropped up to the given position. Notices from before the sweep do not matter.
     */
    void missed(long ofJournal, long upTo) {
        if (follows(ofJournal) && sweptFrom < upTo) {
            reset();
            view.requestBarrier();
        }
    }

    /** Discards what is known of the member, so that the next renewal starts a sweep. */
    void reset() {
        boolean wasActive = isActive();
        state = State.NONE;
        sweep++;
        sweptUpTo = null;
        overtaking.clear();
        if (wasActive) {
            view.forget(node);
        }
    }

    private void page(int ofSweep, String after) {
        if (ofSweep != sweep || state != State.SWEEPING) {
            return;
        }
        if (after != null && view.followers().isEmpty()) {
            // The client may have moved on, and the node that it waits at needs this member's time.
            context.scheduler().after(RETRY_MILLIS, () -> page(ofSweep, after));
            return;
        }
        overtaking.clear();
        // Use this node's clock, or a value that has expired only by the member's clock would be missing from the view.
        Sweep request = new Sweep(
                view.filter().prefix(),
                after,
                context.clock().wallMillis(),
                view.load().detail(node, after));
        LongSupplier restMillis = context.pace().beginPage();
        feed.list(request)
                .onComplete(
                        reply -> {
                            if (ofSweep == sweep) {
                                listed(after, reply, restMillis);
                            }
                        },
                        failure -> context.scheduler().after(RETRY_MILLIS, () -> page(ofSweep, after)));
    }

    private void listed(String after, Reply reply, LongSupplier restMillis) {
        if (reply.journal() != journal) {
            // Before the reset, which the running barrier would take for an outage of the member.
            view.journalReplaced(node);
            reset();
            return;
        }
        Swept page = (Swept) reply.answer();
        compare(page, view.keys().between(after, page.upTo()));
        overtaking.clear();
        sweptUpTo = page.upTo();
        if (sweptUpTo == null) {
            state = State.SWEPT;
            view.swept();
            return;
        }
        if (furthest == null || Utf8.compare(sweptUpTo, furthest) > 0) {
            furthest = sweptUpTo;
            view.load().progressed();
        }
        // Pages are far cheaper than reads. Without this wait, all keys could be dirty at once, and a barrier
        // that noted them would stall the event loop.
        int ofSweep = sweep;
        Runnable next = () -> page(ofSweep, page.upTo());
        // Only the first load yields to clients. A later sweep holds up followers that are already being served.
        long pause = view.barriers().hasSucceeded() ? PAUSE_MILLIS : Math.max(PAUSE_MILLIS, restMillis.getAsLong());
        context.reads().afterQueued(view, () -> context.scheduler().after(pause, next));
    }

    /** Walks the page and the view's keys of its range side by side. Both are sorted, so no key needs a lookup. */
    private void compare(Swept page, List<ViewKey> held) {
        List<ViewKey> unlisted = new ArrayList<>();
        int next = 0;
        for (Notice notice : page.notices()) {
            while (next < held.size() && Utf8.compare(held.get(next).key, notice.key()) < 0) {
                unlisted.add(held.get(next++));
            }
            boolean isHeld = next < held.size() && held.get(next).key.equals(notice.key());
            compare(notice, page.position(), isHeld ? held.get(next++) : null);
        }
        unlisted.addAll(held.subList(next, held.size()));
        for (ViewKey key : unlisted) {
            compare(new Notice(key.key, Fingerprint.NO_VALUE), page.position(), key);
        }
    }

    private void compare(Notice notice, long position, ViewKey heldOrNull) {
        if (overtaking.contains(notice.key())) {
            // The page may be older than that notice.
            // If the view lacked the key, a delete was no news, and is forgotten.
            view.read(notice.key());
        } else if (!view.load().count(node, notice, heldOrNull)) {
            view.hear(node, notice, position, heldOrNull);
        }
    }
}
