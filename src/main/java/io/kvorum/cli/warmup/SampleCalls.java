package io.kvorum.cli.warmup;

import io.kvorum.client.BatchRequest;
import io.kvorum.client.GetOptions;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvMirror;
import io.kvorum.client.ListOptions;
import io.kvorum.client.PutOptions;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Calls of every kind that applications make, weighted towards the usual ones. Each caller has its own keys, and all share a counter. */
final class SampleCalls {
    private static final int CALLERS = 8;
    private static final int PLAIN_CALLS = 3;
    private static final Duration TTL = Duration.ofMinutes(1);
    private static final String TEXT = "sample ".repeat(140);
    private static final Value DOCUMENT = Value.json("{\"id\":7,\"tags\":[true,null,1.5],\"text\":\"" + TEXT + "\"}");

    private final KvClient client;
    private final String prefix;
    private final int rounds;
    private final BooleanSupplier isLate;
    private int begun;

    /** @param isLate ends the calls before the last round. The first one always runs, because it loads the classes */
    SampleCalls(KvClient client, String prefix, int rounds, BooleanSupplier isLate) {
        this.client = client;
        this.prefix = prefix;
        this.rounds = rounds;
        this.isLate = isLate;
    }

    /** Fails with the first call that fails. To be called on an event loop. */
    Future<?> run() {
        KvMirror mirror = client.mirror(prefix + "watched/");
        return mirror.ready()
                .compose(watching -> round())
                .compose(loaded ->
                        Future.join(Stream.generate(this::caller).limit(CALLERS).toList()))
                .andThen(ended -> mirror.close());
    }

    private Future<Void> caller() {
        Promise<Void> done = Promise.promise();
        repeat(done);
        return done.future();
    }

    private void repeat(Promise<Void> done) {
        if (begun >= rounds || isLate.getAsBoolean()) {
            done.complete();
        } else {
            round().onComplete(ended -> repeat(done), done::fail);
        }
    }

    private Future<?> round() {
        int number = begun++;
        String folder = prefix + number + "/";
        String watched = prefix + "watched/" + number;
        return Future.join(IntStream.range(0, PLAIN_CALLS)
                        .mapToObj(i -> plain(folder + i))
                        .toList())
                .compose(done -> client.put(watched, "text"))
                .compose(done -> conditional(folder + "lock"))
                .compose(done -> client.add(prefix + "counter", 1))
                .compose(done -> client.batch(
                        List.of(BatchRequest.put(folder + "job", "text"), BatchRequest.get(folder + "missing"))))
                .compose(done -> client.list(ListOptions.of(folder).values(number % 2 == 0)))
                .compose(done -> client.expire(folder + "job", TTL))
                .compose(done -> client.take(folder + "job"))
                .compose(done -> client.delete(watched));
    }

    private Future<?> plain(String key) {
        return client.put(key, Buffer.buffer(TEXT))
                .compose(done -> client.put(key, DOCUMENT, PutOptions.DEFAULT))
                .compose(done -> client.get(key));
    }

    private Future<?> conditional(String key) {
        return client.put(
                        key, Value.text("holder"), PutOptions.DEFAULT.ifAbsent().ttl(TTL))
                .compose(created -> client.get(key, GetOptions.DEFAULT.linearizable()))
                .compose(found -> client.replace(key, found.etag(), DOCUMENT))
                .compose(replaced -> client.remove(key, replaced.etag()));
    }
}
