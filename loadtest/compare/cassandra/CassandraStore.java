import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistance;
import com.datastax.oss.driver.api.core.metadata.Node;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Cassandra through its own driver, with prepared statements and QUORUM. Only the given nodes are asked. */
public final class CassandraStore implements Store {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
    private static final String SELECT = "SELECT value FROM compare.kv WHERE key = ?";
    private static final String INSERT = "INSERT INTO compare.kv (key, value) VALUES (?, ?)";

    private final CqlSession session;
    private final PreparedStatement put;
    private final PreparedStatement create;

    private CassandraStore(CqlSession session) {
        this.session = session;
        // The driver repeats a statement at another node only if it is marked as idempotent.
        this.put = session.prepare(SimpleStatement.newInstance(INSERT).setIdempotent(true));
        this.create = session.prepare(INSERT + " IF NOT EXISTS");
    }

    /** The one argument is the nodes as HOST:PORT, with commas between them. */
    public static void main(String[] args) throws IOException, InterruptedException {
        List<InetSocketAddress> nodes = Stream.of(args[0].split(","))
                .map(node -> node.split(":"))
                .map(node -> new InetSocketAddress(node[0], Integer.parseInt(node[1])))
                .toList();
        Loads.serve(() -> connect(nodes));
    }

    /** Returns when the table exists, and each of the nodes reaches all its replicas. */
    private static CassandraStore connect(List<InetSocketAddress> nodes) {
        Instant deadline = Instant.now().plus(PATIENCE);
        while (true) {
            CqlSession session = null;
            try {
                session = open(nodes);
                createTable(session);
                for (InetSocketAddress address : nodes) {
                    Node node = session.getMetadata().findNode(address).orElseThrow();
                    session.execute(SimpleStatement.newInstance(SELECT, "ready")
                            .setConsistencyLevel(ConsistencyLevel.ALL)
                            .setNode(node));
                }
                return new CassandraStore(session);
            } catch (DriverException | NoSuchElementException notYet) {
                if (session != null) {
                    session.close();
                }
                if (Instant.now().isAfter(deadline)) {
                    throw notYet;
                }
                LockSupport.parkNanos(RETRY_AFTER.toNanos());
            }
        }
    }

    private static CqlSession open(List<InetSocketAddress> nodes) {
        return CqlSession.builder()
                .addContactPoints(nodes)
                .withLocalDatacenter("datacenter1")
                .withNodeDistanceEvaluator(
                        (node, datacenter) -> nodes.contains(node.getEndPoint().resolve()) ? null : NodeDistance.IGNORED)
                .withConfigLoader(DriverConfigLoader.programmaticBuilder()
                        .withString(DefaultDriverOption.REQUEST_CONSISTENCY, "QUORUM")
                        .build())
                .build();
    }

    private static void createTable(CqlSession session) {
        Stream.of(
                        "CREATE KEYSPACE IF NOT EXISTS compare"
                                + " WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}",
                        "CREATE TABLE IF NOT EXISTS compare.kv (key text PRIMARY KEY, value text)")
                .forEach(query -> session.execute(SimpleStatement.newInstance(query).setTimeout(PATIENCE)));
    }

    @Override
    public CompletionStage<?> call(Op op, String key, String value) {
        return switch (op) {
            case PUT -> session.executeAsync(put.bind(key, value));
            case CREATE -> session.executeAsync(create.bind(key, value))
                    .thenAccept(rows -> Store.require(rows.wasApplied(), "the key exists"));
            default -> throw new UnsupportedOperationException(op.name());
        };
    }

    @Override
    public void close() {
        session.close();
    }
}
