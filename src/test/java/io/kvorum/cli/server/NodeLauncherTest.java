package io.kvorum.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode.Exit;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class NodeLauncherTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int check(String port) {
        return new NodeLauncher(new PrintWriter(out), new PrintWriter(err))
                .run(new ServerArgs(
                        Optional.empty(), new TreeMap<>(Map.of("http.port", port)), false, true, false, Map.of()));
    }

    @Test
    void a_process_that_nobody_could_ask_is_not_started() {
        assertThat(check("-1")).isEqualTo(Exit.USAGE);
        assertThat(err.toString())
                .contains("http.port must be between 0 and 65535, got -1; only an embedded node")
                .contains("the node was not started");
        assertThat(check("0")).isEqualTo(Exit.OK);
        assertThat(out.toString()).contains("The configuration is valid");
    }
}
