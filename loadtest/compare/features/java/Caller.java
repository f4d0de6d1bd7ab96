import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.Map;
import java.util.stream.LongStream;
import org.slf4j.LoggerFactory;

/** The callers in Java: {@code Caller CLIENT ADDRESS}. lib/features_callers.py describes what they are asked. */
public final class Caller {
    private final Calls calls;
    private Row row;
    private Calls.Call call;

    private Caller(Calls calls) {
        this.calls = calls;
    }

    /** For the event bus, the address is the configuration of the node that runs in this process. */
    public static void main(String[] args) {
        // Without a configuration, Logback writes its debug lines to the standard output.
        PrintStream answers = System.out;
        System.setOut(System.err);
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.WARN);
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            Caller caller = new Caller(connect(args[0], args[1]));
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                answers.write(Row.JSON.writeValueAsBytes(caller.obey(Row.JSON.readTree(line))));
                answers.println();
            }
        } catch (Throwable e) {
            e.printStackTrace();
            System.exit(1);
        }
        // The threads of a client would keep the process alive.
        System.exit(0);
    }

    private static Calls connect(String client, String address) {
        return switch (client) {
            case "java" -> new KvorumCalls(address);
            case "vertx" -> VertxCalls.overHttp(address);
            case "bus" -> VertxCalls.withEmbeddedNode(address);
            case "jedis" -> new JedisCalls(Integer.parseInt(address));
            default -> throw new IllegalArgumentException("unknown client: " + client);
        };
    }

    private Map<String, Object> obey(JsonNode command) {
        try {
            if (!command.has("prepare")) {
                return repeat(command.get("seconds").asDouble());
            }
            row = new Row(command.get("prepare"));
            call = calls.prepare(row);
            return Map.of();
        } catch (Exception | LinkageError failure) {
            return Map.of("failure", failure.toString());
        }
    }

    private Map<String, Object> repeat(double seconds) throws Exception {
        LongStream.Builder nanos = LongStream.builder();
        long end = System.nanoTime() + (long) (1e9 * seconds);
        try {
            do {
                long began = System.nanoTime();
                call.run();
                nanos.add(System.nanoTime() - began);
            } while (System.nanoTime() - end < 0);
        } finally {
            for (AutoCloseable resource : row.resources) {
                resource.close();
            }
        }
        long[] sorted = nanos.build().sorted().toArray();
        return Map.of("calls", sorted.length, "median_seconds", sorted[sorted.length / 2] / 1e9);
    }
}
