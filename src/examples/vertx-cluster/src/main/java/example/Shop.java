package example;

import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;

/**
 * One instance of a shop. A POST sends an order to any instance, which numbers and stores it. A GET counts the orders. No line names
 * Kvorum: Vert.x finds the cluster manager on the class path.
 */
public final class Shop extends VerticleBase {
    private final String name;
    private final int port;
    private Counter numbers;
    private AsyncMap<Long, String> orders;

    private Shop(String name, int port) {
        this.name = name;
        this.port = port;
    }

    public static void main(String[] arguments) {
        if (arguments.length != 2 || !arguments[1].matches("[0-9]{1,5}")) {
            System.err.println("Usage: java -Dvertx.kvorum.endpoints=HOST:PORT,... -jar shop.jar NAME PORT");
            System.exit(2);
        }
        Vertx.clusteredVertx(new VertxOptions())
                .compose(vertx -> {
                    // Without a clean leave, the others would send orders here until the member timeout.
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
        return Future.all(
                        vertx.sharedData().getCounter("orders").onSuccess(counter -> numbers = counter),
                        vertx.sharedData().<Long, String>getAsyncMap("orders").onSuccess(map -> orders = map))
                .compose(shared ->
                        vertx.eventBus().consumer("orders", this::take).completion())
                .compose(subscribed ->
                        vertx.createHttpServer().requestHandler(this::serve).listen(port, "127.0.0.1"))
                .onSuccess(server -> System.out.println(name + " listens at http://127.0.0.1:" + server.actualPort()));
    }

    private void take(Message<String> order) {
        numbers.incrementAndGet()
                .compose(number -> orders.put(number, order.body()).map(number))
                .onSuccess(number -> order.reply("order " + number + " taken by " + name))
                .onFailure(failure -> order.fail(503, failure.getMessage()));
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
        return vertx.eventBus()
                .<String>request("orders", item, new DeliveryOptions().setSendTimeout(6_000))
                .map(Message::body);
    }
}
