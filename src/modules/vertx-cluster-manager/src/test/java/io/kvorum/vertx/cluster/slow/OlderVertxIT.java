package io.kvorum.vertx.cluster.slow;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.Counter;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts a member on the jars of older Vert.x versions, which .ci/cluster-manager fetches. */
class OlderVertxIT {
    @TempDir
    private Path directory;

    @Test
    void the_launcher_of_vertx_5_0_runs_a_member_with_ha_and_a_node() throws Exception {
        assertThat(output(
                        "5.0",
                        "io.vertx.launcher.application.VertxApplication",
                        Job.class.getName(),
                        "-cluster",
                        "-options",
                        "{\"haEnabled\": true}"))
                .contains("vertx-core-5.0.", "No handlers", "echoed under a lock", "has stopped with 1")
                .doesNotContain("NoSuchMethodError", "NoClassDefFoundError", "is not serving yet");
    }

    @Test
    void vertx_4_is_named_as_the_cause() throws Exception {
        assertThat(output("4.5", Plain.class.getName())).contains("requires Vert.x 5.0 or newer");
    }

    private String output(String version, String... main) throws IOException, InterruptedException {
        Path log = directory.resolve("log");
        String others = Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !Path.of(entry).getFileName().toString().startsWith("vertx-"))
                .collect(Collectors.joining(File.pathSeparator));
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Dvertx.kvorum.host=127.0.0.1",
                "-Dvertx.kvorum.timeoutMs=30s",
                "-Dvertx.kvorum.node=" + JsonObject.of("node.dataDir", directory.toString(), "http.port", 0),
                "-cp",
                "target/vertx-" + version + "/*" + File.pathSeparator + others));
        command.addAll(List.of(main));
        Process member = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(member.waitFor(2, TimeUnit.MINUTES))
                    .as("the end of: %s", Files.readString(log))
                    .isTrue();
            return Files.readString(log);
        } finally {
            member.destroyForcibly();
        }
    }

    /** Uses the event bus and shared data, and ends the process. */
    public static final class Job extends VerticleBase {
        @Override
        public Future<?> start() {
            System.out.println(Vertx.class.getProtectionDomain().getCodeSource());
            return vertx.eventBus()
                    .request("echo", "")
                    .onFailure(System.out::println)
                    .transform(none -> vertx.eventBus()
                            .consumer("echo", message -> message.reply(message.body()))
                            .completion())
                    .compose(registered -> vertx.sharedData()
                            .withLock("job", () -> vertx.eventBus().request("echo", "echoed under a lock")))
                    .onSuccess(reply -> {
                        System.out.println(reply.body());
                        context.runOnContext(deployed -> new Thread(() -> System.exit(0)).start());
                    });
        }

        @Override
        public Future<?> stop() {
            return vertx.sharedData()
                    .getCounter("stops")
                    .compose(Counter::incrementAndGet)
                    .onSuccess(count -> System.out.println("The job has stopped with " + count));
        }
    }

    /** Not even clustered. */
    public static final class Plain {
        private Plain() {}

        public static void main(String[] arguments) {
            Vertx.vertx().close();
        }
    }
}
