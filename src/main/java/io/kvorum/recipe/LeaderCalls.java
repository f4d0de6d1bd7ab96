package io.kvorum.recipe;

import io.kvorum.runtime.PlainJson;
import io.vertx.core.Context;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the calls of one {@link LeaderListener} in order, but does not let {@code elected} block {@code revoked}. After one grace period the
 * blocking call is interrupted, and after a second one {@code revoked} runs concurrently. A {@link Campaign} makes no further call until
 * both have returned. Thread-safe.
 */
final class LeaderCalls implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderCalls.class);
    private static final long SHORTEST_GRACE_MILLIS = 50;
    private static final long LONGEST_GRACE_MILLIS = 500;

    private final String name;
    private final Executor inOrder;
    private final long graceMillis;
    private Call last;

    /** @param margin both grace periods together take half of it, so that the listener has the rest to stop its work */
    LeaderCalls(String name, Executor inOrder, Duration margin) {
        this.name = name;
        this.inOrder = inOrder;
        this.graceMillis = Math.max(SHORTEST_GRACE_MILLIS, Math.min(margin.toMillis() / 4, LONGEST_GRACE_MILLIS));
    }

    @Override
    public synchronized void execute(Runnable listener) {
        Call call = new Call(listener);
        if (last != null) {
            last.followWith(call);
        }
        last = call;
        inOrder.execute(call);
    }

    /** A listener call that runs once, on whichever thread starts it first. */
    private final class Call implements Runnable {
        private final Runnable listener;
        private final CountDownLatch returned = new CountDownLatch(1);
        private boolean begun;
        private boolean interrupted;
        private Call next;

        /** Null unless the call is running on a thread that may block. */
        private Thread thread;

        Call(Runnable listener) {
            this.listener = listener;
        }

        @Override
        public void run() {
            if (begin()) {
                try {
                    listener.run();
                } finally {
                    end();
                }
            }
        }

        private synchronized boolean begin() {
            if (begun) {
                return false;
            }
            begun = true;
            thread = Context.isOnEventLoopThread() ? null : Thread.currentThread();
            watchIfInTheWay();
            return true;
        }

        private synchronized void end() {
            thread = null;
            returned.countDown();
            if (interrupted) {
                // The interrupt is not meant for what this thread runs next.
                Thread.interrupted();
            }
        }

        synchronized void followWith(Call call) {
            next = call;
            watchIfInTheWay();
        }

        private void watchIfInTheWay() {
            if (thread != null && next != null) {
                Callbacks.newThread(this::makeWay).start();
            }
        }

        private void makeWay() {
            if (returnsInTime()) {
                return;
            }
            interrupt();
            if (!returnsInTime()) {
                LOG.warn(
                        "Leadership in election {} has ended, but the listener's elected() has not returned, so"
                                + " revoked() will run concurrently with it",
                        PlainJson.text(name));
                next.run();
            }
        }

        private synchronized void interrupt() {
            if (thread != null) {
                interrupted = true;
                thread.interrupt();
            }
        }

        private boolean returnsInTime() {
            try {
                return returned.await(graceMillis, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
    }
}
