package io.kvorum.sim.scenarios;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.request.ETags;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteRequest;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.moves.MoveScript;
import io.kvorum.testing.Requests;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Value;
import io.kvorum.version.WriteId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Runs the commands of a scenario in a simulated cluster. Indented lines are the output of the command above them, and
 * {@code #} begins a comment.
 *
 * <pre>
 * cluster 3                 starts node1 to node3, and waits until they are idle
 *   purging                   tombstones are purged after a minute
 * put KEY VALUE at NODE     writes, and waits for the response; "and" joins writes that overlap
 * add KEY AMOUNT at NODE    the same for an add. Both take these words at their end:
 *   if-absent                 If-None-Match: *
 *   id=CLIENT                 the client's write id, which is the same whenever it is named
 *   first                     this is the first attempt with that id
 *   lost                      the response does not reach the client
 * delete KEY at NODE        deletes, and waits for the response
 * advance 200ms             advances virtual time
 * start node4               starts a node, and delivers nothing yet. A new node asks node1 to join
 * kill node2                cuts the node's power
 * wipe node2                replaces the disk of a node that is down with an empty one
 * copy node2                copies the node's files; "restore node2" puts them back while it is down
 * follow node2 Fetch Purge  from now on shows only these calls of this node, and what happens inside it
 * quietly COMMAND           runs the command without showing its output
 * await removal of KEY      waits until no running node has a record of the key; "at NODE" waits for one node
 * await cleanup             waits until all members know that none holds the keys of others
 * deliver until Elect       delivers calls, and stops before the first that begins with this text
 * settle 4                  waits until node1 to node4 are the members, and idle
 * replicas KEY              shows the key's replicas in preference order, and what each holds
 * </pre>
 */
final class ScenarioPlayer {
    /** The time that new nodes need to finish their initial gossip. */
    private static final long INITIAL_GOSSIP_MILLIS = 2_000;

    private final Transcript transcript = new Transcript();
    /** The write id of each client that the scenario names. */
    private final Map<String, WriteId> ids = new HashMap<>();
    /** The files saved by the command {@code copy}, by node id. */
    private final Map<String, Map<String, byte[]>> copies = new HashMap<>();

    private MoveScript script;
    private SteppedNetwork network;
    private int requestsInFlight;

    private ScenarioPlayer() {}

    /** Runs a scenario, and returns its text with the expected output replaced by the actual output. */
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
            case "cluster" -> bootstrap(Integer.parseInt(words.get(1)), words.contains("purging"));
            case "put", "add", "delete" -> write(List.of(command.split(" and ")));
            case "advance" -> advance(Long.parseLong(words.get(1).replace("ms", "")));
            case "start" -> script.launch(Integer.parseInt(words.get(1).replace("node", "")));
            case "kill" -> node(words.get(1)).losePower();
            case "wipe" -> node(words.get(1)).wipe();
            case "copy" -> copy(node(words.get(1)));
            case "restore" -> node(words.get(1)).restore(copies.get(words.get(1)), false);
            case "follow" ->
                network.follow(
                        new NodeTracer(node(words.get(1)), Set.copyOf(words.subList(2, words.size())), transcript));
            case "quietly" -> transcript.suppressOutput(() -> run(command.substring("quietly ".length())));
            case "await" -> network.drain(condition(words));
            case "deliver" -> network.deliverUntil(words.get(2));
            case "settle" -> settle(Integer.parseInt(words.get(1)));
            case "replicas" -> showReplicas(words.get(1));
            default -> throw new IllegalArgumentException("Unknown command: " + command);
        }
    }

    private SimNode node(String id) {
        return script.cluster().node(id);
    }

    private void copy(SimNode node) {
        copies.put(node.id(), node.copyFiles());
        transcript.output(node.id() + " is at incarnation "
                + NodeTracer.ofIncarnation(node.process()
                        .coordinator()
                        .members()
                        .incarnationMonitor()
                        .incarnations()
                        .own()));
    }

    private BooleanSupplier condition(List<String> words) {
        List<SimNode> nodes = words.contains("at")
                ? List.of(node(words.get(5)))
                : script.cluster().running();
        return switch (words.get(1)) {
            case "cleanup" -> script.cluster()::haveAllCleanedUp;
            case "removal" -> () -> nodes.stream().allMatch(node -> node.storedRecord(words.get(3)) == null);
            default -> throw new IllegalArgumentException("Unknown condition: " + words);
        };
    }

    private void bootstrap(int nodes, boolean purges) {
        script = purges ? MoveScript.purging(nodes) : MoveScript.of(nodes);
        network = new SteppedNetwork(script, transcript);
        transcript.suppressOutput(() -> advance(INITIAL_GOSSIP_MILLIS));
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
            script.advance(SteppedNetwork.STEP_MILLIS);
        }
        network.drain(() -> requestsInFlight == 0);
    }

    private void send(List<String> words) {
        int at = words.indexOf("at");
        SimNode node = node(words.get(at + 1));
        RequestOptions options = RequestOptions.NONE;
        for (String word : words.subList(at + 2, words.size())) {
            options = withWord(options, word, node);
        }
        long deadline = nanosIn(SimSettings.TIMEOUT_MILLIS);
        Value value = words.get(0).equals("put") ? Value.text(words.get(2)) : null;
        WriteRequest request = words.get(0).equals("add")
                ? WriteRequest.patch(
                        words.get(1), options.with(RequestFields.ADD, Long.valueOf(words.get(2))), deadline)
                : Requests.write(words.get(1), value, options, deadline, false);
        transcript.message("client", node.id(), MessageText.ofWrite(request));
        requestsInFlight++;
        node.receive(
                new CoordinatorMessages.Write(request),
                SimSettings.TIMEOUT_MILLIS,
                response -> {
                    requestsInFlight--;
                    transcript.message(
                            node.id(),
                            "client",
                            MessageText.ofWriteResponse(response) + (words.contains("lost") ? " (lost)" : ""));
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
        network.drain(() -> script.areStable(members));
    }

    private void showReplicas(String key) {
        for (SimNode node : script.cluster().replicas(script.node(1).process().topology(), key)) {
            transcript.output(node.id()
                    + (node.isRunning() ? " holds " + MessageText.ofState(node.storedState(key)) : " is down"));
        }
    }
}
