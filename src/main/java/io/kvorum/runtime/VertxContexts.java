package io.kvorum.runtime;

import io.vertx.core.Closeable;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.impl.future.FutureBase;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import org.slf4j.LoggerFactory;

/**
 * Operations on contexts and close hooks that only the internal API of Vert.x offers, and that any release may change.
 *
 * <p>Vert.x refers to close hooks only weakly, so the caller must keep a reference to each hook that it adds.
 */
public final class VertxContexts {
    private VertxContexts() {}

    /** A new event loop context that belongs to no verticle, and so outlives the caller's. */
    public static Context create(Vertx vertx) {
        return ((VertxInternal) vertx).createEventLoopContext();
    }

    /** A promise whose listeners run on the context, whichever thread completes it. */
    public static <T> Promise<T> promise(Context context) {
        return ((ContextInternal) context).promise();
    }

    /** Whether the caller runs on the context and on its thread, which is not so inside {@code executeBlocking}. */
    public static boolean isRunningOn(Context context) {
        return Vertx.currentContext() == context && ((ContextInternal) context).inThread();
    }

    /** Passes a failure to the context's exception handler, or logs it if there is none. */
    public static void reportException(Context context, Throwable thrown) {
        ((ContextInternal) context).reportException(thrown);
    }

    /**
     * Passes on what the listeners of futures without a context throw on this thread. Vert.x would otherwise drop it.
     * Does nothing on Vert.x 5.0, which lacks the hook.
     *
     * @param handler null removes the thread's handler
     */
    public static void onListenerException(Handler<Throwable> handler) {
        try {
            FutureBase.class
                    .getMethod("exceptionHandler", Thread.class, Handler.class)
                    .invoke(null, Thread.currentThread(), handler);
        } catch (ReflectiveOperationException e) {
            LoggerFactory.getLogger(VertxContexts.class)
                    .debug("This Vert.x has no handler for the exceptions of listeners", e);
        }
    }

    /** Runs the hook when Vert.x closes, before it undeploys its verticles. */
    public static void addCloseHook(Vertx vertx, Closeable hook) {
        ((VertxInternal) vertx).addCloseHook(hook);
    }

    /** Runs the hook when the context's verticle is undeployed or, without a verticle, when Vert.x closes. */
    public static void addCloseHook(Context context, Closeable hook) {
        ((ContextInternal) context).closeFuture().add(hook);
    }

    public static void removeCloseHook(Context context, Closeable hook) {
        ((ContextInternal) context).closeFuture().remove(hook);
    }
}
