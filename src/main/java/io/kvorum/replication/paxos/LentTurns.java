package io.kvorum.replication.paxos;

import io.kvorum.port.Scheduler;
import io.kvorum.replication.PeerSuspicion;
import io.kvorum.replication.ReplicationPorts;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * The turns of keys that this node has lent to other replicas. A loan normally ends when the borrower's round writes here. But the
 * borrower may freeze, or have given up its wait. So while requests wait behind a loan, the other replicas are asked whether one of them
 * still uses it. Used on the coordinator's loop.
 */
final class LentTurns {
    /** A round that has not written by then meets a disk that hangs. */
    private static final long LONGEST_MILLIS = 1_000;

    /** The question may overtake the answer that lends the turn, so one denial proves nothing. */
    private static final int DENIALS = 2;

    private final KeyQueues queues;
    private final ReplicationPorts ports;
    private final Function<String, Future<Boolean>> isInUse;
    private final Map<String, Loan> loans = new HashMap<>();

    /** The loan of one key's turn. */
    final class Loan {
        private final String key;
        private final long endNanos = ports.nanosIn(LONGEST_MILLIS);
        private Scheduler.Cancellable nextCheck = () -> {};
        private int denials;

        private Loan(String key) {
            this.key = key;
        }

        /** Takes the turn back. Harmless when that has happened already, even if the turn is lent again. */
        void end() {
            if (loans.remove(key, this)) {
                nextCheck.cancel();
                queues.takeBack(key);
            }
        }

        private void checkLater() {
            nextCheck = ports.scheduler().after(PeerSuspicion.RECHECK_MILLIS, this::check);
        }

        private void check() {
            if (ports.isOver(endNanos)) {
                end();
            } else if (queues.isAwaited(key)) {
                isInUse.apply(key).onSuccess(this::heard);
            } else {
                checkLater();
            }
        }

        private void heard(boolean used) {
            denials = used ? 0 : denials + 1;
            if (denials == DENIALS) {
                end();
            } else if (equals(loans.get(key))) {
                checkLater();
            }
        }
    }

    /** @param isInUse whether another replica of a key uses a borrowed turn of it; never fails */
    LentTurns(KeyQueues queues, ReplicationPorts ports, Function<String, Future<Boolean>> isInUse) {
        this.queues = queues;
        this.ports = ports;
        this.isInUse = isInUse;
    }

    /** Lends the turn if no request has it; says whether it did. */
    boolean lendIfIdle(String key) {
        return !queues.isBusy(key) && lend(key, ports.nanosIn(LONGEST_MILLIS)).succeeded();
    }

    /** Completes when the turn is the borrower's; fails with OVERLOADED when that would leave it too little time. */
    Future<Void> lend(String key, long deadlineNanos) {
        return queues.lend(key, deadlineNanos).map(lent -> {
            Loan loan = new Loan(key);
            loans.put(key, loan);
            loan.checkLater();
            return null;
        });
    }

    /** Null unless the key's turn is lent. */
    Loan of(String key) {
        return loans.get(key);
    }
}
