import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Makes the workloads that lib/ycsb_rows.py describes, and writes the keys that they read. */
final class Workloads {
    /** Arguments with this prefix are properties of YCSB. */
    private static final String YCSB = "ycsb.";

    private static final int LOAD_CALLERS = 32;
    private static final int LOAD_ATTEMPTS = 5;
    private static final int LARGE_BYTES = 1_000_000;
    private static final int LARGE_KEYS = 8;
    private static final int LARGE_CALLERS = 2;

    /** More than a run makes, so that every call is admitted and writes. */
    private static final long CALLS_PER_DAY = 100_000_000;

    interface Workload {
        /** Adds its callers to the round, and runs it. */
        Round run(Round round) throws Exception;
    }

    private final Supplier<StoreClient> connector;
    private final StoreClient store;

    /** Stands for another application: it watches, tries locks, and writes the large values beside small ones. */
    private final StoreClient second;

    private final Set<String> loaded = new HashSet<>();

    Workloads(Supplier<StoreClient> connector) {
        this.connector = connector;
        this.store = connector.get();
        this.second = connector.get();
    }

    Workload prepare(Map<String, String> arguments) {
        int callers = number(arguments, "callers");
        return switch (arguments.get("workload")) {
            case "ycsb" -> closedLoop(callers, coreMix(arguments)::transact);
            case "put" -> closedLoop(callers, values(arguments)::putAny);
            case "first-puts" -> closedLoop(callers, unwrittenValues(arguments)::putAny);
            case "get" -> closedLoop(callers, values(arguments)::getAny);
            case "cas" -> round -> round.closedLoop(callers, () -> new CompareAndSets(store, number(arguments, "writes"))).run();
            case "counter" -> counter(callers, "counter/" + arguments.get("row"));
            case "rate" -> rateLimit(callers, "rate/" + arguments.get("row"));
            case "free-lock" -> round -> round.closedLoop(callers, this::ownLock).run();
            case "lock" -> locks(callers, arguments);
            case "watch" -> round -> watch(round, callers);
            case "steady" -> steady(callers, values(arguments), number(arguments, "rate"), number(arguments, "large_rate"));
            default -> throw new IllegalArgumentException("unknown workload: " + arguments);
        };
    }

    private static Workload closedLoop(int callers, Round.Call call) {
        return round -> round.closedLoop(callers, () -> call).run();
    }

    private Workload counter(int callers, String key) {
        loadOnce(key, () -> new Round(Duration.ZERO).times(1, 1, () -> store.putJson(key, "0")));
        return closedLoop(callers, () -> store.increment(key));
    }

    private Workload rateLimit(int callers, String key) {
        loadOnce(key, () -> new Round(Duration.ZERO).times(1, 1, () -> store.createLimit(key)));
        return closedLoop(callers, () -> store.admit(key, CALLS_PER_DAY));
    }

    private Round.Call ownLock() {
        String name = "free/" + UUID.randomUUID();
        return () -> store.lock(name).run();
    }

    private Workload locks(int callers, Map<String, String> arguments) {
        LockCallers waiters = new LockCallers(
                arguments.get("row"),
                Stream.generate(connector).limit(callers).toList(),
                Duration.ofMillis(number(arguments, "hold_ms")),
                Duration.ofMillis(number(arguments, "rest_ms")));
        int tries = Integer.parseInt(arguments.getOrDefault("try_rate", "0"));
        return round -> waiters.run(round.background(tries == 0 ? 0 : 1, tries, () -> waiters.tryOnce(second)));
    }

    /** The watch ends with the round, so that it costs other workloads nothing. */
    private Round watch(Round round, int callers) throws Exception {
        WatchedWrites writes = new WatchedWrites(store, callers);
        try (AutoCloseable watch = second.watch(WatchedWrites.PREFIX, writes::hear)) {
            return round.closedLoop(callers, writes::caller).run();
        }
    }

    private Workload steady(int callers, Values small, int perSecond, int largePerSecond) {
        Values large = new Values(second, Values.Kind.BINARY, LARGE_BYTES, LARGE_KEYS);
        Round.Call putOrGet = () -> {
            if (ThreadLocalRandom.current().nextBoolean()) {
                small.putAny();
            } else {
                small.getAny();
            }
        };
        return round -> round.openLoop(callers, perSecond, putOrGet)
                .background(largePerSecond == 0 ? 0 : LARGE_CALLERS, largePerSecond, large::putAny)
                .run();
    }

    private CoreMix coreMix(Map<String, String> arguments) {
        Map<String, String> properties = new HashMap<>();
        arguments.forEach((name, value) -> {
            if (name.startsWith(YCSB)) {
                properties.put(name.substring(YCSB.length()), value);
            }
        });
        CoreMix mix = new CoreMix(store, properties, number(arguments, "keys"));
        loadOnce(mix.table(), () -> mix.load(LOAD_CALLERS));
        return mix;
    }

    private Values unwrittenValues(Map<String, String> arguments) {
        Values.Kind kind = Values.Kind.valueOf(arguments.get("kind"));
        return new Values(store, kind, number(arguments, "bytes"), number(arguments, "keys"));
    }

    private Values values(Map<String, String> arguments) {
        Values values = unwrittenValues(arguments);
        loadOnce(values.prefix(), () -> values.load(LOAD_CALLERS));
        return values;
    }

    /** A store that has just started may refuse at first. Writing all keys again does no harm. */
    private void loadOnce(String name, Supplier<Round> load) {
        for (int attempt = 1; !loaded.contains(name); attempt++) {
            RuntimeException failure = load.get().run().lastFailure();
            if (failure == null) {
                loaded.add(name);
            } else if (attempt == LOAD_ATTEMPTS) {
                throw new IllegalStateException("could not write the keys of " + name + " in " + attempt + " attempts", failure);
            }
        }
    }

    private static int number(Map<String, String> arguments, String name) {
        return Integer.parseInt(arguments.get(name));
    }
}
