package io.kvorum.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.kvorum.cli.server.Logging;
import io.kvorum.cli.terminal.Console;
import io.kvorum.config.LogFormat;
import io.kvorum.runtime.PlainJson;
import io.kvorum.testing.Java;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A JVM's line separator is fixed at its start, so this takes a process. */
class LineEndsTest extends CliTest {
    @Test
    void lines_end_with_lf_where_the_system_uses_crlf_and_values_keep_their_own() throws Exception {
        node.store("a", "one\r\ntwo\r");
        node.store("b", "three");
        Process process = new ProcessBuilder(Java.shortLived(
                        "-Dline.separator=\r\n",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Printer.class.getName(),
                        node.endpoint()))
                .redirectErrorStream(true)
                .start();
        String printed = new String(process.getInputStream().readAllBytes(), UTF_8);

        assertThat(process.waitFor()).as(printed).isZero();
        String values = "one\r\ntwo\r\na\tone\\u000d\\ntwo\\u000d\nb\tthree\n";
        assertThat(printed).contains(values, "{\n  \"count\" : 2\n}\n", "\nOptions:\n", "broken\n");
        assertThat(printed.replace(values, "")).doesNotContain("\r", "\\u000d");
    }

    /** Prints each kind of output. */
    static final class Printer {
        private Printer() {}

        public static void main(String[] args) {
            Main.startLightly();
            Console console = Console.of(System.in, System.out, System.err, Map.of("KVORUM_SERVER", args[0]));
            Main kvorum = Main.create(server -> 0);
            kvorum.run(console, "get", "a");
            kvorum.run(console, "list", "--values");
            kvorum.run(console, "count", "-o", "json");
            kvorum.run(console, "get", "--help");
            console.outWriter().println("a line");
            console.print(PlainJson.encodePrettily(JsonObject.of("a", 1)).getBytes(UTF_8));
            LoggerContext log = new LoggerContext();
            LoggingEvent event =
                    new LoggingEvent("", log.getLogger("kvorum"), Level.WARN, "broken", new Exception("why"), null);
            console.print(Logging.encoder(log, LogFormat.TEXT).encode(event));
            System.exit(0);
        }
    }
}
