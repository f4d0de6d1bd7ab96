package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import io.kvorum.testing.Program;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
@Tag("deploy")
class NginxHealthTest {
    private final List<HttpServer> nodes = new ArrayList<>();
    private volatile List<Integer> statuses;
    private Path file;
    private String original;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        assumeTrue(Program.isInstalled("curl"), "There is no curl on the PATH");
        original = Files.readString(Path.of("deploy/nginx.conf"));
        for (int i : List.of(0, 1, 2)) {
            HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            node.createContext("/health/usable", probe -> probe.sendResponseHeaders(statuses.get(i), -1));
            node.start();
            nodes.add(node);
            original = original.replace(
                    ":" + (8080 + i) + " ", ":" + node.getAddress().getPort() + " ");
        }
        file = Files.writeString(directory.resolve("nginx.conf"), original);
    }

    @AfterEach
    void stop() {
        nodes.forEach(node -> node.stop(0));
    }

    private Program.Result probe(String reload, Integer... answers) throws Exception {
        statuses = List.of(answers);
        return Program.run("deploy/nginx-health", file.toString(), reload, "reloaded");
    }

    @Test
    void sick_node_is_taken_out_once_and_comes_back_when_no_other_is_better() throws Exception {
        assertThat(probe("echo", 200, 503, 200).output()).contains("reloaded");
        assertThat(Files.readAllLines(file))
                .filteredOn(line -> line.contains(" down;"))
                .singleElement()
                .asString()
                .contains(":" + nodes.get(1).getAddress().getPort());
        assertThat(probe("echo", 200, 503, 200).output()).isEmpty();

        assertThat(probe("echo", 503, 503, 503).output()).contains("reloaded");
        assertThat(file).hasContent(original);
    }

    @Test
    void failed_reload_leaves_the_file_as_it_was() throws Exception {
        assertThat(probe("false", 200, 503, 200).status()).isEqualTo(1);
        assertThat(file).hasContent(original);
    }
}
