package io.kvorum.http.server;

import io.kvorum.port.Scheduler;
import io.kvorum.runtime.VertxNetty;
import io.netty.channel.Channel;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpConnection;
import java.util.concurrent.TimeUnit;

/**
 * A check of whether the client of one connection has disconnected. When a pause or a partition ends, a request and the
 * close behind it arrive together, but the loop reads the close one turn later. A write that follows an idle period
 * therefore lets the loop poll the socket first, which takes microseconds on an idle loop. Used on the connection's
 * loop, except for {@link #hasHungUp}.
 */
public final class HangUpCheck {
    private static final AttributeKey<HangUpCheck> KEY = AttributeKey.valueOf(HangUpCheck.class, "check");
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /**
     * The loop turns to wait: the rest of the current turn, and then enough for io_uring to submit a read and reap it.
     */
    private static final int TURNS = 4;

    private final Channel channel;
    /** The latest poll; null before the first write request. */
    private Future<Void> latestPoll;

    /** When the connection's previous write request was read. */
    private long lastNanos;

    private HangUpCheck(Channel channel) {
        this.channel = channel;
    }

    public static HangUpCheck of(HttpConnection connection) {
        Channel channel = VertxNetty.handlerContext(connection).channel();
        Attribute<HangUpCheck> check = channel.attr(KEY);
        if (check.get() == null) {
            check.set(new HangUpCheck(channel));
        }
        return check.get();
    }

    /** Callable from any thread. */
    public boolean hasHungUp() {
        return !channel.isActive();
    }

    /**
     * Completes when any close that was delayed along with a write request has been read too. Call it after reading the
     * request.
     */
    public Future<Void> poll(long nowNanos, Scheduler scheduler) {
        if (latestPoll == null || nowNanos - lastNanos > IDLE_NANOS) {
            Promise<Void> done = Promise.promise();
            latestPoll = done.future();
            afterTurns(TURNS, () -> scheduler.soon(done::complete));
        }
        lastNanos = nowNanos;
        return latestPoll;
    }

    /**
     * Runs a task after a number of turns. Netty runs an ordinary task in the same turn, but collects scheduled tasks
     * only once after each poll.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the task cannot fail
    private void afterTurns(int turns, Runnable task) {
        if (turns == 0) {
            task.run();
        } else {
            channel.eventLoop().schedule(() -> afterTurns(turns - 1, task), 0, TimeUnit.NANOSECONDS);
        }
    }
}
