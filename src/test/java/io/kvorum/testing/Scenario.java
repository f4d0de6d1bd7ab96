package io.kvorum.testing;

import io.kvorum.failure.KvorumException;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.RepairMode;
import io.kvorum.request.QuorumResult;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.WriteAnswer;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Record;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Runs a text script against a {@link SimulatedCluster}. Each line is a command, optionally followed by {@code ->} and its expected
 * output. A {@code #} starts a comment. The commands are:
 *
 * <pre>
 * cluster node1 node2 node3 n=3 w=2 r=2 [conflicts=siblings] [repair=blocking]
 * key k on node1 node2 node3         defines k as a key with this preference list
 * down|up|pause|resume|mute|restart node3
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
public final class Scenario {
    private static final Pattern WHITESPACE = Pattern.compile("\\s+");

    /** The real key behind each alias that a {@code key} command has defined. */
    private final Map<String, String> keys = new TreeMap<>();

    /** The contexts that reads have saved with {@code keep=}, by name. */
    private final Map<String, ContextToken> contexts = new TreeMap<>();

    private SimulatedCluster cluster;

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
    public static void runScript(String name, List<String> lines) {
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
                Record stored = cluster.store(command.word(1)).get(key(command.word(2)));
                return stored == null ? "nothing" : format(stored.versioned());
            }
            case "waiting" -> {
                return Integer.toString(cluster.pendingHints(command.after("at"), command.after("for")));
            }
            case "count" -> {
                return Long.toString(cluster.events().count(command.word(1) + " " + command.word(2)));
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
            case "down" -> cluster.firewall().down(command.word(1));
            case "up" -> cluster.firewall().up(command.word(1));
            case "pause" -> cluster.firewall().pause(command.word(1));
            case "resume" -> cluster.firewall().resume(command.word(1));
            case "mute" -> cluster.firewall().mute(command.word(1));
            case "restart" -> cluster.restart(command.word(1));
            case "cut" -> partition(command);
            case "heal" -> cluster.firewall().heal();
            case "full" -> cluster.store(command.word(1)).setDiskFull(true);
            case "free" -> cluster.store(command.word(1)).setDiskFull(false);
            case "skew" -> cluster.store(command.word(1)).setClockOffset(millis(command.word(2)));
            case "advance" -> cluster.time().advance(millis(command.word(1)));
            default -> throw new IllegalArgumentException("no such command");
        }
    }

    private static String[] names(Command command, int from) {
        return command.words().subList(from, command.words().size()).toArray(String[]::new);
    }

    private static SimulatedCluster clusterOf(Command command) {
        Map<String, String> options = command.options();
        QuorumSpec spec = new QuorumSpec(
                Integer.parseInt(options.getOrDefault("n", "3")),
                Integer.parseInt(options.getOrDefault("w", "2")),
                Integer.parseInt(options.getOrDefault("r", "2")));
        String conflicts = options.getOrDefault("conflicts", "lww");
        String repair = options.getOrDefault("repair", "async");
        return new SimulatedCluster(
                List.of(names(command, 1)),
                spec,
                ConflictPolicy.valueOf(conflicts.toUpperCase(Locale.ROOT)),
                RepairMode.valueOf(repair.toUpperCase(Locale.ROOT)),
                new SeededEntropy(1));
    }

    private void partition(Command command) {
        int bar = command.words().indexOf("|");
        cluster.firewall()
                .partition(List.of(
                        command.words().subList(1, bar),
                        command.words().subList(bar + 1, command.words().size())));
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
        Future<WriteAnswer> write = cluster.await(
                cluster.write(command.after("at"), key(command.word(1)), text, context(command), command.level("w")));
        return write.failed()
                ? format(write.cause())
                : "ok" + formatQuorumResult("acked", write.result().quorumResult(), expected);
    }

    private String read(Command command, String expected) {
        Future<ReadAnswer> read =
                cluster.await(cluster.read(command.after("at"), key(command.word(1)), command.level("r")));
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
