package io.kvorum.sim.scenarios;

import io.kvorum.peer.Wire;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.sim.moves.MoveScript;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Delivers the calls between nodes one at a time, so that their order does not depend on random delays, and records them and their
 * responses in the transcript. It omits {@link #BACKGROUND} calls, and {@link #GOSSIP} in which neither node sends anything new. While one
 * node is traced, it records only the selected calls of that node.
 */
final class SteppedNetwork {
    /** Long enough for a call, an fsync and the response, and far shorter than any timeout. */
    static final long STEP_MILLIS = 5;

    private static final int MAX_STEPS = 40_000;
    private static final Set<String> BACKGROUND = Set.of("/internal/ping", "/internal/digests");
    private static final Set<String> GOSSIP = Set.of("/internal/topology", "/internal/voters", "/internal/horizon");

    private final MoveScript script;
    private final Transcript transcript;
    /** The calls intercepted during this step. They are sorted by sender and receiver before they join the queue. */
    private final List<PendingCall> sentInThisStep = new ArrayList<>();

    private final Deque<PendingCall> queue = new ArrayDeque<>();
    /** The gossip that is already in the transcript, as sender plus description. */
    private final Set<String> seenGossip = new HashSet<>();

    /** The tracer of a single node, or null while the calls of all nodes are recorded. */
    private NodeTracer tracer;

    private record PendingCall(String from, String to, Wire.Call call, Runnable send) {}

    SteppedNetwork(MoveScript script, Transcript transcript) {
        this.script = script;
        this.transcript = transcript;
        script.cluster().network().setInterceptor(this::intercept);
        script.cluster().onReply(this::onReply);
    }

    void follow(NodeTracer node) {
        tracer = node;
        seenGossip.clear();
        script.cluster().onBusMessage(node::onBusMessage);
        script.cluster().time().afterEachEvent(node::observe);
    }

    private boolean shows(String caller, Wire.Call call) {
        return tracer == null ? !BACKGROUND.contains(call.path()) : tracer.shows(caller, MessageText.ofCall(call));
    }

    /** Queues a call. Background calls bypass the queue unless a node is traced, because its trace depends on the order of pings. */
    private boolean intercept(String from, Wire.Call call, Runnable send) {
        return (tracer != null || !BACKGROUND.contains(call.path()))
                && sentInThisStep.add(new PendingCall(from, receiver(call), call, send));
    }

    private String receiver(Wire.Call call) {
        return script.cluster().nodeAt(call.address()).id();
    }

    private void onReply(Wire.Call call, Wire.Reply reply) {
        String caller = call.headers().get(InternalHeaders.NODE);
        String receiver = receiver(call);
        if (tracer != null && reply.header(InternalHeaders.INCARNATION) != null) {
            tracer.onKnowsHeader(receiver, caller, reply.header(InternalHeaders.KNOWS));
        }
        if (!shows(caller, call)) {
            return;
        }
        String response = MessageText.ofReply(call, reply);
        if (GOSSIP.contains(call.path())) {
            String request = MessageText.ofCall(call);
            boolean isNewRequest = seenGossip.add(caller + request);
            boolean isNewResponse = seenGossip.add(receiver + response);
            if (!isNewRequest && !isNewResponse) {
                return;
            }
            transcript.message(caller, receiver, request);
        }
        transcript.message(receiver, caller, response);
    }

    /** Delivers calls until the condition holds and the queue is empty. */
    void drain(BooleanSupplier condition) {
        stepUntil(() -> queue.isEmpty() && condition.getAsBoolean());
    }

    /** Delivers calls until the description of the next one begins with this text. */
    void deliverUntil(String text) {
        stepUntil(() ->
                !queue.isEmpty() && MessageText.ofCall(queue.peek().call()).startsWith(text));
    }

    private void deliver(PendingCall pending) {
        Wire.Call call = pending.call();
        if (tracer != null && call.headers().get(InternalHeaders.INCARNATION) != null) {
            tracer.onKnowsHeader(pending.from(), pending.to(), call.headers().get(InternalHeaders.KNOWS));
        }
        if (!GOSSIP.contains(call.path()) && shows(pending.from(), call)) {
            transcript.message(pending.from(), pending.to(), MessageText.ofCall(call));
        }
        pending.send().run();
    }

    private void stepUntil(BooleanSupplier condition) {
        for (int steps = 0; steps < MAX_STEPS; steps++) {
            sentInThisStep.sort(Comparator.comparing(PendingCall::from).thenComparing(PendingCall::to));
            queue.addAll(sentInThisStep);
            sentInThisStep.clear();
            if (condition.getAsBoolean()) {
                return;
            }
            PendingCall next = queue.poll();
            if (next != null) {
                deliver(next);
            }
            script.advance(STEP_MILLIS);
        }
        throw new AssertionError("The last command does not end:\n" + transcript);
    }
}
