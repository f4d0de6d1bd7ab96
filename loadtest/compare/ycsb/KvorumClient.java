import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.kvorum.api.Entry;
import io.kvorum.api.Kvorum;
import io.kvorum.api.ListOptions;
import io.kvorum.api.Value;
import io.kvorum.api.WriteOptions;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.LoggerFactory;

/** Kvorum through {@code kvorum-client} with all its defaults. */
public final class KvorumClient implements StoreClient {
    private final Kvorum kv;

    /** Found by name, so that this class also compiles against a client that lacks {@code ListOptions.from}. */
    private final Method lowerBound;

    private KvorumClient(String urls, Method lowerBound) {
        this.kv = Kvorum.connect(urls);
        this.lowerBound = lowerBound;
    }

    /** The arguments are the URLs of the nodes, with commas between them, and how a scan begins: {@code from} or {@code after}. */
    public static void main(String[] args) throws NoSuchMethodException {
        // Without a configuration, Logback writes its debug lines to the standard output.
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.OFF);
        Method lowerBound = ListOptions.class.getMethod(args[1], String.class);
        Commands.serve(() -> new KvorumClient(args[0], lowerBound));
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
        try {
            Object page = lowerBound.invoke(ListOptions.prefix(prefix).limit(count).values(), firstKey);
            return kv.list((ListOptions) page).entries().stream().map(Entry::text).toList();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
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
}
