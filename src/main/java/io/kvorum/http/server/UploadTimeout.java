package io.kvorum.http.server;

import io.kvorum.failure.FailureCode;
import io.kvorum.port.Scheduler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Gives up bodies that clients begin and do not go on with, for each keeps memory and a place among the requests under way from
 * others. A slow one that does come may take its time. It looks at all of them now and then. Used on one event loop.
 */
public final class UploadTimeout {
    /** A phone that changes its cell is silent for some seconds, and so is a line that loses a packet three times. */
    private static final long PATIENCE_MILLIS = 20_000;
    /** A tenth of what a phone has where there is hardly a network; a client that wants to keep its place pays for it. */
    private static final long MIN_BYTES_A_SECOND = 1_024;

    private static final int LOOKS = 20;
    private static final int LOOKS_UNTIL_LONG = LOOKS / 2;

    /** A body on its way. */
    interface Upload {
        /** Bytes that have come. */
        int length();

        /** Sets no more memory aside for what has not come: others can use it, and the body may take minutes. */
        void takesLong();

        /** Fails the body unless it is complete, and says why and how much of it has come. */
        void giveUp(FailureCode code, String why);
    }

    private final long patienceMillis;
    private final long minBytes;
    private final Scheduler scheduler;
    private final BooleanSupplier stopping;

    /** By their numbers: the first identity hash of an object is a call into the JVM, and each PUT would pay for it. */
    private final Map<Long, Watched> underWay = new HashMap<>();

    private long added;
    private boolean looking;

    /**
     * @param idleMillis when a silent connection is closed: the client is to hear the reason before
     * @param stopping whether the node waits for its requests to end
     */
    public UploadTimeout(long idleMillis, Scheduler scheduler, BooleanSupplier stopping) {
        this.patienceMillis = Math.min(PATIENCE_MILLIS, idleMillis / 2);
        this.minBytes = Math.max(1, MIN_BYTES_A_SECOND * patienceMillis / 1_000);
        this.scheduler = scheduler;
        this.stopping = stopping;
    }

    /** Watches a body until it is cancelled, which must be done when the body has ended in any way. */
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
            watched.upload.takesLong();
        }
        if (watched.isTooSlow()) {
            watched.upload.giveUp(
                    FailureCode.REQUEST_TIMEOUT,
                    "The upload was aborted because it stalled for more than " + patienceMillis
                            + " ms or averaged less than " + MIN_BYTES_A_SECOND + " bytes per second");
        } else if (watched.looks > 1 && stopping.getAsBoolean()) {
            watched.upload.giveUp(
                    FailureCode.NOT_READY, "The node began shutting down before the request body was complete");
        }
    }

    private final class Watched {
        private final Upload upload;
        private int looks;
        /** Looks since enough had come. */
        private int slowLooks;

        private int lengthThen;

        Watched(Upload upload) {
            this.upload = upload;
        }

        /** To be asked at each look. */
        boolean isTooSlow() {
            looks++;
            slowLooks++;
            if (upload.length() - lengthThen >= minBytes) {
                lengthThen = upload.length();
                slowLooks = 0;
            }
            // The first look may follow at once.
            return slowLooks > LOOKS;
        }
    }
}
