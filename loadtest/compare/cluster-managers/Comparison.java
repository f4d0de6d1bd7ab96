import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Lock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Measures one cluster manager from the seat of a member: rates first, and then failed requests beside a sick process. */
final class Comparison {
    private static final int RATE_SECONDS = 3;
    private static final int FAULT_SECONDS = 15;
    private static final int AFTER_SECONDS = 5;
    private static final int REQUESTS_PER_SECOND = 20;
    private static final long DEADLINE_MILLIS = 2_000;

    /** Selects the rows whose names contain it. */
    private static final Pattern ROWS = Pattern.compile(System.getenv().getOrDefault("ROWS", ""));

    private final Vertx vertx;
    private final Context context;
    private final AsyncMap<String, String> map;
    private final AtomicInteger numbers = new AtomicInteger();

    private Comparison(Vertx vertx) {
        this.vertx = vertx;
        this.context = vertx.getOrCreateContext();
        this.map = vertx.sharedData().<String, String>getAsyncMap("bench").await();
    }

    public static void main(String[] arguments) {
        try {
            run(arguments[0]);
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
        System.exit(0);
    }

    private static void run(String name) throws Exception {
        Subject subject = Subject.start(name);
        Comparison seat = new Comparison(subject.join(subject.manager()));
        subject.startMember();
        System.out.println("== " + name);
        show(
                "join, in a new JVM",
                seat.vertx.eventBus().request("echo", "").await().body() + " ms");
        List<Process> member = List.of(subject.startMember());
        seat.rates();
        List<Process> storeNode = subject.storeNodes.subList(0, 1);
        seat.fault("no fault", List.of(), "STOP");
        seat.fault("a store node frozen", storeNode, "STOP");
        seat.fault("a member frozen", member, "STOP");
        seat.fault("all store nodes frozen", subject.storeNodes, "STOP");
        seat.fault("a member killed", member, "KILL");
        seat.fault("a store node killed", storeNode, "KILL");
    }

    static void show(String what, String result) {
        System.out.printf("%-44s %s%n", what, result);
    }

    private void rates() {
        String value = "x".repeat(100);
        rate("map puts, 32 at once", 32, number -> map.put("key" + number % 1_000, value));
        rate("map gets, 32 at once", 32, number -> map.get("key" + number % 1_000));
        rate("locks taken and released, 32 at once", 32, number -> lock("lock" + number % 1_000));
        rate("register and unregister, 1 at a time", 1, this::registerBriefly);
        rate("register and unregister, 32 at once", 32, this::registerBriefly);
        long began = System.nanoTime();
        Future.all(IntStream.range(0, 10_000)
                        .mapToObj(number -> vertx.eventBus()
                                .consumer("user." + number, message -> {})
                                .completion())
                        .toList())
                .await();
        show("10,000 registrations at once", (System.nanoTime() - began) / 1_000_000 + " ms");
        rate("register and unregister, beside 10,000", 1, this::registerBriefly);
    }

    private Future<?> registerBriefly(int number) {
        var consumer = vertx.eventBus().consumer("brief." + number, message -> {});
        return consumer.completion().compose(registered -> consumer.unregister());
    }

    private Future<?> lock(String name) {
        return vertx.sharedData().getLock(name).onSuccess(Lock::release);
    }

    /** The first run warms the JVMs up. */
    private void rate(String what, int concurrency, IntFunction<Future<?>> call) {
        if (!ROWS.matcher(what).find()) {
            return;
        }
        int done = 0;
        for (int run = 0; run < 2; run++) {
            int before = numbers.get();
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(RATE_SECONDS);
            Future<?> all = Future.join(IntStream.range(0, concurrency)
                    .mapToObj(caller -> Future.<Void>future(ended -> repeat(call, end, ended)))
                    .toList());
            Throwable failure =
                    all.<Throwable>map(ok -> null).otherwise(cause -> cause).await();
            if (failure != null) {
                show(what, "fails: " + failure);
                return;
            }
            done = numbers.get() - before;
        }
        show(what, done / RATE_SECONDS + " /s");
    }

    private void repeat(IntFunction<Future<?>> call, long end, Promise<Void> ended) {
        if (System.nanoTime() - end > 0) {
            ended.complete();
            return;
        }
        context.runOnContext(now -> Future.succeededFuture()
                .compose(go -> call.apply(numbers.getAndIncrement()))
                .onComplete(result -> repeat(call, end, ended), ended::fail));
    }

    /** Requests go out on a schedule, whether or not the earlier ones have been answered. */
    private void fault(String what, List<Process> sick, String signal) throws Exception {
        if (!ROWS.matcher(what).find()) {
            return;
        }
        Map<String, IntFunction<Future<?>>> calls = new LinkedHashMap<>();
        calls.put("messages", number -> vertx.eventBus()
                .request("echo", "", new DeliveryOptions().setSendTimeout(DEADLINE_MILLIS)));
        calls.put("map puts", number -> map.put("key" + number % 1_000, "during a fault"));
        calls.put("locks", number -> lock("fault" + number));
        Map<String, List<Future<?>>> results = new LinkedHashMap<>();
        Subject.signal(signal, sick);
        for (int i = 0; i < (FAULT_SECONDS + AFTER_SECONDS) * REQUESTS_PER_SECOND; i++) {
            if (i == FAULT_SECONDS * REQUESTS_PER_SECOND && signal.equals("STOP")) {
                Subject.signal("CONT", sick);
            }
            calls.forEach((kind, call) -> results.computeIfAbsent(kind, first -> new ArrayList<>())
                    .add(Future.succeededFuture()
                            .compose(go -> call.apply(numbers.getAndIncrement()))
                            .timeout(DEADLINE_MILLIS, TimeUnit.MILLISECONDS)));
            Thread.sleep(1_000 / REQUESTS_PER_SECOND);
        }
        List<String> failed = new ArrayList<>();
        results.forEach((kind, futures) -> {
            Future.join(futures).otherwiseEmpty().await();
            failed.add(futures.stream().filter(Future::failed).count() + " of " + futures.size() + " " + kind);
        });
        show(what, "failed: " + String.join(", ", failed));
    }
}
