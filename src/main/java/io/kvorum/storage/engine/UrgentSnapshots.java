package io.kvorum.storage.engine;

import io.kvorum.port.Scheduler;
import io.kvorum.storage.StorageListener;
import java.util.function.BooleanSupplier;

/** Begins the snapshots that cannot wait for their interval, see {@link Snapshots#isOneUrgent}. Used on the owner's loop. */
final class UrgentSnapshots {
    static final long RETRY_MILLIS = 10_000;

    private final Snapshots snapshots;
    private final Scheduler scheduler;
    private final StorageListener listener;
    private final BooleanSupplier isOpen;
    private boolean busy;

    UrgentSnapshots(Snapshots snapshots, Scheduler scheduler, StorageListener listener, BooleanSupplier isOpen) {
        this.snapshots = snapshots;
        this.scheduler = scheduler;
        this.listener = listener;
        this.isOpen = isOpen;
    }

    /** The snapshot begins in a turn of its own, because the caller may be in the middle of a commit. */
    void storeChanged() {
        if (!busy && snapshots.isOneUrgent()) {
            busy = true;
            scheduler.after(0, this::take);
        }
    }

    private void take() {
        busy = isOpen.getAsBoolean() && snapshots.isOneUrgent();
        if (busy) {
            // A snapshot does not cover what is removed while it is written.
            snapshots.take(taken -> scheduler.after(0, this::take), this::failed);
        }
    }

    private void failed(Throwable cause) {
        listener.snapshotFailed();
        listener.notice("The snapshot failed and will be retried. Until a snapshot succeeds, the node cannot trim the"
                + " write-ahead log or reclaim memory from deleted keys. Cause: " + cause.getMessage());
        scheduler.after(RETRY_MILLIS, this::take);
    }
}
