package io.kvorum.embed;

import io.kvorum.config.ConfigLoader;
import io.kvorum.config.KvorumConfig;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.function.Supplier;

/** The parts of a small application that embeds nodes. */
final class Verticles {
    private Verticles() {}

    static VerticleBase of(Supplier<Future<?>> start, Supplier<Future<?>> stop) {
        return new VerticleBase() {
            @Override
            public Future<?> start() {
                return start.get();
            }

            @Override
            public Future<?> stop() {
                return stop.get();
            }
        };
    }

    static VerticleBase stoppingWith(Supplier<Future<?>> stop) {
        return of(Future::succeededFuture, stop);
    }

    /** The settings of a node on a free port. */
    static JsonObject settings(String id, Path directory) {
        return JsonObject.of(
                "node",
                JsonObject.of("id", id, "dataDir", directory.toString()),
                "http",
                JsonObject.of("port", 0),
                "quorum",
                JsonObject.of("timeoutMs", 20_000));
    }

    static KvorumConfig config(String id, Path directory) {
        return ConfigLoader.fromJson(settings(id, directory));
    }
}
