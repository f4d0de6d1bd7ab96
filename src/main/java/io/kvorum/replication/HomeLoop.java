package io.kvorum.replication;

import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Supplier;

/** The way from a front loop to the home loop, which has the store, the members and all rounds. Tasks run there in the order given. */
public final class HomeLoop {
    private final Scheduler home;
    private final Scheduler front;

    /** Of both, only {@link Scheduler#soon} is called, and from the other loop. */
    public HomeLoop(Scheduler home, Scheduler front) {
        this.home = home;
        this.front = front;
    }

    /** Begins the work on the home loop. Its result, or what it throws, arrives on the front loop. */
    public <T> Future<T> ask(Supplier<Future<T>> work) {
        Promise<T> result = Promise.promise();
        home.soon(() -> Coordinator.guarded(work).onComplete(done -> front.soon(() -> result.handle(done))));
        return result.future();
    }

    /** Runs a task on the home loop, for which nobody waits. */
    public void tell(Runnable task) {
        home.soon(task);
    }
}
