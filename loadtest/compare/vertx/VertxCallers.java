import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.util.Scanner;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/** Callers on one event loop, as in a verticle. Each makes its next PUT as soon as the last one has succeeded or failed. */
public final class VertxCallers {
    private final KvClient client;
    private final Context context;
    private final int keys;
    private final String value;
    private CountDownLatch running;
    private long endNanos;
    private long succeeded;
    private long failed;

    private VertxCallers(Vertx vertx, String[] urls, int keys, int valueBytes) {
        this.client = KvClient.http(vertx, KvClientOptions.of(urls));
        this.context = vertx.getOrCreateContext();
        this.keys = keys;
        this.value = "x".repeat(valueBytes);
    }

    /** The arguments are URL,URL KEYS BYTES. Each line of the input is CALLERS SECONDS, and is answered by a line of JSON. */
    public static void main(String[] args) throws InterruptedException {
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.OFF);
        Vertx vertx = Vertx.vertx();
        VertxCallers load =
                new VertxCallers(vertx, args[0].split(","), Integer.parseInt(args[1]), Integer.parseInt(args[2]));
        Scanner input = new Scanner(System.in, StandardCharsets.UTF_8);
        while (input.hasNextInt()) {
            System.out.println(load.run(input.nextInt(), input.nextInt()));
        }
        vertx.close();
    }

    private String run(int callers, int seconds) throws InterruptedException {
        succeeded = 0;
        failed = 0;
        running = new CountDownLatch(callers);
        endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        for (int i = 0; i < callers; i++) {
            call();
        }
        running.await();
        return "{\"succeeded\":" + succeeded + ",\"failed\":" + failed + "}";
    }

    /** In a task of its own, because a call that fails before it returns would overflow the stack. */
    private void call() {
        context.runOnContext(
                now -> client.put("key-" + ThreadLocalRandom.current().nextInt(keys), value)
                        .onComplete(put -> ended(put.succeeded())));
    }

    private void ended(boolean isSuccess) {
        if (System.nanoTime() - endNanos >= 0) {
            running.countDown();
            return;
        }
        if (isSuccess) {
            succeeded++;
        } else {
            failed++;
        }
        call();
    }
}
