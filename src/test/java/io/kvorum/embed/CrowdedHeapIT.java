package io.kvorum.embed;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.KvClient;
import io.kvorum.config.DeploymentConfig;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An embedded node in a JVM of its own, whose application takes most of the heap. */
@Tag("long")
class CrowdedHeapIT {
    @TempDir
    private Path directory;

    @Test
    void a_node_yields_to_live_objects_but_not_to_garbage() throws Exception {
        run("G1");
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {"Serial", "Parallel", "Z"})
    void it_does_so_under_the_other_collectors(String collector) throws Exception {
        run(collector);
    }

    private void run(String collector) throws Exception {
        Path log = directory.resolve("log");
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+Use" + collector + "GC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty("java.class.path"),
                Host.class.getName(),
                directory.toString());
        // They may choose another collector.
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"));
        Process host =
                builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            host.waitFor(3, TimeUnit.MINUTES);
            assertThat(Files.readString(log))
                    .containsSubsequence("garbage passed", "heap that it shares", "growing again");
        } finally {
            host.destroyForcibly().waitFor();
        }
    }

    static final class Host {
        private static final String VALUE = "x".repeat(10_000);
        private static final List<byte[]> OWN = new ArrayList<>();
        private static int keys;

        public static void main(String[] arguments) {
            Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
                failure.printStackTrace();
                Runtime.getRuntime().halt(1);
            });
            Vertx vertx = Vertx.vertx();
            JsonObject settings =
                    JsonObject.of("node.dataDir", arguments[0], "http.port", -1, "quorum.timeoutMs", "30s");
            KvClient client = EmbeddedKvorum.start(vertx, DeploymentConfig.read(settings))
                    .await()
                    .client();

            // Objects that live long enough to be promoted, and then die.
            take(100);
            for (int round = 0; round < 40; round++) {
                OWN.subList(0, OWN.size() / 10).clear();
                take(10);
                grow(client).await();
            }
            System.out.println("garbage passed");

            take(40);
            String refusal = null;
            while (refusal == null) {
                refusal = grow(client)
                        .<String>mapEmpty()
                        .otherwise(Throwable::getMessage)
                        .await();
            }
            System.out.println(refusal);
            client.put("k0", client.get("k1").await().text()).await();
            client.delete("k1").await();

            OWN.clear();
            while (grow(client).map(false).otherwise(true).await()) {
                vertx.timer(100).await();
            }
            System.out.println("growing again");
            Runtime.getRuntime().halt(0);
        }

        private static void take(int mebibytes) {
            IntStream.range(0, 64 * mebibytes).forEach(i -> OWN.add(new byte[16_000]));
        }

        private static Future<?> grow(KvClient client) {
            return Future.join(IntStream.range(0, 25)
                    .mapToObj(i -> client.put("k" + keys++, VALUE))
                    .toList());
        }
    }
}
