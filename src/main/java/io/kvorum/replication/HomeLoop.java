package io.kvorum.replication;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The way from a front loop to the home loop, which has the store, the members and all rounds. Tasks run there in the order given. */
public final class HomeLoop {
    private final Consumer<Runnable> home;
    private final Consumer<Runnable> front;

    /** Each runs a task on its loop, and is called from the other one. */
    public HomeLoop(Consumer<Runnable> home, Consumer<Runnable> front) {
        this.home = home;
        this.front = front;
    }

    /** Begins the work on the home loop. Its result, or what it throws, arrives on the front loop. */
    public <T> Future<T> ask(Supplier<Future<T>> work) {
        Promise<T> result = Promise.promise();
        home.accept(() -> Coordinator.guarded(work).onComplete(done -> front.accept(() -> result.handle(done))));
        return result.future();
    }

    /** Runs a task on the home loop, for which nobody waits. */
    public void tell(Runnable task) {
        home.accept(task);
    }
}
