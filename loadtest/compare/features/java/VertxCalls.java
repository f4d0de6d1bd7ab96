import io.kvorum.client.AddOptions;
import io.kvorum.client.BatchOutcome;
import io.kvorum.client.BatchRequest;
import io.kvorum.client.KeyEntry;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.KvMirror;
import io.kvorum.client.ListOptions;
import io.kvorum.client.WatchEvent;
import io.kvorum.client.WatchOptions;
import io.kvorum.client.WatchStream;
import io.kvorum.embed.KvorumVerticle;
import io.kvorum.recipe.KvLock;
import io.kvorum.recipe.KvOnceOptions;
import io.kvorum.recipe.KvSharedData;
import io.kvorum.version.Value;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Each feature through the Vert.x client, over HTTP or the event bus. Each call begins on an event loop. */
final class VertxCalls implements Calls {
    /** A watch of this client looks for a node without end. */
    private static final int PATIENCE_SECONDS = 60;

    private final Context loop;
    private final KvClient kv;
    private final KvSharedData shared;

    private VertxCalls(Vertx vertx, KvClient kv) {
        this.loop = vertx.getOrCreateContext();
        this.kv = kv;
        this.shared = KvSharedData.create(vertx, kv);
    }

    static Calls overHttp(String urls) {
        Vertx vertx = Vertx.vertx();
        return new VertxCalls(vertx, KvClient.http(vertx, KvClientOptions.of(urls.split(",")).batching(true)));
    }

    static Calls withEmbeddedNode(String configuration) {
        Vertx vertx = Vertx.vertx();
        KvorumVerticle node = new KvorumVerticle();
        vertx.deployVerticle(node, new DeploymentOptions().setConfig(new JsonObject(configuration))).await();
        return new VertxCalls(vertx, node.client());
    }

    @Override
    public Call prepare(Row row) throws TimeoutException {
        String key = row.key;
        return switch (row.call) {
            case "put" -> onLoop(() -> put(row));
            case "get" -> onLoop(() -> kv.get(key).map(got -> row.decode(got.value().bytes())));
            case "update" -> onLoop(() -> kv.update(key, stored -> nextVersion(row, stored)));
            case "take" -> onLoop(() -> put(row).compose(put -> kv.take(key)).map(got -> got.text()));
            case "once" -> onLoop(() -> shared.once(
                    row.newKey(), row.type(), () -> Future.succeededFuture(row.value), KvOnceOptions.DEFAULT.ttl(Row.ONCE_TTL)));
            case "watch-event" -> watchEvent(row);
            case "mirror-read" -> {
                KvMirror mirror = await(() -> kv.mirror(key).ready());
                row.resources.add(mirror::close);
                yield () -> row.decode(mirror.get(key).value().bytes());
            }
            case "add" -> onLoop(() -> kv.add(key, 1));
            case "rate-limit" -> () -> Row.expect(
                    await(() -> kv.rateLimit(key, Row.RATE, Row.RATE_PERIOD)).allowed(), "the call was refused");
            case "lock" -> onLoop(() -> shared.lock(key).compose(KvLock::unlock));
            case "lock-detach" -> onLoop(() -> shared.lock(key)
                    .compose(lock -> lock.detach(Row.LEASE))
                    .compose(secret -> shared.attachLock(key, secret))
                    .compose(KvLock::unlock));
            case "put-many" -> {
                List<String> keys = row.keys();
                yield onLoop(() -> batch(row, keys.stream().map(each -> BatchRequest.put(each, (String) row.value))));
            }
            case "get-many" -> {
                List<String> keys = row.keys();
                yield onLoop(() -> batch(row, keys.stream().map(BatchRequest::get))
                        .map(outcomes -> outcomes.stream().map(outcome -> outcome.got().text()).toList()));
            }
            case "add-many" -> {
                List<String> counters = row.counters();
                yield onLoop(() -> batch(row, counters.stream().map(each -> BatchRequest.add(each, 1, AddOptions.DEFAULT))));
            }
            case "keys" -> onLoop(() -> list(row, false, KeyEntry::key));
            case "entries" -> onLoop(() -> list(row, true, KeyEntry::text));
            case "count" -> onLoop(() -> kv.count(key).map(row::expectCount));
            case "delete-prefix" -> onLoop(() -> list(row, false, KeyEntry::key)
                    .compose(keys -> batch(row, keys.stream().map(BatchRequest::delete))));
            case "mirror" -> () -> {
                KvMirror mirror = await(() -> kv.mirror(key).ready());
                mirror.close();
                row.expectCount(mirror.asMap().size());
            };
            case "watch" -> () -> await(() -> watch(key, entry -> {})).close();
            default -> throw new IllegalArgumentException("unknown call: " + row.call);
        };
    }

    @SuppressWarnings("unchecked")
    private Future<?> put(Row row) {
        if (row.value instanceof byte[] bytes) {
            return kv.put(row.key, Buffer.buffer(bytes));
        }
        return row.value instanceof String text
                ? kv.put(row.key, text)
                : kv.put(row.key, new JsonObject((Map<String, Object>) row.value));
    }

    private static Value nextVersion(Row row, Value stored) {
        return Value.json(new JsonObject(Row.nextVersion(row.decode(stored.bytes()))).encode());
    }

    private Call watchEvent(Row row) throws TimeoutException {
        Semaphore events = new Semaphore(0);
        WatchStream watch = await(() -> watch(row.key, entry -> {
            row.decode(entry.value().bytes());
            events.release();
        }));
        row.resources.add(watch::close);
        return () -> {
            await(() -> put(row));
            Row.awaitEvent(events);
        };
    }

    /** Succeeds when the watch has begun. */
    private Future<WatchStream> watch(String prefix, Consumer<KeyEntry> onPut) {
        Promise<WatchStream> begun = Promise.promise();
        WatchStream stream = kv.watch(WatchOptions.ofPrefix(prefix).values(true));
        stream.exceptionHandler(begun::tryFail).handler(event -> {
            if (event.type() == WatchEvent.Type.SYNCED) {
                begun.tryComplete(stream);
            } else if (event.type() == WatchEvent.Type.PUT) {
                onPut.accept(event.entry());
            }
        });
        return begun.future();
    }

    private Future<List<String>> list(Row row, boolean values, Function<KeyEntry, String> part) {
        Promise<List<String>> ended = Promise.promise();
        List<String> parts = new ArrayList<>();
        kv.stream(ListOptions.of(row.key).values(values))
                .exceptionHandler(ended::fail)
                .endHandler(end -> ended.complete(parts))
                .handler(entry -> parts.add(part.apply(entry)));
        return ended.future().map(listed -> row.expectCount(listed.size())).map(parts);
    }

    private Future<List<BatchOutcome>> batch(Row row, Stream<BatchRequest> requests) {
        return kv.batch(requests.toList()).map(outcomes -> {
            row.expectCount(outcomes.stream().filter(BatchOutcome::succeeded).count());
            return outcomes;
        });
    }

    private Call onLoop(Supplier<Future<?>> call) {
        return () -> await(() -> call.get().mapEmpty());
    }

    private <T> T await(Supplier<Future<T>> call) throws TimeoutException {
        Promise<T> result = Promise.promise();
        // Within compose, an exception of the call fails the result.
        loop.runOnContext(start -> Future.succeededFuture().compose(none -> call.get()).onComplete(result));
        return result.future().await(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }
}
