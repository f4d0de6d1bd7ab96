package io.kvorum.http.server;

import io.kvorum.failure.FailureCode;
import io.kvorum.port.Scheduler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * The timeout for request bodies that clients begin and do not continue, because each holds memory and an admission
 * slot that others could use. A slow upload that keeps arriving may take its time. All uploads are checked
 * periodically. Used on one event loop.
 */
public final class UploadTimeout {
    /**
     * How long an upload may stall. A phone that changes cells sends nothing for several seconds, as does a link that
     * loses a packet three times.
     */
    private static final long PATIENCE_MILLIS = 20_000;
    /**
     * The minimum upload rate: a tenth of what a phone gets with barely any coverage. A client that wants to keep its
     * slot has to pay for it.
     */
    private static final long MIN_BYTES_A_SECOND = 1_024;

    private static final int LOOKS = 20;
    private static final int LOOKS_UNTIL_LONG = LOOKS / 2;

    /** A request body that is being received. */
    interface Upload {
        /** The number of bytes received so far. */
        int length();

        /**
         * Releases the memory reserved for bytes that have not arrived, because the body may take minutes and other
         * requests can use it.
         */
        void releaseUnusedMemory();

        /** Fails the body unless it is complete, with the reason and the number of bytes received. */
        void abort(FailureCode code, String why);
    }

    private final long patienceMillis;
    private final long minBytes;
    private final Scheduler scheduler;
    private final BooleanSupplier stopping;

    /**
     * The uploads, keyed by a serial number. An object's first identity hash is a call into the JVM, which every PUT
     * would pay for.
     */
    private final Map<Long, Watched> underWay = new HashMap<>();

    private long added;
    private boolean looking;

    /**
     * @param idleMillis the idle timeout of connections; an upload times out sooner, so that the client learns the
     *     reason
     * @param stopping whether the node is stopping, and waiting for its requests to end
     */
    public UploadTimeout(long idleMillis, Scheduler scheduler, BooleanSupplier stopping) {
        this.patienceMillis = Math.min(PATIENCE_MILLIS, idleMillis / 2);
        this.minBytes = Math.max(1, MIN_BYTES_A_SECOND * patienceMillis / 1_000);
        this.scheduler = scheduler;
        this.stopping = stopping;
    }

    /** Monitors an upload. The caller must cancel the result when the body has ended in any way. */
    public Scheduler.Cancellable add(Upload upload) {
        Long number = added++;
        underWay.put(number, new Watched(upload));
        lookLater();
        return () -> underWay.remove(number);
    }

    private void lookLater() {
        if (!looking && !underWay.isEmpty()) {
            looking = true;
            scheduler.after(Math.max(1, patienceMillis / LOOKS), this::look);
        }
    }

    private void look() {
        looking = false;
        List.copyOf(underWay.values()).forEach(this::look);
        lookLater();
    }

    private void look(Watched watched) {
        if (watched.looks == LOOKS_UNTIL_LONG) {
            watched.upload.releaseUnusedMemory();
        }
        if (watched.isTooSlow()) {
            watched.upload.abort(
                    FailureCode.REQUEST_TIMEOUT,
                    "The upload was aborted because it stalled for more than " + patienceMillis
                            + " ms or averaged less than " + MIN_BYTES_A_SECOND + " bytes per second");
        } else if (watched.looks > 1 && stopping.getAsBoolean()) {
            watched.upload.abort(
                    FailureCode.NOT_READY, "The node began shutting down before the request body was complete");
        }
    }

    private final class Watched {
        private final Upload upload;
        private int looks;
        /** The number of checks since the upload last made enough progress. */
        private int slowLooks;

        private int lengthThen;

        Watched(Upload upload) {
            this.upload = upload;
        }

        /** Whether the upload has timed out. Call it once for each check. */
        boolean isTooSlow() {
            looks++;
            slowLooks++;
            if (upload.length() - lengthThen >= minBytes) {
                lengthThen = upload.length();
                slowLooks = 0;
            }
            // Allow one extra check, because the first may come immediately.
            return slowLooks > LOOKS;
        }
    }
}
