package io.kvorum.replication.watch;

import io.kvorum.replication.Layout;
import io.kvorum.replication.watch.JournalMessages.Detail;
import io.kvorum.replication.watch.JournalMessages.Notice;
import io.kvorum.version.RecordDigest;
import io.kvorum.version.Versioned;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Fills a new view from its members' sweeps. A read of each key would cost several times as much as listing them all.
 *
 * <p>No follower is served before the view's first barrier, so until then the view may hold unproven records. It takes a
 * key's record from the first sweep that brings one, and counts the replicas that list the same digest. Enough of them
 * prove the record by the {@link NoticeRules}. The sweeps thus need not wait for each other, or for a member that is down.
 *
 * <p>Anything else makes the view read the key: another digest or none, a replica that does not list the key, or a
 * change during the load. So does the end of the load, before the first barrier notes the keys that are being read.
 */
final class InitialLoad {
    private final View view;
    private final WatchContext context;
    /** The keys that are not proven yet. Each has an entry in the view, and none is dirty. */
    private final Map<String, Tally> unproven = new LinkedHashMap<>();

    private boolean isOver;
    /** See {@link #progress}. */
    private long progress;

    /** The replicas that have listed a key with this digest. */
    private record Tally(ViewKey held, RecordDigest digest, List<String> agreeing) {}

    InitialLoad(View view, WatchContext context) {
        this.view = view;
        this.context = context;
        // During a move, one quorum is not enough.
        this.isOver = context.cluster().layout().isMoving();
    }

    /**
     * What to request with a member's next page. Other members send their records only where this node's own sweep may not
     * supply them.
     */
    Detail detail(String node, String afterOrNull) {
        if (isOver) {
            return Detail.FINGERPRINTS;
        }
        String self = context.settings().self();
        Subscription own = view.subscription(self);
        boolean ownSweepSuffices = own != null
                && view.members().size() <= context.cluster().layout().spec().n()
                && own.holdsAll()
                && (afterOrNull == null || own.hasSwept(afterOrNull));
        return ownSweepSuffices && !node.equals(self) ? Detail.DIGESTS : Detail.RECORDS;
    }

    /** Counts a notice from a member's sweep. Returns false if the view must hear it like any other notice. */
    boolean count(String node, Notice notice, ViewKey heldOrNull) {
        String key = notice.key();
        Tally tally = heldOrNull == null ? null : unproven.get(key);
        if (isOver
                || notice.digest() == null
                || (tally == null && heldOrNull != null)
                || NoticeRules.isOfOtherVoterList(key, notice.voterList(), context)) {
            return false;
        }
        Layout layout = context.cluster().layout();
        List<String> replicas = view.replicas(key);
        if (layout.isMoving() || !replicas.contains(node)) {
            return false;
        }
        if (tally == null) {
            if (hasAnySwept(replicas, key)) {
                return false;
            }
            tally = new Tally(view.keys().reserve(key), notice.digest(), new ArrayList<>(replicas.size()));
            unproven.put(key, tally);
        }
        if (!tally.digest().equals(notice.digest()) || !takeRecord(tally.held(), notice)) {
            return false;
        }
        if (!tally.agreeing().contains(node)) {
            tally.agreeing().add(node);
        }
        if (tally.held().hasValue() && tally.agreeing().size() >= NoticeRules.required(layout.spec())) {
            unproven.remove(key);
        }
        return true;
    }

    /** A replica whose sweep has passed a key that the view lacks may hold a tombstone. No later page would reveal that. */
    private boolean hasAnySwept(List<String> replicas, String key) {
        for (String replica : replicas) {
            if (view.subscription(replica).hasSwept(key)) {
                return true;
            }
        }
        return false;
    }

    /** Puts the notice's record into the view if it is the first. Returns false if only a read can tell what to show. */
    private boolean takeRecord(ViewKey held, Notice notice) {
        if (notice.record() == null || held.hasValue()) {
            return true;
        }
        Versioned shown = NoticeRules.shown(notice.record().versioned(), context);
        if (shown != null) {
            view.showLoaded(held, shown);
        }
        return held.hasValue() && held.fingerprint == notice.fingerprint();
    }

    boolean isUnproven(String key) {
        return unproven.containsKey(key);
    }

    /** Has the key read if it is not proven yet. */
    void doubt(String key) {
        if (unproven.remove(key) != null) {
            view.read(key).onSuccess(expired -> {
                if (progress > 0) {
                    progressed();
                }
            });
        }
    }

    /** Has all unproven keys read. From now on only reads change the view. */
    void end() {
        isOver = true;
        List.copyOf(unproven.keySet()).forEach(this::doubt);
    }

    /**
     * A number that rises while the sweeps and their reads get further. It stays 0 if one page holds all keys. It cannot
     * rise for ever, so clients still leave a node that is stuck.
     */
    long progress() {
        return progress;
    }

    void progressed() {
        progress++;
        view.followers().wake();
    }
}
