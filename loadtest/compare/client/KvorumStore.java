import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.kvorum.api.AsyncKvorum;
import io.kvorum.api.Kvorum;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.slf4j.LoggerFactory;

/** Kvorum through {@code kvorum-client} with all its defaults. */
public final class KvorumStore implements Store {
    private final Kvorum client;
    private final AsyncKvorum kv;

    private KvorumStore(String urls) {
        this.client = Kvorum.connect(urls);
        this.kv = client.async();
    }

    /** The one argument is the URLs of the nodes, with commas between them. */
    public static void main(String[] args) throws IOException, InterruptedException {
        silenceLog();
        Loads.serve(() -> new KvorumStore(args[0]));
    }

    /** Without a configuration, Logback writes its debug lines to the standard output. */
    static void silenceLog() {
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.OFF);
    }

    @Override
    public CompletionStage<?> call(Op op, String key, String value) {
        return switch (op) {
            case GET -> kv.get(key).thenApply(Optional::orElseThrow);
            case PUT -> kv.put(key, value);
            case ADD_TO_ONE -> kv.add(key, 1);
            case CREATE -> kv.putIfAbsent(key, value).thenAccept(created -> Store.require(created, "the key exists"));
            default -> throw new UnsupportedOperationException(op.name());
        };
    }

    @Override
    public void close() {
        client.close();
    }
}
