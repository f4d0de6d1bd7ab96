import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Callers that compete for one lock, each through its own client. A call lasts from asking for the lock until it is released. */
final class LockCallers {
    private final String name;
    private final List<StoreClient> clients;
    private final Duration hold;

    /** The pause after a release. Without it, a store could win by always giving the lock back to its last holder. */
    private final Duration rest;

    /** How many callers believe that they hold the lock. A call that finds another one fails. */
    private final AtomicInteger inside = new AtomicInteger();

    LockCallers(String name, List<StoreClient> clients, Duration hold, Duration rest) {
        this.name = name;
        this.clients = clients;
        this.hold = hold;
        this.rest = rest;
    }

    Round run(Round round) {
        clients.forEach(client -> round.closedLoop(1, () -> caller(client)));
        return round.run();
    }

    private Round.Call caller(StoreClient client) {
        return new Round.Call() {
            private long releasedNanos;

            @Override
            public void run() {
                holdAndRelease(client.lock(name));
                releasedNanos = System.nanoTime();
                pause(rest);
            }

            @Override
            public long endedNanos() {
                return releasedNanos;
            }
        };
    }

    /** One call of a loop that takes the lock only if it is free. */
    void tryOnce(StoreClient client) {
        client.tryLock(name).ifPresent(this::holdAndRelease);
    }

    private void holdAndRelease(Runnable release) {
        int others = inside.getAndIncrement();
        pause(hold);
        inside.decrementAndGet();
        release.run();
        Round.require(others == 0, "another client held the lock at the same time");
    }

    private static void pause(Duration length) {
        long endNanos = System.nanoTime() + length.toNanos();
        while (System.nanoTime() - endNanos < 0) {
            LockSupport.parkNanos(endNanos - System.nanoTime());
        }
    }
}
