package example;

import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * One instance of a shop. A POST sends an order to any instance, which numbers and stores it. A GET counts the orders. No line names
 * Kvorum: Vert.x finds the cluster manager on the class path, and that runs a node of the store.
 */
public final class Shop extends VerticleBase {
    private final String name;
    private final int port;
    private final Set<Future<?>> unfinished = new HashSet<>();
    private HttpServer server;
    private Counter numbers;
    private AsyncMap<Long, String> orders;

    private Shop(String name, int port) {
        this.name = name;
        this.port = port;
    }

    public static void main(String[] arguments) {
        if (arguments.length != 2 || !arguments[1].matches("[0-9]{1,5}")) {
            System.err.println("Usage: java -Dvertx.kvorum.node=node.json -jar shop.jar NAME PORT");
            System.exit(2);
        }
        Vertx.clusteredVertx(new VertxOptions())
                .compose(vertx -> {
                    // Without a clean leave, the orders on their way here would be lost.
                    Runtime.getRuntime()
                            .addShutdownHook(new Thread(() -> vertx.close().await()));
                    return vertx.deployVerticle(new Shop(arguments[0], Integer.parseInt(arguments[1])));
                })
                .onFailure(failure -> {
                    System.err.println(failure.getMessage());
                    new Thread(() -> System.exit(1)).start();
                });
    }

    @Override
    public Future<?> start() {
        server = vertx.createHttpServer().requestHandler(this::serve);
        return Future.all(
                        vertx.sharedData().getCounter("orders").onSuccess(counter -> numbers = counter),
                        vertx.sharedData().<Long, String>getAsyncMap("orders").onSuccess(map -> orders = map))
                // If the store is too slow just now, the manager completes the registration later.
                .compose(shared -> vertx.eventBus()
                        .consumer("orders", this::take)
                        .completion()
                        .otherwiseEmpty())
                .compose(subscribed -> server.listen(port, "127.0.0.1"))
                .onSuccess(bound -> System.out.println(name + " listens at http://127.0.0.1:" + bound.actualPort()));
    }

    /** The other instances have stopped sending orders here. Those that have arrived still need their replies. */
    @Override
    public Future<?> stop() {
        return server.shutdown().eventually(() -> Future.join(List.copyOf(unfinished)));
    }

    private void take(Message<String> order) {
        Future<Long> taken = numbers.incrementAndGet()
                .compose(number -> orders.put(number, order.body()).map(number))
                .onSuccess(number -> order.reply("order " + number + " taken by " + name))
                .onFailure(failure -> order.fail(503, failure.getMessage()));
        unfinished.add(taken);
        taken.onComplete(replied -> unfinished.remove(taken));
    }

    private void serve(HttpServerRequest request) {
        Future<String> answer = request.method().equals(HttpMethod.POST)
                ? request.body().compose(item -> order(item.toString()))
                : orders.size().map(count -> count + " orders");
        answer.onFailure(failure -> request.response().setStatusCode(503))
                .otherwise(Throwable::getMessage)
                .onSuccess(text -> request.response()
                        .putHeader("Content-Type", "text/plain; charset=utf-8")
                        .end(text + "\n"));
    }

    private Future<String> order(String item) {
        return vertx.eventBus().<String>request("orders", item).map(Message::body);
    }
}
