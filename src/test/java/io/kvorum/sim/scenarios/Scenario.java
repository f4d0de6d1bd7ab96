package io.kvorum.sim.scenarios;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.failure.KvorumException;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.request.QuorumResult;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.WriteAnswer;
import io.kvorum.testing.Keys;
import io.kvorum.testing.Requests;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Record;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Runs a text script against a {@link ScenarioCluster}. Each line is a command, optionally followed by {@code ->} and its expected
 * output. A {@code #} starts a comment. The commands are:
 *
 * <pre>
 * cluster node1 node2 node3 n=3 w=2 r=2 [conflicts=siblings] [repair=blocking]
 * key k on node1 node2 node3         defines k as a key with this preference list
 * down|up|pause|resume|mute|restart node3    a node that goes down is killed, and loses its hints
 * cut node1 node2 | node3            partitions the network
 * heal                               removes all of the faults above
 * full|free node3                    fills or frees the node's disk
 * skew node3 +1500ms                 sets the offset of the node's wall clock
 * advance 500ms
 * put k v1 at node1 [w=1] [with=c1]  -> ok acked=2 | 503 write_quorum_unavailable
 * delete k at node1 [w=1] [with=c1]  -> ok
 * get k at node3 [r=1] [keep=c1]     -> v1 | not found | v1 v2 | 503 read_quorum_unavailable
 * replica node3 k                    -> v1 | v1 v2 | tombstone | nothing
 * waiting at node1 for node3         -> 1
 * count repaired node3               -> 1
 * agree k                            asserts that the replicas of k have converged
 * </pre>
 *
 * <p>Any fields of the quorum result may follow {@code ok} or the values: {@code acked=2 by=node1,node2
 * asked=3 strict=false}.
 */
final class Scenario {
    private static final Pattern WHITESPACE = Pattern.compile("\\s+");

    /** The real key behind each alias that a {@code key} command has defined. */
    private final Map<String, String> keys = new TreeMap<>();

    /** The contexts that reads have saved with {@code keep=}, by name. */
    private final Map<String, ContextToken> contexts = new TreeMap<>();

    private ScenarioCluster cluster;

    /** A parsed command: its positional words and its {@code name=value} options. */
    private record Command(List<String> words, Map<String, String> options) {
        static Command of(String text) {
            List<String> words = new ArrayList<>();
            Map<String, String> options = new LinkedHashMap<>();
            for (String token : WHITESPACE.split(text.strip(), -1)) {
                int equals = token.indexOf('=');
                if (equals > 0) {
                    options.put(token.substring(0, equals), token.substring(equals + 1));
                } else {
                    words.add(token);
                }
            }
            return new Command(words, options);
        }

        String word(int index) {
            return words.get(index);
        }

        /** Returns the word that follows the marker. */
        String after(String marker) {
            return words.get(words.indexOf(marker) + 1);
        }

        QuorumLevel level(String option) {
            String given = options.get(option);
            return given == null ? null : QuorumLevel.parse(given);
        }
    }

    /**
     * Runs a script.
     *
     * @param name the script's name, for failure messages
     * @throws AssertionError if a line fails or its output is not the expected one
     */
    static void runScript(String name, List<String> lines) {
        Scenario scenario = new Scenario();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).replaceFirst("#.*", "").strip();
            if (!line.isEmpty()) {
                scenario.runLine(name + ":" + (i + 1), line);
            }
        }
    }

    private void runLine(String location, String line) {
        int arrow = line.indexOf("->");
        String expected = arrow < 0 ? "" : line.substring(arrow + 2).strip();
        String actual;
        try {
            actual = run(Command.of(arrow < 0 ? line : line.substring(0, arrow)), expected);
        } catch (RuntimeException e) {
            throw new AssertionError(location + ": \"" + line + "\" could not be run: " + e, e);
        }
        if (!actual.equals(expected)) {
            throw new AssertionError(location + ": \"" + line + "\" found \"" + actual + "\"");
        }
    }

    private String run(Command command, String expected) {
        switch (command.word(0)) {
            case "put" -> {
                return write(command, command.word(2), expected);
            }
            case "delete" -> {
                return write(command, null, expected);
            }
            case "get" -> {
                return read(command, expected);
            }
            case "replica" -> {
                Record stored = cluster.stored(command.word(1), key(command.word(2)));
                return stored == null ? "nothing" : format(stored.versioned());
            }
            case "waiting" -> {
                return Integer.toString(cluster.pendingHints(command.after("at"), command.after("for")));
            }
            case "count" -> {
                return Long.toString(cluster.count(command.word(1), command.word(2)));
            }
            case "agree" -> requireConvergence(key(command.word(1)));
            default -> arrange(command);
        }
        return "";
    }

    private void arrange(Command command) {
        switch (command.word(0)) {
            case "cluster" -> cluster = clusterOf(command);
            case "key" -> keys.put(command.word(1), Keys.withReplicas(cluster.ring(), names(command, 3)));
            case "down" -> cluster.kill(command.word(1));
            case "up" -> cluster.start(command.word(1));
            case "pause" -> cluster.node(command.word(1)).pause();
            case "resume" -> cluster.node(command.word(1)).resume();
            case "mute" -> cluster.mute(command.word(1));
            case "restart" -> cluster.restart(command.word(1));
            case "cut" -> partition(command);
            case "heal" -> cluster.heal();
            case "full" -> cluster.node(command.word(1)).disk().setCapacity(0);
            case "free" -> cluster.node(command.word(1)).disk().setCapacity(Long.MAX_VALUE);
            case "skew" -> cluster.node(command.word(1)).clock().setOffset(millis(command.word(2)));
            case "advance" -> cluster.advance(millis(command.word(1)));
            default -> throw new IllegalArgumentException("no such command");
        }
    }

    private static String[] names(Command command, int from) {
        return command.words().subList(from, command.words().size()).toArray(String[]::new);
    }

    private static ScenarioCluster clusterOf(Command command) {
        Map<String, String> options = command.options();
        QuorumSpec spec = new QuorumSpec(
                Integer.parseInt(options.getOrDefault("n", "3")),
                Integer.parseInt(options.getOrDefault("w", "2")),
                Integer.parseInt(options.getOrDefault("r", "2")));
        JsonObject config = JsonObject.of(
                "conflicts",
                options.getOrDefault("conflicts", "lww"),
                "repair",
                options.getOrDefault("repair", "async"));
        return new ScenarioCluster(names(command, 1).length, spec, config);
    }

    private void partition(Command command) {
        int bar = command.words().indexOf("|");
        cluster.partition(
                command.words().subList(1, bar),
                command.words().subList(bar + 1, command.words().size()));
    }

    private static long millis(String text) {
        if (!text.endsWith("ms")) {
            throw new IllegalArgumentException("expected a duration such as 500ms");
        }
        return Long.parseLong(text.substring(0, text.length() - 2));
    }

    /** Resolves a key alias. A name that no {@code key} command has defined is used literally. */
    private String key(String name) {
        return keys.getOrDefault(name, name);
    }

    private ContextToken context(Command command) {
        String name = command.options().get("with");
        if (name != null && !contexts.containsKey(name)) {
            throw new IllegalArgumentException("no get kept the context " + name);
        }
        return name == null ? null : contexts.get(name);
    }

    private String write(Command command, String text, String expected) {
        Value value = text == null ? null : Value.text(text);
        Future<WriteAnswer> write = cluster.call(
                command.after("at"),
                deadline -> new CoordinatorMessages.Write(Requests.write(
                        key(command.word(1)), value, context(command), command.level("w"), deadline, false)));
        return write.failed()
                ? format(write.cause())
                : "ok" + formatQuorumResult("acked", write.result().quorumResult(), expected);
    }

    private String read(Command command, String expected) {
        Future<ReadAnswer> read = cluster.call(
                command.after("at"),
                deadline -> new CoordinatorMessages.Read(
                        Requests.read(key(command.word(1)), command.level("r"), deadline)));
        if (read.failed()) {
            return format(read.cause());
        }
        Versioned versioned = read.result().versioned();
        if (command.options().containsKey("keep")) {
            contexts.put(command.options().get("keep"), ContextToken.of(versioned));
        }
        String values = versioned.values().isEmpty() ? "not found" : format(versioned);
        return values + formatQuorumResult("answered", read.result().quorumResult(), expected);
    }

    /** Formats only those fields of the quorum result that the expected output names, in the same order. */
    private static String formatQuorumResult(String countField, QuorumResult quorumResult, String expected) {
        StringBuilder output = new StringBuilder();
        for (String name : Command.of(expected).options().keySet()) {
            Object value = name.equals(countField)
                    ? quorumResult.nodes().size()
                    : switch (name) {
                        case "by" -> String.join(",", new TreeSet<>(quorumResult.nodes()));
                        case "asked" -> quorumResult.asked();
                        case "required" -> quorumResult.required();
                        case "strict" -> quorumResult.strict();
                        default -> throw new IllegalArgumentException("a quorum result has no field " + name);
                    };
            output.append(' ').append(name).append('=').append(value);
        }
        return output.toString();
    }

    private static String format(Throwable failure) {
        return failure instanceof KvorumException known
                ? known.code().status() + " " + known.code().code()
                : failure.toString();
    }

    private static String format(Versioned versioned) {
        Set<String> siblings = new TreeSet<>();
        for (Sibling sibling : versioned.siblings()) {
            siblings.add(sibling.isTombstone() ? "tombstone" : sibling.value().asText());
        }
        return String.join(" ", siblings);
    }

    private void requireConvergence(String key) {
        Map<String, Record> stored = cluster.replicas(key);
        if (stored.values().stream().distinct().count() != 1) {
            throw new IllegalStateException("the replicas differ: " + stored);
        }
    }
}
