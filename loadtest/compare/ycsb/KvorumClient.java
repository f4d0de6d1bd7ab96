import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.kvorum.api.Entry;
import io.kvorum.api.Kvorum;
import io.kvorum.api.ListOptions;
import io.kvorum.api.Value;
import io.kvorum.api.WriteOptions;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.LoggerFactory;

/** Kvorum through {@code kvorum-client} with all its defaults. */
public final class KvorumClient implements StoreClient {
    private final Kvorum kv;

    private KvorumClient(String urls) {
        this.kv = Kvorum.connect(urls);
    }

    /** The argument is the URLs of the nodes, with commas between them. */
    public static void main(String[] args) {
        // Without a configuration, Logback writes its debug lines to the standard output.
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.OFF);
        Commands.serve(() -> new KvorumClient(args[0]));
    }

    @Override
    public void putText(String key, String text) {
        kv.put(key, text);
    }

    @Override
    public void putJson(String key, String json) {
        kv.put(key, Value.ofJson(json));
    }

    @Override
    public void putBytes(String key, byte[] bytes) {
        kv.put(key, bytes);
    }

    @Override
    public String getText(String key) {
        return kv.get(key).orElseThrow();
    }

    @Override
    public byte[] getBytes(String key) {
        return kv.get(key, byte[].class).orElseThrow();
    }

    @Override
    public List<String> scan(String prefix, String firstKey, int count) {
        ListOptions page = ListOptions.prefix(prefix).limit(count).values().from(firstKey);
        return kv.list(page).entries().stream().map(Entry::text).toList();
    }

    @Override
    public void update(String key, UnaryOperator<String> change) {
        kv.update(key, Value.class, current -> Value.ofJson(change.apply(current.text())));
    }

    @Override
    public String compareAndSet(String key, String version, String text) {
        WriteOptions condition = version == null ? WriteOptions.DEFAULT.ifAbsent() : WriteOptions.DEFAULT.ifMatch(version);
        return kv.put(key, text, condition).etag();
    }

    @Override
    public void increment(String key) {
        kv.add(key, 1);
    }

    @Override
    public void admit(String key, long perDay) {
        Round.require(RateLimits.allows(kv, key, perDay), "the limit is exceeded");
    }

    @Override
    public Runnable lock(String name) {
        return kv.lock(name)::close;
    }

    @Override
    public Optional<Runnable> tryLock(String name) {
        return kv.tryLock(name).map(lock -> lock::close);
    }

    @Override
    public AutoCloseable watch(String prefix, Consumer<String> listener) {
        return kv.watch(prefix, event -> event.entry().ifPresent(entry -> listener.accept(entry.text())));
    }

    /** Calls {@code rateLimit} by name, so that this file also compiles against a baseline whose client lacks it. */
    private static final class RateLimits {
        private static final Duration DAY = Duration.ofDays(1);
        private static final Method CALL = method(Kvorum.class, "rateLimit", String.class, long.class, Duration.class);
        private static final Method ALLOWED = method(CALL.getReturnType(), "allowed");

        private static Method method(Class<?> owner, String name, Class<?>... parameters) {
            try {
                return owner.getMethod(name, parameters);
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException("this client has no rate limits; leave out the rows rate-*", e);
            }
        }

        static boolean allows(Kvorum kv, String key, long perDay) {
            try {
                return (Boolean) ALLOWED.invoke(CALL.invoke(kv, key, perDay, DAY));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(String.valueOf(e.getCause()), e);
            }
        }
    }
}
