package io.kvorum.recipe;

import io.kvorum.client.InsertQueue;
import io.kvorum.client.PutOptions;
import io.kvorum.client.QueuedInsert;
import io.kvorum.recipe.AcquisitionPlan.Connections;
import io.kvorum.version.Value;
import java.util.HashMap;
import java.util.Map;

/** The locks that one client holds or waits for, and the connections that their waiters share. Used on the loop. */
final class LockQueues implements InsertQueue {
    /** Each waiting insert needs a connection of its own. Other requests travel in batches. */
    static final int MAX_WAITING_INSERTS = 64;

    private final Loop loop;
    private final Runnable whenUnused;
    private final Map<String, LockQueue> byName = new HashMap<>();

    private int waitingInserts;
    private int awaitedLocks;

    /** @param whenUnused runs when no lock is held or waited for any more */
    LockQueues(Loop loop, Runnable whenUnused) {
        this.loop = loop;
        this.whenUnused = whenUnused;
    }

    /** Returns the lock's queue. The caller must join it at once, because only the end of a wait removes it. */
    LockQueue of(String name) {
        return byName.computeIfAbsent(
                name,
                key -> new LockQueue(loop, name, this, () -> {
                    byName.remove(name);
                    if (byName.isEmpty()) {
                        whenUnused.run();
                    }
                }));
    }

    /** A lock has got its first waiter. */
    void waitBegan() {
        awaitedLocks++;
    }

    /** A lock has lost its last waiter. */
    void waitEnded() {
        awaitedLocks--;
    }

    /** The shortest back-off of a waiter, which limits the requests of all together. */
    long pollMillis() {
        return loop.pollMillis(awaitedLocks);
    }

    Connections connections() {
        if (!(loop.client() instanceof InsertQueue) || waitingInserts >= MAX_WAITING_INSERTS) {
            return Connections.NONE;
        }
        return awaitedLocks > MAX_WAITING_INSERTS ? Connections.SCARCE : Connections.FREE;
    }

    @Override
    public QueuedInsert queue(String key, Value value, PutOptions options, long queueMillis, long waitedMillis) {
        QueuedInsert insert = ((InsertQueue) loop.client()).queue(key, value, options, queueMillis, waitedMillis);
        waitingInserts++;
        insert.result().onComplete(ended -> waitingInserts--);
        return insert;
    }
}
