package io.kvorum.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs a real nginx on a free loopback port. If nginx is not on the {@code PATH}, the test is skipped, or fails if
 * {@code REQUIRE_NGINX=1} is set.
 */
public final class Nginx implements AutoCloseable {
    private final int port = FreePorts.allocate(1).get(0);
    private final Process process;

    private Nginx(Path parent, String configuration) throws IOException {
        boolean installed = Program.isInstalled("nginx");
        if ("1".equals(System.getenv("REQUIRE_NGINX"))) {
            assertThat(installed).as("REQUIRE_NGINX=1: is nginx there").isTrue();
        }
        assumeTrue(installed, "There is no nginx on the PATH");

        Path directory = Files.createTempDirectory(parent, "nginx");
        String localTempPaths = Stream.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
                .map(name -> name + "_temp_path " + name + ";")
                .collect(Collectors.joining(" ", "\nhttp { access_log off; ", ""));
        Path file = Files.writeString(
                directory.resolve("nginx.conf"),
                configuration.replace("\nhttp {", localTempPaths).replace("127.0.0.1:8000;", address() + ";"));
        Path log = directory.resolve("nginx.log");
        String foregroundDirectives = "daemon off; master_process off; pid nginx.pid; error_log stderr;";
        process = new ProcessBuilder("nginx", "-p", directory + "/", "-c", file.toString(), "-g", foregroundDirectives)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        // nginx writes its pid file once it is listening.
        await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(30))
                .until(() -> !process.isAlive() || Files.exists(directory.resolve("nginx.pid")));
        assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
    }

    /** Starts nginx with {@code deploy/nginx.conf} in front of three upstreams, each given as {@code host:port}. */
    public static Nginx withShippedConfig(Path directory, String first, String second, String third)
            throws IOException {
        return new Nginx(
                directory,
                Files.readString(Path.of("deploy/nginx.conf"))
                        .replace("127.0.0.1:8080 ", first + " ")
                        .replace("127.0.0.1:8081 ", second + " ")
                        .replace("127.0.0.1:8082 ", third + " "));
    }

    /** Starts nginx with its default settings, and the given directives in {@code location /}. */
    public static Nginx withDirectives(Path directory, String directives) throws IOException {
        return new Nginx(
                directory, "events {}\nhttp { server { listen 127.0.0.1:8000; location / { " + directives + " } } }");
    }

    public int port() {
        return port;
    }

    public String address() {
        return "127.0.0.1:" + port;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
