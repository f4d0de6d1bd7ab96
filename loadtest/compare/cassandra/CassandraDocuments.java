import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** Writes the lines {@code KEY VALUE} of the standard input to all replicas, or prints all rows in that form. */
public final class CassandraDocuments {
    private static final int CALLS = 256;
    private static final int ATTEMPTS = 60;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final CqlSession session;
    private final Semaphore calls = new Semaphore(CALLS);
    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    private CassandraDocuments(CqlSession session) {
        this.session = session;
    }

    /** The arguments are {@code put} or {@code print}, and the host and port of a node. */
    public static void main(String[] args) throws IOException, InterruptedException {
        try (CqlSession session = CqlSession.builder()
                .addContactPoint(new InetSocketAddress(args[1], Integer.parseInt(args[2])))
                .withLocalDatacenter("datacenter1")
                .withConfigLoader(DriverConfigLoader.programmaticBuilder()
                        .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, TIMEOUT)
                        .withDuration(DefaultDriverOption.CONNECTION_INIT_QUERY_TIMEOUT, TIMEOUT)
                        .build())
                .build()) {
            switch (args[0]) {
                case "put" -> new CassandraDocuments(session).putAll();
                case "print" -> new CassandraDocuments(session).printAll();
                default -> throw new IllegalArgumentException("expected put or print, found " + args[0]);
            }
        }
    }

    private void putAll() throws IOException, InterruptedException {
        // The load is not measured, so it skips the commit log. A node flushes such tables when it stops.
        patiently("CREATE KEYSPACE IF NOT EXISTS compare WITH durable_writes = false"
                + " AND replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}");
        patiently("CREATE TABLE IF NOT EXISTS compare.documents (key text PRIMARY KEY, value text)");
        PreparedStatement insert = session.prepare("INSERT INTO compare.documents (key, value) VALUES (?, ?)");
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null && failure.get() == null; line = lines.readLine()) {
            String[] row = line.split(" ", 2);
            calls.acquire();
            put(insert.bind(row[0], row[1]).setConsistencyLevel(ConsistencyLevel.ALL), ATTEMPTS);
        }
        calls.acquire(CALLS);
        if (failure.get() != null) {
            throw new IOException("a write failed " + ATTEMPTS + " times", failure.get());
        }
    }

    private void put(Statement<?> insert, int attempts) {
        session.executeAsync(insert).whenComplete((done, cause) -> {
            if (cause != null && attempts > 1) {
                CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(() -> put(insert, attempts - 1));
                return;
            }
            failure.compareAndSet(null, cause);
            calls.release();
        });
    }

    private void printAll() throws InterruptedException {
        PrintStream out = new PrintStream(new BufferedOutputStream(System.out, 1 << 16), false, StandardCharsets.UTF_8);
        for (Row row : patiently("SELECT key, value FROM compare.documents")) {
            out.println(row.getString(0) + " " + row.getString(1));
        }
        out.flush();
    }

    /** A node needs a while to learn which of the others are up. */
    private Iterable<Row> patiently(String query) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return session.execute(SimpleStatement.newInstance(query).setConsistencyLevel(ConsistencyLevel.ONE));
            } catch (DriverException notYet) {
                if (attempt == ATTEMPTS) {
                    throw notYet;
                }
                TimeUnit.SECONDS.sleep(1);
            }
        }
    }
}
