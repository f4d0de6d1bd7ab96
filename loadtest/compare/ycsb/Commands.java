import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.codehaus.jackson.JsonGenerator;
import org.codehaus.jackson.map.ObjectMapper;

/**
 * Obeys the standard input, and answers each line with one of JSON. One process serves all rows, so that they measure compiled code.
 *
 * <pre>
 * connect
 * prepare row=NAME workload=KIND callers=N ...
 * run row=NAME millis=N
 * </pre>
 */
final class Commands {
    private final ObjectMapper json = new ObjectMapper().configure(JsonGenerator.Feature.ESCAPE_NON_ASCII, true);
    private final Map<String, Workloads.Workload> rows = new HashMap<>();
    private final Supplier<StoreClient> connector;
    private Workloads workloads;

    private Commands(Supplier<StoreClient> connector) {
        this.connector = connector;
    }

    /** Ends the process, which the threads of a client would keep alive. */
    static void serve(Supplier<StoreClient> connector) {
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            Commands commands = new Commands(connector);
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                System.out.println(commands.json.writeValueAsString(commands.obey(line.split(" "))));
            }
        } catch (Throwable e) {
            e.printStackTrace();
            System.exit(1);
        }
        System.exit(0);
    }

    private Map<String, Object> obey(String[] words) throws Exception {
        Map<String, String> arguments = new HashMap<>();
        for (int i = 1; i < words.length; i++) {
            String[] pair = words[i].split("=", 2);
            arguments.put(pair[0], pair[1]);
        }
        switch (words[0]) {
            case "connect" -> workloads = new Workloads(connector);
            case "prepare" -> rows.put(arguments.get("row"), workloads.prepare(arguments));
            case "run" -> {
                Round round = new Round(Duration.ofMillis(Long.parseLong(arguments.get("millis"))));
                return rows.get(arguments.get("row")).run(round).figures();
            }
            default -> throw new IllegalArgumentException("unknown command: " + words[0]);
        }
        return Map.of();
    }
}
