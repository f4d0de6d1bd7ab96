package io.kvorum.recipe;

import io.vertx.core.Vertx;
import io.vertx.core.shareddata.Shareable;
import java.util.function.Supplier;

/** State that all recipes of one Vert.x instance share. It is kept in a local map, so it is released when that instance closes. */
final class PerVertx {
    private PerVertx() {}

    static <T extends Shareable> T get(Vertx vertx, Class<T> type, Supplier<T> create) {
        // Verticles with class loaders of their own have different classes of the same name.
        String key = type.getName() + "@" + System.identityHashCode(type);
        return vertx.sharedData().<String, T>getLocalMap("io.kvorum.recipe").computeIfAbsent(key, any -> create.get());
    }
}
