package io.kvorum.replication.quarantine;

import io.kvorum.replication.BackgroundContext;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.Scope;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Supplier;

/**
 * Runs the writes of the check of old files in turn, and repeats one that a full storage refuses until there is room. The
 * wait outlasts its attempt. An excluded node would otherwise find out only by a new check, which pauses all purges. Used on
 * the coordinator's loop.
 */
public final class RoomWait {
    private static final long RETRY_MILLIS = 1_000;

    private final BackgroundContext context;
    private Future<Void> latest = Future.succeededFuture();
    private boolean isWaiting;

    RoomWait(BackgroundContext context) {
        this.context = context;
    }

    /** Completes when the write has succeeded. Fails only if its first try fails for another reason than lack of room. */
    public Future<Void> write(Supplier<Future<Void>> write) {
        latest = whenIdle()
                .compose(idle -> write.get())
                .recover(failure ->
                        ReplicaFailures.isFull(failure) ? repeat(write, failure) : Future.failedFuture(failure));
        return latest;
    }

    private Future<Void> repeat(Supplier<Future<Void>> write, Throwable refusal) {
        isWaiting = true;
        context.ports().listener().checkHeldUp(refusal);
        Promise<Void> written = Promise.promise();
        Scope waiting = context.scope().child();
        waiting.every(RETRY_MILLIS, () -> write.get()
                .onSuccess(done -> {
                    waiting.close();
                    isWaiting = false;
                    written.complete();
                })
                .otherwiseEmpty());
        return written.future();
    }

    /** Completes when all writes so far have ended. Never fails. */
    Future<Void> whenIdle() {
        return latest.otherwiseEmpty();
    }

    boolean isWaiting() {
        return isWaiting;
    }
}
