import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** The load generator in Java. lib/overload_generators.py describes its arguments, and what it is asked. */
final class Generator {
    private static final long SECOND = 1_000_000_000;
    private static final long TICK = SECOND / 200;
    private static final long TIMELY = 5 * SECOND;
    private static final int KEYS = 4999;
    private static final int LOCKS = 5;

    /** One client of a store. */
    interface Calls {
        String VALUE = "x".repeat(100);

        /** {@code function} is the work of {@code once}. */
        CompletionStage<?> call(String op, String key, Runnable function);

        /** Takes a lock and keeps renewing it. The result tells whether it is still held. */
        Callable<Boolean> hold(String name) throws Exception;
    }

    private record Step(double began, Map<String, Integer> counts) {
        void count(String name) {
            counts.merge(name, 1, Integer::sum);
        }

        String json() {
            return counts.entrySet().stream()
                    .map(count -> ",\"" + count.getKey() + "\":" + count.getValue())
                    .collect(joining("", "{\"began\":" + began, "}"));
        }
    }

    private final Thread thread = Thread.currentThread();
    private final List<Step> steps = new ArrayList<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private final List<Calls> clients = new ArrayList<>();
    private final String op;
    private final String prefix;
    private volatile Step current;
    private int calls;

    private Generator(String op, String prefix) {
        this.op = op;
        this.prefix = prefix;
    }

    static void serve(String[] args, Function<String, Calls> connect) {
        // The logs of the clients must not get among the answers.
        PrintStream answers = System.out;
        System.setOut(System.err);
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            Generator generator = new Generator(args[2], args[3]);
            for (int i = 0; i < Integer.parseInt(args[1]); i++) {
                generator.clients.add(connect.apply(args[0]));
            }
            List<Callable<Boolean>> locks = new ArrayList<>();
            for (int i = 0; i < LOCKS && generator.op.equals("hold"); i++) {
                locks.add(generator.clients.get(0).hold(generator.prefix + i));
            }
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                String[] load = line.split(" ");
                answers.println(locks.isEmpty() ? generator.step(Integer.parseInt(load[0]), Integer.parseInt(load[1])) : held(locks));
            }
        } catch (Throwable e) {
            e.printStackTrace();
            System.exit(1);
        }
        // The threads of a client would keep the process alive.
        System.exit(0);
    }

    private static List<Boolean> held(List<Callable<Boolean>> locks) throws Exception {
        List<Boolean> held = new ArrayList<>();
        for (Callable<Boolean> lock : locks) {
            held.add(lock.call());
        }
        return held;
    }

    private List<String> step(int rate, int callers) {
        long began = System.nanoTime();
        current = new Step((double) began / SECOND, new ConcurrentHashMap<>());
        steps.add(current);
        for (long passed = 0, offered = 0; passed < SECOND; ) {
            LockSupport.parkNanos(Math.min(TICK, SECOND - passed));
            passed = Math.min(SECOND, System.nanoTime() - began);
            for (; offered < rate * passed / SECOND; offered++) {
                call(false);
            }
            for (int free = callers - waiting.get(); free > 0; free--) {
                call(true);
            }
        }
        return steps.stream().map(Step::json).toList();
    }

    private void call(boolean isAwaited) {
        Step own = current;
        long began = System.nanoTime();
        String key = op.equals("put") || op.equals("add") ? op + ":" + calls % KEYS : prefix + calls;
        own.count("offered");
        waiting.incrementAndGet();
        clients.get(calls++ % clients.size()).call(op, key, () -> own.count("ran")).whenComplete((result, failure) -> {
            if (failure == null) {
                own.count(System.nanoTime() - began <= TIMELY ? "timely" : "late");
                current.count("completed");
            } else {
                Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                own.count("failed " + cause.getClass().getSimpleName());
            }
            waiting.decrementAndGet();
            if (isAwaited) {
                LockSupport.unpark(thread);
            }
        });
    }
}
