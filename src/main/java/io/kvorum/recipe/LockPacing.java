package io.kvorum.recipe;

/**
 * Decides when a waiter tries a lock that its watch shows free. All waiting clients learn of a release at once. If all wrote, they would
 * slow each other down, and the nearest would always win. They share no queue, so each estimates its own place:
 *
 * <ul>
 *   <li>A client that returns to a contended lock lets about as many holders go first as last time. It leaves each a slot of time, so one
 *       that has gone costs little. Regular clients thus fall into a rotation, in which the next one writes almost at once.
 *   <li>A newcomer writes at once. If it loses, it backs off exponentially, because it may be one of hundreds.
 *   <li>A client that polls would never find such a lock free. Once in each period of the cluster's clock, all therefore pause.
 * </ul>
 *
 * <p>The Python and JavaScript clients have the same rules and numbers. Times are milliseconds. Used on the loop.
 */
final class LockPacing {
    static final long PERIOD = 3000;

    /** Longer than the Python and JavaScript clients take to poll. */
    static final long PAUSE = 270;

    private static final double LONG_WAIT = 1000;
    private static final double MAX_DELAY = 500;
    private static final double MAX_PLACES = 64;

    /** Time enough to hear of another client's write. */
    private static final double SLOT_IN_WRITES = 1.5;

    /** The part of a slot that a returning client leaves to those that have lost more races. */
    private static final double HEAD_START = 0.4;

    /** Each wait aims a little earlier than the last one ended, which closes gaps in the rotation. */
    private static final double ADVANCE = 0.9;

    /** A long wait may be chance, so the estimate grows by only one place and this part of the wait. */
    private static final double RETREAT = 0.125;

    /** A few losses are normal in a rotation, and backing off would cost the client its place. */
    private static final int TOLERATED_LOSSES = 8;

    private static final double BACKOFF_GROWTH = 4;

    /** For so long, a release shows as well as a read that the cluster works. */
    private static final double RECENT = 50;

    private final Loop loop;

    /** How many holders usually come before this client. */
    private double usual;

    /** How many more this wait lets go first. */
    private double ahead;

    /** The acquisitions seen in this wait, of which the last may be its own. */
    private int acquisitions;

    /** Those of them that have ended, and so were others'. */
    private int passed;

    /** The number that this client's own acquisition has among them. */
    private int own = 1;

    private int losses;

    /** Whether this wait follows soon after another that met other clients. */
    private boolean returning;

    private double waitingSince;
    private double contendedAt = Double.NEGATIVE_INFINITY;

    /** How long a write takes; 0 before the first. */
    private double writeTime;

    private double firstReleaseAt = Double.POSITIVE_INFINITY;
    private double lastReleaseAt = Double.NEGATIVE_INFINITY;

    /** The last release, or the end of the pause if that is later. */
    private double openAt = Double.NEGATIVE_INFINITY;

    /** When a long wait may try in spite of the pause. A distant client could otherwise lose every race. */
    private double exemptAt = Double.POSITIVE_INFINITY;

    /** The period of the last release. */
    private long period;

    /** How long the lock was free in that period, apart from hand-overs and the pause. */
    private double unused;

    /** The cluster's clock minus {@link #now}. Until the first win, the wall clock stands in. */
    private double clockOffset;

    LockPacing(Loop loop) {
        this.loop = loop;
        this.waitingSince = now();
        this.clockOffset = (double) loop.clock().wallMillis() - now();
    }

    /** Begins a wait, and returns the delay of its first attempt. */
    long begin(boolean free) {
        // Clients that happen to alternate are never refused, and yet keep everyone else out.
        if (acquisitions > own && now() - waitingSince < LONG_WAIT) {
            contendedAt = now();
        }
        own = 1;
        waitingSince = now();
        returning = now() - contendedAt < LONG_WAIT;
        usual = returning ? usual : 0;
        ahead = usual;
        acquisitions = 0;
        passed = 0;
        losses = 0;
        exemptAt = Double.POSITIVE_INFINITY;
        return returning ? delayFrom(free ? openAt : Math.max(openAt, now())) : 0;
    }

    /** The time until the attempt at a free lock. */
    long delay() {
        return delayFrom(openAt);
    }

    private long delayFrom(double start) {
        double slots = ahead + (returning ? HEAD_START / (1 + losses) : 0);
        double turn = start + Math.min(slots * slot(), MAX_DELAY);
        return Math.max(0, Math.round(Math.min(turn, exemptAt) - now()));
    }

    boolean wasJustReleased() {
        return now() - lastReleaseAt < RECENT;
    }

    /** Whether another client has acquired and released the lock during this wait. */
    boolean wasPassed() {
        return passed > 0;
    }

    void released() {
        double time = now();
        passed = acquisitions;
        firstReleaseAt = Math.min(firstReleaseAt, time);
        lastReleaseAt = time;
        openAt = Math.max(openAt, time);
        if (exemptAt < time) {
            exemptAt = Double.POSITIVE_INFINITY;
        }
        long current = (long) ((time + clockOffset) / PERIOD);
        if (current == period) {
            return;
        }
        if (unused < PAUSE && time - firstReleaseAt >= LONG_WAIT && (returning || wasPassed())) {
            openAt = time + PAUSE;
            if (time - waitingSince >= LONG_WAIT) {
                exemptAt = openAt - loop.entropy().nextDouble() * PAUSE / 2;
            }
        }
        period = current;
        unused = 0;
    }

    /** Records that any client has acquired the lock. One that does so in the pause is no part of the rotation. */
    void acquired() {
        double gap = now() - openAt;
        if (gap >= 0) {
            acquisitions++;
            unused += Math.max(0, gap - 2 * slot());
            ahead = Math.max(0, ahead - Math.max(1, Math.floor(gap / slot())));
        }
    }

    /** Records that an attempt of this duration has lost the race for a free lock. */
    void lost(double duration) {
        measure(duration);
        losses++;
        double places = Math.pow(BACKOFF_GROWTH, losses - (returning ? TOLERATED_LOSSES : 0));
        ahead = Math.floor(loop.entropy().nextDouble() * Math.min(places, Math.min(MAX_PLACES, MAX_DELAY / slot())));
    }

    /** @param refused whether an attempt of this wait found the lock held by another client */
    void won(double duration, long clusterTime, boolean refused) {
        measure(duration);
        clockOffset = (double) clusterTime - now();
        if (refused || wasPassed()) {
            contendedAt = now();
        }
        own = passed + 1;
        usual = ADVANCE * Math.min(passed, usual + 1 + RETREAT * passed);
    }

    /** The estimate rises slowly, so that one slow write does not hold up the next hand-overs. */
    private void measure(double duration) {
        writeTime = writeTime == 0 ? duration : Math.min(duration, 1.25 * writeTime);
    }

    /** The upper limit leaves places to back off to, even when a crowd has made writes slow. */
    private double slot() {
        return Math.min(SLOT_IN_WRITES * Math.max(1, writeTime), MAX_DELAY / 10);
    }

    private double now() {
        return (double) loop.clock().nanoTime() / 1e6;
    }
}
