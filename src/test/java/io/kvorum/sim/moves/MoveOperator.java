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
    private static final long AGAIN_NANOS = 500 * MILLI;
    private static final int MAX_MEMBERS = 6;

    private final SimCluster cluster;
    private final MoveScenario scenario;
    private final MoveHistory moves;
    private final MoveDeaths deaths;
    private final Random random;
    /** The ids of all nodes that have been used in this run. */
    private final Set<String> started = new TreeSet<>();

    /** Tests whether the latest action has taken effect. Null if there is nothing to wait for, as after a cancel. */
    private Predicate<Topology> goal;
    /** Incremented by each action and cancel. A command is retried only while its generation is the current one. */
    private int turn;

    /** The number of commands that are in flight or waiting for a retry. */
    private int unanswered;

    MoveOperator(SimCluster cluster, MoveScenario scenario, MoveDeaths deaths, Random random) {
        this.deaths = deaths;
        this.cluster = cluster;
        this.scenario = scenario;
        this.moves = cluster.moves();
        this.random = random;
        List<SimNode> founders = cluster.nodes().subList(0, scenario.settings().nodes());
        for (SimNode founder : founders) {
            started.add(founder.id());
            namePeers(founder, founders.stream().map(SimNode::id).toList());
        }
    }

    /** Whether the latest action has taken effect, and no command or move is in progress. */
    boolean isDone() {
        return unanswered == 0 && moves.isAtRest() && (goal == null || goal.test(moves.newest()));
    }

    boolean hasGoal() {
        return goal != null || unanswered > 0;
    }

    void act(Action action) {
        turn++;
        goal = null;
        cluster.trace("operator: " + action, "operator");
        Topology topology = moves.newest();
        switch (action) {
            case GROW -> grow(topology);
            case SHRINK -> shrink(topology);
            case READMIT -> readmit(topology);
            case QUORUM -> changeQuorum(topology);
            case DEATH -> deaths.strike();
            case REVIVE -> deaths.revive();
            case REPLACE -> replace(deaths.deadMembers());
            case LEAVE -> remove(deaths.spareMembers(), List.of());
            case ZONES -> {
                boolean on = topology.layout().zones().isEmpty();
                set(
                        new LayoutRequest(null, null, null, on, null),
                        now -> now.layout().zones().isEmpty() != on);
            }
        }
    }

    private void grow(Topology topology) {
        int members = topology.members().size();
        int least = members == 1 ? 2 : 1;
        int count = Math.min(least + random.nextInt(4 - least), scenario.hasDeaths() ? 2 : MAX_MEMBERS - members);
        if (count >= least && unused().size() >= count) {
            List<String> ids = startEmpty(count);
            goal = now -> now.memberIds().containsAll(ids);
        }
    }

    private void replace(List<String> dead) {
        List<SimNode> spare = unused().stream()
                .filter(node -> dead.stream().anyMatch(id -> deaths.zoneOf(id) == deaths.zoneOf(node.id())))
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
        goal = now ->
                leavers.stream().noneMatch(now::isMember) && now.memberIds().containsAll(newcomers);
        if (scenario.isCalm() || random.nextBoolean()) {
            leavers.forEach(id -> insist(new CoordinatorMessages.Leave(id, false), turn));
        } else {
            List<String> staying = Stream.concat(deaths.without(leavers).stream(), newcomers.stream())
                    .toList();
            set(new LayoutRequest(null, null, null, null, staying), goal);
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
        set(new LayoutRequest(n, null, null, null, ids), now -> Set.copyOf(now.memberIds())
                .equals(Set.copyOf(ids)));
    }

    private void readmit(Topology topology) {
        List<String> ids = new ArrayList<>(topology.memberIds());
        for (String id : started) {
            if (!topology.isNode(id) && topology.lastKnown(id).isPresent()) {
                ids.add(id);
                cluster.coverage().count("departed node named again");
                cluster.time().after(random.nextLong(AGAIN_NANOS), () -> start(cluster.node(id)));
            }
        }
        set(new LayoutRequest(null, null, null, null, ids), now -> now.memberIds()
                .containsAll(ids));
    }

    private void changeQuorum(Topology topology) {
        int members = topology.members().size();
        List<QuorumSpec> others = scenario.quorums().stream()
                .filter(spec -> !spec.equals(moves.quorums().get(0)) && spec.n() <= members + unused().size())
                .toList();
        if (others.isEmpty()) {
            return;
        }
        QuorumSpec spec = others.get(random.nextInt(others.size()));
        startEmpty(Math.max(0, spec.n() - members));
        set(
                new LayoutRequest(spec.n(), spec.w(), spec.r(), null, null),
                now -> spec.equals(now.layout().quorum()));
    }

    private List<SimNode> unused() {
        return cluster.nodes().stream()
                .filter(node -> !started.contains(node.id()))
                .toList();
    }

    /** Starts up to this many unused nodes, and returns their ids. */
    List<String> startEmpty(int count) {
        return startEmpty(unused().stream().limit(count).toList());
    }

    private List<String> startEmpty(List<SimNode> nodes) {
        for (SimNode node : nodes) {
            nameMemberToJoin(node);
            start(node);
        }
        return nodes.stream().map(SimNode::id).toList();
    }

    private void start(SimNode node) {
        started.add(node.id());
        moves.recall(node);
        node.start();
    }

    /**
     * Sets {@code cluster.join} for the node's next start. Prefers a member that has a member list on disk, because two
     * empty nodes that point at each other never find the cluster.
     */
    void nameMemberToJoin(SimNode node) {
        List<String> others = new ArrayList<>(moves.newest().memberIds());
        others.remove(node.id());
        others.removeIf(deaths::isDead);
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
    private void namePeers(SimNode node, List<String> ids) {
        JsonArray peers = new JsonArray();
        ids.stream()
                .filter(id -> !id.equals(node.id()))
                .forEach(id -> peers.add(new JsonObject().put("id", id).put("address", SimSettings.address(id))));
        configure(node, new JsonObject().put("peers", peers));
    }

    private void configure(SimNode node, JsonObject others) {
        node.configure(scenario.config(cluster.nodes().indexOf(node), others));
    }

    /**
     * Removes {@code cluster.join} from the nodes that the cluster knows. Otherwise a departed node would rejoin at its
     * next start.
     */
    void dropJoinFlags() {
        Topology topology = moves.newest();
        started.stream().filter(topology::knows).forEach(id -> namePeers(cluster.node(id), topology.memberIds()));
    }

    /** Stops a random subset of the departed nodes, after draining their requests. */
    void stopDeparted() {
        for (String id : moves.newest().departed()) {
            SimNode node = cluster.node(id);
            if (!moves.newest().isNode(id) && moves.serves(node) && random.nextBoolean()) {
                moves.retire(node);
                cluster.time().run(SimSettings.TIMEOUT_MILLIS * MILLI);
                node.stop();
            }
        }
    }

    private void set(LayoutRequest request, Predicate<Topology> effect) {
        goal = effect;
        insist(new CoordinatorMessages.SetLayout(request, false), turn);
    }

    void cancel() {
        goal = null;
        insist(new CoordinatorMessages.CancelMove(), ++turn);
    }

    /** Abandons the current goal, and stops all retries. */
    void giveUp() {
        turn++;
        goal = null;
    }

    /** Lowers N to the number of members, if too many have left without a move. */
    void fitCopies() {
        int members = moves.newest().members().size();
        if (members < moves.quorums().get(0).n()) {
            set(
                    new LayoutRequest(members, null, null, null, null),
                    now -> now.members().size() >= moves.quorums().get(0).n());
        }
    }

    private void insist(BusMessage<?> question, int ofTurn) {
        unanswered++;
        ask(anyMember(), question, succeeded -> cluster.time().after(succeeded ? 0 : AGAIN_NANOS, () -> {
            unanswered--;
            if (!succeeded && turn == ofTurn) {
                insist(question, ofTurn);
            }
        }));
    }

    SimNode anyMember() {
        List<String> ids = deaths.without(deaths.deadMembers());
        return cluster.node(ids.get(random.nextInt(ids.size())));
    }

    /**
     * Sends a command once.
     *
     * @param ended called once, with whether the command succeeded. A cancel that arrives after the switch counts as a
     *     success, because a retry would be pointless
     */
    void ask(SimNode node, BusMessage<?> question, Consumer<Boolean> ended) {
        if (!node.isUp()) {
            ended.accept(false);
            return;
        }
        cluster.log(() -> "operator asks " + node.id() + ": " + question);
        io.vertx.core.Promise<Object> answer = io.vertx.core.Promise.promise();
        // A node that loses power does not reset its connections, so only a timeout ends the wait.
        SimTime.Cancel timeout = cluster.time().after(TIMEOUT_MILLIS * MILLI / 2, () -> answer.tryFail("no answer"));
        node.receive(
                question,
                TIMEOUT_MILLIS,
                told -> told.onComplete(answer::tryComplete, answer::tryFail),
                () -> answer.tryFail("reset"));
        answer.future().onComplete((result, failure) -> {
            timeout.cancel();
            cluster.log(() ->
                    "operator hears from " + node.id() + ": " + (failure == null ? "done" : failure.getMessage()));
            if (failure instanceof KvorumException known) {
                cluster.coverage().count("operator heard " + known.code().code());
            }
            ended.accept(failure == null || isLateCancel(question, failure));
        });
    }

    private static boolean isLateCancel(BusMessage<?> question, Throwable failure) {
        return question instanceof CoordinatorMessages.CancelMove
                && failure instanceof KvorumException known
                && known.code() == FailureCode.MEMBER_CONFLICT;
    }
}
