package io.kvorum.recipe;

import io.kvorum.request.QueuePlace;
import java.time.Duration;

/**
 * Decides the next step of an {@link Acquisition} from the answers so far. The Python and JavaScript clients have the same states, and all
 * three run {@code src/clients/lock-cases.json}.
 *
 * <p>A node may grant a lock to a waiter that has vanished unnoticed. So only the first few waits ask for the whole lease, and they are
 * brief. Later waits ask for a reservation, which is the same value with a short TTL. Its owner confirms it with a second write, and the
 * lease, the minimum hold time and the fencing token all come from that write. No work runs under a reservation, so losing one costs only
 * time.
 */
final class AcquisitionPlan {
    /** A write without a read may hang in an outage. It needs this much of the wait. */
    static final long SHORTEST_BLIND_WRITE_MILLIS = 1000;

    /** The longest TTL for which a lock that nobody uses is risked. */
    static final Duration LONGEST_BLIND_TTL = Duration.ofMinutes(1);

    /** The wait of an insert with a whole lease, and of all inserts while connections are scarce. */
    private static final long BRIEF_WAIT_MILLIS = 250;

    /** Each saves a confirmation if it gets the lock. One long wait would keep a waiter that has vanished in the queue for longer. */
    private static final int MAX_INSERTS = 4;

    /** It outlasts the longest wait of a request, so waiters that vanish together cost one reservation. */
    private static final Duration FIRST_RESERVATION = Duration.ofSeconds(3);

    /** What the last answer has shown. */
    enum State {
        /** Nothing has been asked yet. */
        START,
        /** A read has found no value. */
        FREE,
        /** The key has our value, but no lease has begun: a reservation was granted, or a read has found an earlier write. */
        OURS,
        /** A read has found another value, or a claim or confirmation was refused. */
        HELD,
        /** An insert or reservation was refused after it had waited in a node's queue. */
        QUEUED,
        /** An insert or reservation has ended without the key in any other way. */
        REFUSED,
        /** A read, claim or confirmation has failed. */
        FAILED,
        /** A back-off has ended. */
        RESTED,
        /** The lease has begun. */
        ACQUIRED
    }

    enum Action {
        /** Asks for the whole lease without a read. */
        INSERT,
        READ,
        /** Asks for the whole lease of a key that was just read as free. */
        CLAIM,
        RESERVE,
        /** Replaces our value with the whole lease. */
        CONFIRM,
        BACK_OFF,
        GIVE_UP,
        HOLD;

        /** Whether this is a write that no read has shown to be promising. */
        boolean isBlind() {
            return this == INSERT || this == RESERVE;
        }
    }

    enum Answer {
        FREE,
        OURS,
        HELD,
        GRANTED,
        /** A reservation was over when it was granted. */
        EXPIRED,
        /** The condition failed after a wait in a node's queue. */
        QUEUED,
        /** The condition failed without such a wait. */
        REFUSED,
        FAILED,
        RESTED
    }

    /** How many connections the client can spare for inserts that wait. */
    enum Connections {
        FREE,
        /** More locks are waited for than there are connections, so they must share those. */
        SCARCE,
        NONE
    }

    /**
     * @param waitMillis how long an insert may wait in a node's queue
     * @param ttl null unless the step writes
     */
    record Step(Action action, long waitMillis, Duration ttl) {
        Step(Action action) {
            this(action, 0, null);
        }
    }

    private final LockOptions options;
    private final boolean retriesWrites;

    private State state = State.START;

    /** Whether any request has failed. A write may then still arrive, and only a read would tell it from another's. */
    private boolean hasFailed;

    /** How many more inserts may ask for the whole lease. Any other step ends their series. */
    private int insertsLeft = MAX_INSERTS;

    /** The TTL of the next reservation. */
    private Duration reservation = FIRST_RESERVATION;

    AcquisitionPlan(LockOptions options, boolean retriesWrites) {
        this.options = options;
        this.retriesWrites = retriesWrites;
    }

    State state() {
        return state;
    }

    /**
     * @param leftMillis what remains of the wait
     * @param isHeldHere whether another caller of this client holds the lock
     */
    Step next(long leftMillis, Connections connections, boolean isHeldHere) {
        boolean hasTime = leftMillis > 0;
        boolean mayQueue = hasTime && connections != Connections.NONE;
        // A grant in the round of this client's own release would come before the client could be closed.
        boolean mayInsert = insertsLeft > 0 && !isHeldHere && mayWriteFirst(leftMillis);
        Action again = mayQueue && !hasFailed ? Action.RESERVE : Action.READ;
        Action action =
                switch (state) {
                    case START -> mayInsert ? Action.INSERT : Action.READ;
                    case FREE -> Action.CLAIM;
                    case OURS -> Action.CONFIRM;
                    case HELD -> mayQueue ? Action.RESERVE : hasTime ? Action.BACK_OFF : Action.GIVE_UP;
                    case QUEUED ->
                        hasTime && connections != Connections.FREE
                                ? Action.BACK_OFF
                                : mayInsert ? Action.INSERT : again;
                    // The last read names the holder, finds a write of unknown outcome, or shows an outage.
                    case REFUSED -> hasTime ? Action.BACK_OFF : Action.READ;
                    case FAILED -> hasTime ? Action.BACK_OFF : Action.GIVE_UP;
                    case RESTED -> again;
                    case ACQUIRED -> Action.HOLD;
                };
        long longestMillis = connections == Connections.FREE ? QueuePlace.LONGEST_WAIT_MILLIS : BRIEF_WAIT_MILLIS;
        return switch (action) {
            // A fixed lease would lose the time of the wait.
            case INSERT -> new Step(action, mayQueue && options.renew() ? BRIEF_WAIT_MILLIS : 0, options.ttl());
            case RESERVE -> new Step(action, Math.min(leftMillis, longestMillis), reservation);
            case CLAIM, CONFIRM -> new Step(action, 0, options.ttl());
            case READ, BACK_OFF, GIVE_UP, HOLD -> new Step(action);
        };
    }

    /**
     * In an outage a read fails harmlessly, whereas a write may take a lock that nobody uses. A read also gets past a node that hangs,
     * which a write does only if it may be retried.
     */
    private boolean mayWriteFirst(long leftMillis) {
        return !options.readFirst()
                && retriesWrites
                && leftMillis >= SHORTEST_BLIND_WRITE_MILLIS
                && options.atLeast().isZero()
                && options.ttl().compareTo(LONGEST_BLIND_TTL) <= 0;
    }

    void record(Action action, Answer answer) {
        hasFailed |= answer == Answer.FAILED;
        insertsLeft = action == Action.INSERT ? insertsLeft - 1 : 0;
        if (action == Action.RESERVE && (answer == Answer.GRANTED || answer == Answer.EXPIRED)) {
            // Another is needed only if this one was too short, for the link or for the skew of the nodes' clocks.
            Duration doubled = reservation.multipliedBy(2);
            reservation = doubled.compareTo(LONGEST_BLIND_TTL) < 0 ? doubled : LONGEST_BLIND_TTL;
        }
        state = switch (answer) {
            case FREE -> State.FREE;
            case OURS -> State.OURS;
            case HELD -> State.HELD;
            case GRANTED -> action == Action.RESERVE ? State.OURS : State.ACQUIRED;
            case EXPIRED -> State.REFUSED;
            case QUEUED -> State.QUEUED;
            case REFUSED -> action.isBlind() ? State.REFUSED : State.HELD;
            case FAILED -> action.isBlind() ? State.REFUSED : State.FAILED;
            case RESTED -> State.RESTED;
        };
    }
}
