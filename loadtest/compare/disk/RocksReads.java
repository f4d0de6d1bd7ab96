import io.kvorum.port.Table;
import io.kvorum.runtime.rocks.RocksTables;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** RocksDB without a node: random reads of a stopped node's table, with its options and as many threads as it has readers. */
final class RocksReads {
    private static final int THREADS = 16;

    private RocksReads() {}

    /** Takes the data directory, RocksDB's memory in bytes, the keys, and the seconds of each round. Prints each round's reads a second. */
    public static void main(String[] args) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try (RocksTables tables = new RocksTables(Path.of(args[0]), Long.parseLong(args[1]))) {
            Table table = tables.open(1);
            for (int round = 3; round < args.length; round++) {
                int seconds = Integer.parseInt(args[round]);
                Callable<Long> reader = () -> read(table, Integer.parseInt(args[2]), seconds);
                long reads = 0;
                for (Future<Long> ofThread : threads.invokeAll(Collections.nCopies(THREADS, reader))) {
                    reads += ofThread.get();
                }
                System.out.println(reads / seconds);
            }
        } finally {
            threads.shutdown();
        }
    }

    private static long read(Table table, int keys, int seconds) throws IOException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        long reads = 0;
        for (; System.nanoTime() - endNanos < 0; reads++) {
            String row = Loads.key("rkey-", 1 + ThreadLocalRandom.current().nextInt(keys));
            Objects.requireNonNull(table.get(row.getBytes(StandardCharsets.UTF_8)), row);
        }
        return reads;
    }
}
