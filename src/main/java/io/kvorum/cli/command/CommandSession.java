package io.kvorum.cli.command;

import io.kvorum.runtime.VertxShutdown;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** A minimal Vert.x instance for one client command, and a way for the command to block on futures. */
public final class CommandSession implements AutoCloseable {
    private final Vertx vertx = Vertx.vertx(new VertxOptions()
            .setEventLoopPoolSize(1)
            .setWorkerPoolSize(1)
            .setInternalBlockingPoolSize(1)
            .setFileSystemOptions(
                    new FileSystemOptions().setFileCachingEnabled(false).setClassPathResolvingEnabled(false)));

    private final List<Supplier<Future<Void>>> lastSteps = new ArrayList<>();

    public Vertx vertx() {
        return vertx;
    }

    /** Waits for an answer; client futures always complete within their timeout. */
    public <T> T await(Future<T> future) {
        try {
            return future.toCompletionStage().toCompletableFuture().join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw e;
        }
    }

    /** Adds a step that closing waits for. It must complete soon, and never fail. */
    void beforeClose(Supplier<Future<Void>> step) {
        lastSteps.add(step);
    }

    @Override
    public void close() {
        lastSteps.forEach(step -> await(step.get()));
        VertxShutdown.close(vertx);
    }
}
