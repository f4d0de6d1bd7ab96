package io.kvorum.recipe;

import io.kvorum.client.KvConnection;
import io.kvorum.runtime.VertxContexts;
import io.vertx.core.Closeable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects work on the locks' event loop to the thread that runs the application's listener. */
final class Callbacks {
    private static final Logger LOG = LoggerFactory.getLogger(Callbacks.class);

    private final Confinement confinement;
    private final Executor inOrder;
    private final Function<Supplier<Future<Void>>, Runnable> addCloseHook;

    /** Also keeps the close hook alive, because Vert.x refers to its hooks only weakly. */
    private Runnable removeCloseHook;

    private Callbacks(
            Confinement confinement, Executor inOrder, Function<Supplier<Future<Void>>, Runnable> addCloseHook) {
        this.confinement = confinement;
        this.inOrder = inOrder;
        this.addCloseHook = addCloseHook;
    }

    static Callbacks on(Context context, Confinement confinement) {
        return new Callbacks(confinement, task -> context.runOnContext(now -> task.run()), close -> {
            Closeable hook = done -> close.get().onComplete(any -> done.succeed());
            VertxContexts.addCloseHook(context, hook);
            return () -> VertxContexts.removeCloseHook(context, hook);
        });
    }

    /**
     * Runs listeners on a dedicated thread. On a Vert.x worker, a blocking call's result would queue behind the listener waiting for it.
     */
    static Callbacks onOwnThread(KvConnection connection, Confinement confinement) {
        Executor whileNeeded =
                new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Callbacks::newThread);
        return new Callbacks(confinement, whileNeeded, connection::beforeClose);
    }

    static Thread newThread(Runnable task) {
        Thread thread = new Thread(task, "kvorum-election-listener");
        thread.setDaemon(true);
        return thread;
    }

    /**
     * Starts work on the loop, and closes it together with the listener's verticle, Vert.x or connection. Otherwise a leader would never
     * learn that its renewals had stopped.
     *
     * @return closes the work early, from any thread
     */
    Supplier<Future<Void>> start(Runnable start, Supplier<Future<Void>> close) {
        confinement.context().runOnContext(now -> start.run());
        removeCloseHook = addCloseHook.apply(() -> confinement.run(close));
        return () -> confinement.run(close).andThen(any -> removeCloseHook.run());
    }

    /** Calls a listener. The future completes on the loop when the listener has returned, and fails with what it threw. */
    Future<Void> call(Runnable listener) {
        return call(inOrder, listener);
    }

    private Future<Void> call(Executor executor, Runnable listener) {
        Promise<Void> returned = VertxContexts.promise(confinement.context());
        executor.execute(() -> {
            Future<Void> outcome = run(listener);
            try {
                returned.handle(outcome);
            } catch (RejectedExecutionException closed) {
                LOG.debug("The client was closed while an election listener was still running", closed);
            }
        });
        return returned.future();
    }

    private static Future<Void> run(Runnable listener) {
        try {
            listener.run();
            return Future.succeededFuture();
        } catch (Throwable thrown) {
            LOG.error("An election listener threw an exception", thrown);
            return Future.failedFuture(thrown);
        }
    }

    /** As {@link #call(Runnable)}, by the rules of {@link LeaderCalls}. */
    Function<Runnable, Future<Void>> ofLeader(String name, Duration margin) {
        Executor calls = new LeaderCalls(name, inOrder, margin);
        return listener -> call(calls, listener);
    }
}
