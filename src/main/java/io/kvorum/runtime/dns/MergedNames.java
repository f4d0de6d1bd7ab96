package io.kvorum.runtime.dns;

import io.kvorum.port.Names;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Asks the resolvers of Vert.x and of the JDK together, because neither is enough for a client. The JDK caches addresses
 * for 30 seconds. Vert.x knows nothing of a VPN's split DNS or of multicast DNS, and returns only one address family of a
 * name that has two. Thread-safe.
 */
final class MergedNames implements Names {
    private final Names vertx;
    private final Names system;
    private final Consumer<Runnable> afterDelay;

    /** The JDK's lookups in flight. They are shared, so that a hanging resolver takes only one thread per name. */
    private final Map<String, Promise<List<String>>> pending = new ConcurrentHashMap<>();

    /** @param afterDelay runs a task once one resolver's answer should no longer wait for the other's */
    MergedNames(Names vertx, Names system, Consumer<Runnable> afterDelay) {
        this.vertx = vertx;
        this.system = system;
        this.afterDelay = afterDelay;
    }

    @Override
    public void lookUp(String name, Consumer<List<String>> found, Consumer<Throwable> failed) {
        Future<List<String>> ofSystem = askSystem(name);
        Future<List<String>> ofVertx = Future.future(answer -> vertx.lookUp(name, answer::complete, answer::fail));
        Promise<Void> decided = Promise.promise();
        Future.join(ofVertx, ofSystem).onComplete(both -> decided.tryComplete());
        afterDelay.accept(() -> Future.any(ofVertx, ofSystem).onSuccess(either -> decided.tryComplete()));
        decided.future().onSuccess(now -> {
            if (ofVertx.succeeded()) {
                found.accept(ofSystem.succeeded() ? merge(ofVertx.result(), ofSystem.result()) : ofVertx.result());
            } else if (ofSystem.succeeded()) {
                found.accept(ofSystem.result());
            } else {
                failed.accept(ofSystem.cause());
            }
        });
    }

    private Future<List<String>> askSystem(String name) {
        Promise<List<String>> answer = Promise.promise();
        Promise<List<String>> earlier = pending.putIfAbsent(name, answer);
        if (earlier != null) {
            return earlier.future();
        }
        answer.future().onComplete(done -> pending.remove(name));
        system.lookUp(name, answer::complete, answer::fail);
        return answer.future();
    }

    /**
     * Adds the address family that Vert.x has left out. If the answers have nothing in common, the JDK's is outdated or the
     * application has overridden the name in Vert.x, so the JDK's would lead to another server.
     */
    private static List<String> merge(List<String> ofVertx, List<String> ofSystem) {
        if (Collections.disjoint(ofVertx, ofSystem)) {
            return ofVertx;
        }
        Stream<String> missing = ofSystem.stream()
                .filter(address -> ofVertx.stream().noneMatch(known -> known.contains(":") == address.contains(":")));
        return Stream.concat(ofVertx.stream(), missing).toList();
    }
}
