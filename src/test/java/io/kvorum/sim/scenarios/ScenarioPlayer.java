package io.kvorum.sim.scenarios;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.request.ETags;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteRequest;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.moves.MoveScript;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Value;
import io.kvorum.version.WriteId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Runs the commands of a scenario in a simulated cluster. Indented lines are the output of the command above them, and
 * {@code #} begins a comment.
 *
 * <pre>
 * cluster 3                 starts node1 to node3, and waits until they are idle
 * put KEY VALUE at NODE     writes, and waits for the response; "and" joins writes that overlap
 * add KEY AMOUNT at NODE    the same for an add. Both take these words at their end:
 *   if-absent                 If-None-Match: *
 *   id=CLIENT                 the client's write id, which is the same whenever it is named
 *   first                     this is the first attempt with that id
 *   lost                      the response does not reach the client
 * advance 200ms             lets time pass
 * start node4               starts a node that asks node1 to join, and delivers nothing yet
 * deliver until Elect       delivers calls, and stops before the first that begins with this text
 * settle 4                  waits until node1 to node4 are the members, and idle
 * replicas KEY              shows the key's replicas in preference order, and what each holds
 * </pre>
 */
final class ScenarioPlayer {
    /** After so long, new nodes have told each other all about themselves. */
    private static final long INTRODUCED_MILLIS = 2_000;

    private final Transcript transcript = new Transcript();
    private final Map<String, WriteId> ids = new HashMap<>();
    private MoveScript script;
    private SteppedNetwork network;
    private int openRequests;

    private ScenarioPlayer() {}

    /** Returns the scenario with the output that its commands have now. */
    static String play(List<String> lines) {
        ScenarioPlayer player = new ScenarioPlayer();
        for (String line : lines) {
            if (!line.startsWith(" ")) {
                player.transcript.copy(line);
                if (!line.isEmpty() && !line.startsWith("#")) {
                    player.run(line);
                }
            }
        }
        return player.transcript.toString();
    }

    private void run(String command) {
        List<String> words = List.of(command.split(" "));
        switch (words.get(0)) {
            case "cluster" -> found(Integer.parseInt(words.get(1)));
            case "put", "add" -> write(List.of(command.split(" and ")));
            case "advance" -> advance(Long.parseLong(words.get(1).replace("ms", "")));
            case "start" -> script.launch(Integer.parseInt(words.get(1).replace("node", "")));
            case "deliver" -> network.deliverUntil(words.get(2));
            case "settle" -> settle(Integer.parseInt(words.get(1)));
            case "replicas" -> showReplicas(words.get(1));
            default -> throw new IllegalArgumentException("Unknown command: " + command);
        }
    }

    private void found(int nodes) {
        script = MoveScript.of(nodes);
        network = new SteppedNetwork(script, transcript);
        transcript.leaveOut(() -> advance(INTRODUCED_MILLIS));
    }

    private void advance(long millis) {
        long end = nanosIn(millis);
        network.drain(() -> nanosIn(0) >= end);
    }

    private long nanosIn(long millis) {
        return script.cluster().time().nowNanos() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private void write(List<String> commands) {
        for (String command : commands) {
            send(List.of(command.split(" ")));
            script.pass(SteppedNetwork.STEP_MILLIS);
        }
        network.drain(() -> openRequests == 0);
    }

    private void send(List<String> words) {
        SimNode node = script.cluster().node(words.get(4));
        RequestOptions options = RequestOptions.NONE;
        for (String word : words.subList(5, words.size())) {
            options = withWord(options, word, node);
        }
        long deadline = nanosIn(SimSettings.TIMEOUT_MILLIS);
        WriteRequest request = words.get(0).equals("add")
                ? WriteRequest.ofPatch(
                        words.get(1), options.with(RequestFields.ADD, Long.valueOf(words.get(2))), deadline, false)
                : new WriteRequest(words.get(1), Value.text(words.get(2)), options, deadline, false);
        transcript.message("client", node.id(), MessageText.ofWrite(request));
        openRequests++;
        node.receive(
                new CoordinatorMessages.Write(request),
                SimSettings.TIMEOUT_MILLIS,
                answer -> {
                    openRequests--;
                    transcript.message(
                            node.id(),
                            "client",
                            MessageText.ofAnswer(answer) + (words.contains("lost") ? " (lost)" : ""));
                },
                () -> {
                    throw new AssertionError(node.id() + " stopped during " + words);
                });
    }

    private RequestOptions withWord(RequestOptions options, String word, SimNode node) {
        if (word.startsWith("id=")) {
            HybridTimestamp now = HybridTimestamp.ofMillis(node.clock().wallMillis());
            return options.with(
                    RequestFields.ID, ids.computeIfAbsent(word.substring(3), client -> new WriteId(now, client)));
        }
        return switch (word) {
            case "if-absent" -> options.with(RequestFields.IF_NONE_MATCH, ETags.ANY);
            case "first" -> options.with(RequestFields.FIRST, true);
            case "lost" -> options;
            default -> throw new IllegalArgumentException("Unknown word in a write: " + word);
        };
    }

    private void settle(int nodes) {
        int[] members = IntStream.rangeClosed(1, nodes).toArray();
        network.drain(() -> script.areAtRest(members));
    }

    private void showReplicas(String key) {
        for (SimNode node : script.cluster().replicas(script.node(1).process().topology(), key)) {
            transcript.output(node.id() + " holds " + MessageText.ofState(node.state(key)));
        }
    }
}
