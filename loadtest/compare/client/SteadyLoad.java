import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An open loop: so many writes a second of each kind, whether or not the earlier ones have ended. Reports every single write. */
final class SteadyLoad {
    private record Write(Store.Op op, long beganMicros, long endedMicros, Throwable failure) {
        String json() {
            return String.format(Locale.ROOT, "[\"%s\",%d,%d,%s]", op, beganMicros, endedMicros, Loads.json(failure));
        }
    }

    private final Store store;
    private final List<Store.Op> ops;
    /** One for each of the ops. */
    private final List<String> prefixes;

    private final int keys;
    private final String value;
    private final int perSecond;
    private final int seconds;

    SteadyLoad(Store store, Map<String, String> load) {
        this.store = store;
        this.ops = Stream.of(load.get("ops").split(",")).map(Store.Op::valueOf).toList();
        this.prefixes = List.of(load.get("prefixes").split(","));
        this.keys = Integer.parseInt(load.get("keys"));
        this.value = "x".repeat(Integer.parseInt(load.get("bytes")));
        this.perSecond = Integer.parseInt(load.get("rate")) * ops.size();
        this.seconds = Integer.parseInt(load.get("seconds"));
    }

    /** Returns when the last write has ended. */
    String run() {
        List<CompletableFuture<Write>> writes = new ArrayList<>();
        long beganNanos = System.nanoTime();
        for (int sent = 0; sent < seconds * perSecond; sent++) {
            LockSupport.parkNanos(beganNanos + TimeUnit.SECONDS.toNanos(sent) / perSecond - System.nanoTime());
            Store.Op op = ops.get(sent % ops.size());
            int number = switch (op) {
                case CREATE -> sent;
                case ADD_TO_ONE -> 1;
                default -> 1 + ThreadLocalRandom.current().nextInt(keys);
            };
            writes.add(write(op, Loads.key(prefixes.get(sent % ops.size()), number)));
        }
        // Formatting would take the processor from the writes that are still under way.
        writes.forEach(CompletableFuture::join);
        return writes.stream().map(write -> write.join().json()).collect(Collectors.joining(",", "{\"writes\":[", "]}"));
    }

    private CompletableFuture<Write> write(Store.Op op, String key) {
        long beganMicros = epochMicros();
        return store.call(op, key, value)
                .handle((result, failure) -> new Write(op, beganMicros, epochMicros(), failure))
                .toCompletableFuture();
    }

    /** By the clock that the script reads when it stops a node. */
    private static long epochMicros() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }
}
