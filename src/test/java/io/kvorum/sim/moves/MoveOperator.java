package io.kvorum.sim.moves;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.moves.LayoutRequest;
import io.kvorum.sim.cluster.MoveHistory;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.moves.MoveScenario.Action;
import io.kvorum.sim.runtime.SimTime;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Simulates an operator who reads {@code cluster status}, starts and stops nodes, requests layout changes, and retries
 * commands that fail.
 */
final class MoveOperator {
    private static final long MILLI = 1_000_000;
    private static final long TIMEOUT_MILLIS = 30_000;
    private static final long RETRY_DELAY_NANOS = 500 * MILLI;
    private static final int MAX_MEMBERS = 6;

    private final SimCluster cluster;
    private final MoveScenario scenario;
    private final MoveHistory moves;
    private final MoveOutages outages;
    private final Random random;
    /** The ids of all nodes that have been used in this run. */
    private final Set<String> started = new TreeSet<>();

    /** Tests whether the latest action has taken effect. Null if there is nothing to wait for, as after a cancel. */
    private Predicate<Topology> goal;
    /** Incremented by each action and cancel. A command is retried only while its generation is the current one. */
    private int generation;

    /** The number of commands that are in flight or waiting for a retry. */
    private int pendingCommands;

    MoveOperator(SimCluster cluster, MoveScenario scenario, MoveOutages outages, Random random) {
        this.outages = outages;
        this.cluster = cluster;
        this.scenario = scenario;
        this.moves = cluster.moves();
        this.random = random;
        List<SimNode> founders = cluster.nodes().subList(0, scenario.settings().nodes());
        for (SimNode founder : founders) {
            started.add(founder.id());
            configurePeers(founder, founders.stream().map(SimNode::id).toList());
        }
    }

    /** Whether the latest action has taken effect, and no command or move is in progress. */
    boolean isDone() {
        return pendingCommands == 0 && moves.isStable() && (goal == null || goal.test(moves.newest()));
    }

    boolean hasGoal() {
        return goal != null || pendingCommands > 0;
    }

    void perform(Action action) {
        generation++;
        goal = null;
        cluster.trace("operator: " + action, "operator");
        Topology topology = moves.newest();
        switch (action) {
            case GROW -> grow(topology);
            case SHRINK -> shrink(topology);
            case READMIT -> readmit(topology);
            case QUORUM -> changeQuorum(topology);
            case DEATH -> outages.killMemberOrZone();
            case REVIVE -> outages.revive();
            case REPLACE -> replace(outages.deadMembers());
            case LEAVE -> remove(outages.removableMembers(), List.of());
            case ZONES -> {
                boolean on = topology.layout().zones().isEmpty();
                setLayout(
                        new LayoutRequest(null, null, null, on, null),
                        current -> current.layout().zones().isEmpty() != on);
            }
        }
    }

    private void grow(Topology topology) {
        int members = topology.members().size();
        int minCount = members == 1 ? 2 : 1;
        int count = Math.min(minCount + random.nextInt(4 - minCount), scenario.hasDeaths() ? 2 : MAX_MEMBERS - members);
        if (count >= minCount && unusedNodes().size() >= count) {
            List<String> ids = startEmpty(count);
            goal = current -> current.memberIds().containsAll(ids);
        }
    }

    private void replace(List<String> dead) {
        List<SimNode> spare = unusedNodes().stream()
                .filter(node -> dead.stream().anyMatch(id -> outages.zoneOf(id) == outages.zoneOf(node.id())))
                .limit(dead.size())
                .toList();
        if (!spare.isEmpty()) {
            List<String> newcomers = startEmpty(spare);
            // As in the runbook, dead members are removed once their replacements show in the status.
            cluster.time().runUntil(() -> newcomers.stream().allMatch(moves.newest()::isNode), TIMEOUT_MILLIS * MILLI);
            cluster.coverage().count("dead members replaced");
            remove(dead, newcomers);
        }
    }

    /**
     * Under faults, {@code cluster leave} may find too few nodes for a move, so half of the time the operator sets the
     * member list instead.
     */
    private void remove(List<String> leavers, List<String> newcomers) {
        goal = current -> leavers.stream().noneMatch(current::isMember)
                && current.memberIds().containsAll(newcomers);
        if (scenario.isFaultFree() || random.nextBoolean()) {
            leavers.forEach(id -> sendWithRetries(new CoordinatorMessages.Leave(id, false), generation));
        } else {
            List<String> staying = Stream.concat(outages.membersExcept(leavers).stream(), newcomers.stream())
                    .toList();
            setLayout(new LayoutRequest(null, null, null, null, staying), goal);
        }
    }

    private void shrink(Topology topology) {
        List<String> staying = new ArrayList<>(topology.memberIds());
        if (staying.size() <= 3 && (scenario.losesNodes() || random.nextInt(4) > 0)) {
            changeQuorum(topology);
            return;
        }
        Collections.shuffle(staying, random);
        int fewest = staying.size() > 3 ? 3 : 1;
        List<String> ids = staying.subList(0, fewest + random.nextInt(Math.max(1, staying.size() - fewest)));
        Integer n = ids.size() < moves.quorums().get(0).n() ? Integer.valueOf(ids.size()) : null;
        setLayout(new LayoutRequest(n, null, null, null, ids), current -> Set.copyOf(current.memberIds())
                .equals(Set.copyOf(ids)));
    }

    private void readmit(Topology topology) {
        List<String> ids = new ArrayList<>(topology.memberIds());
        for (String id : started) {
            if (!topology.isNode(id) && topology.lastKnown(id).isPresent()) {
                ids.add(id);
                cluster.coverage().count("departed node named again");
                cluster.time().schedule(random.nextLong(RETRY_DELAY_NANOS), () -> start(cluster.node(id)));
            }
        }
        setLayout(new LayoutRequest(null, null, null, null, ids), current -> current.memberIds()
                .containsAll(ids));
    }

    private void changeQuorum(Topology topology) {
        int members = topology.members().size();
        List<QuorumSpec> others = scenario.quorums().stream()
                .filter(spec -> !spec.equals(moves.quorums().get(0))
                        && spec.n() <= members + unusedNodes().size())
                .toList();
        if (others.isEmpty()) {
            return;
        }
        QuorumSpec spec = others.get(random.nextInt(others.size()));
        startEmpty(Math.max(0, spec.n() - members));
        setLayout(
                new LayoutRequest(spec.n(), spec.w(), spec.r(), null, null),
                current -> spec.equals(current.layout().quorum()));
    }

    private List<SimNode> unusedNodes() {
        return cluster.nodes().stream()
                .filter(node -> !started.contains(node.id()))
                .toList();
    }

    /** Starts up to this many unused nodes, and returns their ids. */
    List<String> startEmpty(int count) {
        return startEmpty(unusedNodes().stream().limit(count).toList());
    }

    private List<String> startEmpty(List<SimNode> nodes) {
        for (SimNode node : nodes) {
            configureJoin(node);
            start(node);
        }
        return nodes.stream().map(SimNode::id).toList();
    }

    private void start(SimNode node) {
        started.add(node.id());
        moves.reinstate(node);
        node.start();
    }

    /**
     * Sets {@code cluster.join} for the node's next start. Prefers a member that has a member list on disk, because two
     * empty nodes that point at each other never find the cluster.
     */
    void configureJoin(SimNode node) {
        List<String> others = new ArrayList<>(moves.newest().memberIds());
        others.remove(node.id());
        others.removeIf(outages::isDead);
        Collections.rotate(others, -random.nextInt(others.size()));
        String member = others.stream()
                .filter(id -> cluster.node(id).disk().files().containsKey("cluster.json"))
                .findFirst()
                .orElse(others.get(0));
        configure(node, new JsonObject().put("join", SimSettings.address(member)));
    }

    /**
     * Sets {@code cluster.peers} for the node's next start. Unlike {@code cluster.join}, this does not make a departed
     * node rejoin.
     */
    private void configurePeers(SimNode node, List<String> ids) {
        JsonArray peers = new JsonArray();
        ids.stream()
                .filter(id -> !id.equals(node.id()))
                .forEach(id -> peers.add(new JsonObject().put("id", id).put("address", SimSettings.address(id))));
        configure(node, new JsonObject().put("peers", peers));
    }

    private void configure(SimNode node, JsonObject discovery) {
        node.configure(scenario.config(cluster.nodes().indexOf(node), discovery));
    }

    /**
     * Removes {@code cluster.join} from the nodes that the cluster knows. Otherwise a departed node would rejoin at its
     * next start.
     */
    void dropJoinFlags() {
        Topology topology = moves.newest();
        started.stream().filter(topology::knows).forEach(id -> configurePeers(cluster.node(id), topology.memberIds()));
    }

    /** Stops a random subset of the departed nodes, after draining their requests. */
    void stopDeparted() {
        for (String id : moves.newest().departed()) {
            SimNode node = cluster.node(id);
            if (!moves.newest().isNode(id) && moves.serves(node) && random.nextBoolean()) {
                moves.retire(node);
                cluster.time().advance(SimSettings.TIMEOUT_MILLIS * MILLI);
                node.stop();
            }
        }
    }

    private void setLayout(LayoutRequest request, Predicate<Topology> effect) {
        goal = effect;
        sendWithRetries(new CoordinatorMessages.SetLayout(request, false), generation);
    }

    void cancel() {
        goal = null;
        sendWithRetries(new CoordinatorMessages.CancelMove(), ++generation);
    }

    /** Abandons the current goal, and stops all retries. */
    void giveUp() {
        generation++;
        goal = null;
    }

    /** Lowers N to the number of members, if too many have left without a move. */
    void lowerNToMemberCount() {
        int members = moves.newest().members().size();
        if (members < moves.quorums().get(0).n()) {
            setLayout(
                    new LayoutRequest(members, null, null, null, null),
                    current ->
                            current.members().size() >= moves.quorums().get(0).n());
        }
    }

    private void sendWithRetries(BusMessage<?> command, int commandGeneration) {
        pendingCommands++;
        send(randomMember(), command, succeeded -> cluster.time().schedule(succeeded ? 0 : RETRY_DELAY_NANOS, () -> {
            pendingCommands--;
            if (!succeeded && generation == commandGeneration) {
                sendWithRetries(command, commandGeneration);
            }
        }));
    }

    SimNode randomMember() {
        List<String> ids = outages.membersExcept(outages.deadMembers());
        return cluster.node(ids.get(random.nextInt(ids.size())));
    }

    /**
     * Sends a command once.
     *
     * @param onComplete called once, with whether the command succeeded. A cancel that arrives after the switch counts as a
     *     success, because a retry would be pointless
     */
    void send(SimNode node, BusMessage<?> command, Consumer<Boolean> onComplete) {
        if (!node.isUp()) {
            onComplete.accept(false);
            return;
        }
        cluster.log(() -> "operator asks " + node.id() + ": " + command);
        io.vertx.core.Promise<Object> response = io.vertx.core.Promise.promise();
        // A node that loses power does not reset its connections, so only a timeout ends the wait.
        SimTime.Timer timeout =
                cluster.time().schedule(TIMEOUT_MILLIS * MILLI / 2, () -> response.tryFail("no answer"));
        node.receive(
                command,
                TIMEOUT_MILLIS,
                reply -> reply.onComplete(response::tryComplete, response::tryFail),
                () -> response.tryFail("reset"));
        response.future().onComplete((result, failure) -> {
            timeout.cancel();
            cluster.log(() ->
                    "operator hears from " + node.id() + ": " + (failure == null ? "done" : failure.getMessage()));
            if (failure instanceof KvorumException known) {
                cluster.coverage().count("operator heard " + known.code().code());
            }
            onComplete.accept(failure == null || isLateCancel(command, failure));
        });
    }

    private static boolean isLateCancel(BusMessage<?> command, Throwable failure) {
        return command instanceof CoordinatorMessages.CancelMove
                && failure instanceof KvorumException known
                && known.code() == FailureCode.MEMBER_CONFLICT;
    }
}
