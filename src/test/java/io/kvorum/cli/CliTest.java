package io.kvorum.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.server.ServerLauncher;
import io.kvorum.cli.terminal.Console;
import io.kvorum.client.FakeHttpNode;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs commands in this process against a fake node, with their streams caught. */
@ExtendWith(VertxExtension.class)
public abstract class CliTest {
    private static Vertx vertx;
    protected FakeHttpNode node;
    protected byte[] stdin = new byte[0];

    @BeforeAll
    static void shareVertx(Vertx provided) {
        vertx = provided;
    }

    /** As {@link Main#main} does. On Windows, picocli takes any stream for a terminal if {@code TERM} is set. */
    @BeforeAll
    static void turnColoursOff() {
        System.setProperty("picocli.ansi", "false");
    }

    @BeforeEach
    void startNode() {
        node = FakeHttpNode.start(vertx);
    }

    protected FakeHttpNode anotherNode() {
        return FakeHttpNode.start(vertx);
    }

    /** Runs a command with {@code KVORUM_SERVER} set to the fake node. */
    protected Outcome run(String... args) {
        return run(Map.of("KVORUM_SERVER", node.endpoint()), args);
    }

    protected Outcome run(Map<String, String> env, String... args) {
        return run(serverArgs -> 0, env, args);
    }

    protected Outcome run(ServerLauncher launcher, Map<String, String> env, String... args) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Console console = Console.of(new ByteArrayInputStream(stdin), out, err, env);
        int exit = Main.create(launcher).run(console, args);
        return new Outcome(exit, out.toByteArray(), err.toString(StandardCharsets.UTF_8));
    }

    /** How a command ended. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Outcome(int exit, byte[] bytes, String err) {
        public String out() {
            return new String(bytes, StandardCharsets.UTF_8);
        }

        public List<String> lines() {
            return out().lines().toList();
        }

        public Outcome succeeded() {
            assertThat(err).isEmpty();
            assertThat(exit).isZero();
            return this;
        }

        /** Failed with one line on stderr, and nothing but {@code kvorum: ... (code)}. */
        public Outcome failed(int expectedExit, String code) {
            assertThat(err).startsWith("kvorum: ").endsWith(" (" + code + ")\n");
            assertThat(new ArrayList<>(err.lines().toList())).hasSize(1);
            assertThat(exit).isEqualTo(expectedExit);
            return this;
        }
    }
}
