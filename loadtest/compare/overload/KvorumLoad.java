import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.kvorum.api.AsyncKvorum;
import io.kvorum.api.FencedLock;
import io.kvorum.api.Kvorum;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.LoggerFactory;

/** The calls through {@code kvorum-client}, with all its defaults. */
public final class KvorumLoad implements Generator.Calls {
    private final AsyncKvorum kv;

    private KvorumLoad(String urls) {
        this.kv = Kvorum.connect(urls).async();
    }

    public static void main(String[] args) {
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.WARN);
        Generator.serve(args, KvorumLoad::new);
    }

    @Override
    public CompletionStage<?> call(String op, String key, Runnable function) {
        return switch (op) {
            case "put" -> kv.put(key, VALUE);
            case "add" -> kv.add(key, 1);
            case "once" -> kv.once(key, String.class, () -> {
                function.run();
                return CompletableFuture.completedFuture(VALUE);
            });
            case "lock" -> kv.lock(key).thenCompose(FencedLock::closeAsync);
            default -> throw new IllegalArgumentException("unknown call: " + op);
        };
    }

    @Override
    public Callable<Boolean> hold(String name) throws Exception {
        return kv.lock(name).toCompletableFuture().get()::isHeld;
    }
}
