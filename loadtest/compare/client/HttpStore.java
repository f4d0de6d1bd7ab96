import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Kvorum by plain HTTP: one request for each call, to any of the given nodes. No batch, retry or failover hides what a node does. */
public final class HttpStore implements Store {
    /** So many that no request waits for the connection of one that stalls. */
    private static final int CONNECTIONS = 2000;

    private static final int TIMEOUT_SECONDS = 10;

    private final Vertx vertx = Vertx.vertx();
    private final Context context = vertx.getOrCreateContext();
    private final HttpClient client = vertx.createHttpClient(new PoolOptions().setHttp1MaxSize(CONNECTIONS));
    private final List<String> urls;

    private HttpStore(String urls) {
        this.urls = List.of(urls.split(","));
    }

    /** The one argument is the URLs of the nodes, with commas between them. */
    public static void main(String[] args) throws IOException, InterruptedException {
        KvorumStore.silenceLog();
        Loads.serve(() -> new HttpStore(args[0]));
    }

    @Override
    public CompletionStage<?> call(Op op, String key, String value) {
        String url = urls.get(ThreadLocalRandom.current().nextInt(urls.size())) + "/kv/" + key;
        String body = "{\"value\":\"" + value + "\"}";
        return switch (op) {
            case GET -> send(request(HttpMethod.GET, url), "");
            case PUT -> send(request(HttpMethod.PUT, url), body);
            case CREATE -> send(request(HttpMethod.PUT, url).putHeader("If-None-Match", "*"), body);
            case REPLACE -> send(request(HttpMethod.PUT, url).putHeader("If-Match", "*"), body);
            case ADD, ADD_TO_ONE -> send(request(HttpMethod.PATCH, url + "?add=1"), "");
            case DELETE -> send(request(HttpMethod.DELETE, url), "");
            default -> throw new UnsupportedOperationException(op.name());
        };
    }

    private static RequestOptions request(HttpMethod method, String url) {
        return new RequestOptions().setMethod(method).setAbsoluteURI(url);
    }

    private CompletionStage<?> send(RequestOptions options, String body) {
        Promise<Void> answered = Promise.promise();
        // From another thread, a response could end before its body is asked for.
        context.runOnContext(ignored -> client.request(options)
                .compose(request -> answer(request, body))
                .onComplete(answered));
        return answered.future().toCompletionStage().toCompletableFuture().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private static Future<Void> answer(HttpClientRequest request, String body) {
        return request.send(body).compose(response -> response.body()
                .compose(text -> response.statusCode() == 200
                        ? Future.succeededFuture()
                        : Future.failedFuture(response.statusCode() + " " + text)));
    }

    @Override
    public void close() {
        vertx.close().await();
    }
}
