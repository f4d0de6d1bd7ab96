package io.kvorum.client;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.transport.HttpTransport;
import io.kvorum.port.Scheduler;
import io.kvorum.testing.VirtualTime;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Virtual time for HTTP clients on real sockets. The clients and their fake nodes must share {@link OneEventLoop}. Time passes only after
 * round trips through that loop, so a busy machine cannot make a responsive node look slow.
 */
public final class VirtualClientTime {
    private static final long STEP_MILLIS = 20;
    private static final long MAX_MILLIS = 20_000;

    /** More than a call needs to connect, probe the node and get its response. */
    private static final int ROUND_TRIPS_PER_STEP = 8;

    private final VirtualTime time = new VirtualTime();
    private final Vertx vertx;
    private final NetServer echo;
    private final NetClient echoClient;

    public VirtualClientTime(Vertx vertx) {
        this.vertx = vertx;
        echo = await(vertx.createNetServer()
                .connectHandler(socket -> socket.handler(socket::write))
                .listen(0, "127.0.0.1"));
        echoClient = vertx.createNetClient();
        // Connections time out on real time, and the first one of a JVM is slow.
        await(roundTrips());
    }

    public KvClient client(KvClientOptions options) {
        return new HttpKvClient(new HttpTransport(
                vertx,
                options,
                Integer.MAX_VALUE,
                time.clock(),
                new Timers(vertx::getOrCreateContext),
                own -> new Timers(() -> own)));
    }

    public long wallMillis() {
        return time.clock().wallMillis();
    }

    /** Schedules a fake node's task. Call it on the event loop. */
    public void after(long delayMillis, Runnable task) {
        time.scheduler().after(delayMillis, task);
    }

    /** Lets time pass until the call has ended, and returns the call. */
    public <T> Future<T> complete(Future<T> call) {
        long deadline = wallMillis() + MAX_MILLIS;
        await(roundTrips());
        while (!call.isComplete()) {
            assertThat(wallMillis())
                    .as("the time at which a call is still open")
                    .isLessThan(deadline);
            pass(STEP_MILLIS);
        }
        return call;
    }

    /** Lets requests and responses arrive while no time passes. */
    public void settle() {
        await(roundTrips());
    }

    public void pass(long millis) {
        for (long passed = 0; passed < millis; passed += STEP_MILLIS) {
            await(Future.<Void>future(done -> vertx.runOnContext(now -> {
                time.advance(STEP_MILLIS);
                roundTrips().onComplete(done);
            })));
        }
    }

    /** Uses a new connection, which also waits for the thread that accepts the clients' connections. */
    private Future<Void> roundTrips() {
        return echoClient.connect(echo.actualPort(), "127.0.0.1").compose(socket -> {
            Promise<Void> done = Promise.promise();
            int[] echoes = {0};
            socket.handler(echoed -> {
                if (++echoes[0] < ROUND_TRIPS_PER_STEP) {
                    socket.write(echoed);
                } else {
                    socket.close().onComplete(done);
                }
            });
            return socket.write(".").compose(written -> done.future());
        });
    }

    private final class Timers implements Scheduler {
        private final Supplier<Context> context;

        Timers(Supplier<Context> context) {
            this.context = context;
        }

        @Override
        public void soon(Runnable task) {
            context.get().runOnContext(now -> task.run());
        }

        @Override
        public Cancellable after(long delayMillis, Runnable task) {
            Context owner = context.get();
            AtomicBoolean cancelled = new AtomicBoolean();
            time.scheduler()
                    .after(
                            delayMillis,
                            () -> owner.runOnContext(now -> {
                                if (!cancelled.get()) {
                                    task.run();
                                }
                            }));
            return () -> cancelled.set(true);
        }
    }
}
