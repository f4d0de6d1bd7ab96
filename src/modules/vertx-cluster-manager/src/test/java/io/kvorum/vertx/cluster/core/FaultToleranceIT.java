package io.kvorum.vertx.cluster.core;

import io.kvorum.vertx.cluster.KvorumClusterManager;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.spi.cluster.NodeListener;
import io.vertx.tests.eventbus.FaultToleranceTest;
import io.vertx.tests.eventbus.FaultToleranceVerticle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.Rule;

public class FaultToleranceIT extends FaultToleranceTest {
    private static final Path SURVIVOR_LOG = Path.of("target", "survivor.log");

    @Rule
    public final Cluster cluster = new Cluster();

    @Override
    protected ClusterManager getClusterManager() {
        return cluster.manager();
    }

    @Override
    protected Process startExternalNode(int id) throws Exception {
        if (id < NODE_COUNT - 1) {
            return super.startExternalNode(id);
        }
        List<String> command = new ArrayList<>(getExternalNodeSystemProperties());
        command.add(0, Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Survivor.class.getName()));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(SURVIVOR_LOG.toFile())
                .start();
    }

    /** The survivor may hear of the deaths later than this member. Asking it over the bus could refresh its routes. */
    @Override
    protected void afterNodesKilled() throws Exception {
        super.afterNodesKilled();
        assertEqualsEventually("Leave events in " + SURVIVOR_LOG, NODE_COUNT - 1L, FaultToleranceIT::leaveEvents);
    }

    private static long leaveEvents() {
        try (Stream<String> lines = Files.lines(SURVIVOR_LOG)) {
            return lines.filter(line -> line.startsWith("left ")).count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs Vert.x's verticle, and prints the member's events. */
    public static final class Survivor implements NodeListener {
        public static void main(String[] arguments) {
            ClusterManager manager = new KvorumClusterManager();
            Vertx member =
                    Vertx.builder().withClusterManager(manager).buildClustered().await();
            manager.nodeListener(new Survivor());
            JsonObject config = JsonObject.of("id", NODE_COUNT - 1, "addressesCount", ADDRESSES_COUNT);
            member.deployVerticle(new FaultToleranceVerticle(), new DeploymentOptions().setConfig(config))
                    .await();
        }

        @Override
        public void nodeAdded(String id) {
            System.out.println("joined " + id);
        }

        @Override
        public void nodeLeft(String id) {
            System.out.println("left " + id);
        }
    }

    @Override
    protected List<String> getExternalNodeSystemProperties() {
        return Stream.concat(cluster.systemProperties().stream(), Stream.of("-XX:TieredStopAtLevel=1", "-Xmx128m"))
                .toList();
    }
}
