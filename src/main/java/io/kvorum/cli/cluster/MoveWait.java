package io.kvorum.cli.cluster;

import io.kvorum.cli.cluster.LayoutGoal.State;
import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.CommandSession;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.RawClient;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.text.ListFormat;
import io.kvorum.text.NodeNames;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Waits for an elected layout change. Also polls all members of the new layout, because the given server may leave or restart. */
final class MoveWait {
    private final CommandSession session;
    private final Waiting waiting;
    private final KvClientOptions servers;
    private final LayoutGoal goal;

    MoveWait(CommandSession session, Waiting waiting, KvClientOptions servers, LayoutGoal goal) {
        this.session = session;
        this.waiting = waiting;
        this.servers = servers;
        this.goal = goal;
    }

    /** Blocks until the cluster has switched, and every member knows that. */
    void await() {
        JsonObject view = awaitSwitch(members(goal.plan(), "to"));
        List<String> leaving = goal.leaving().stream().sorted(NodeNames.ORDER).toList();
        waiting.untilSettled(
                members(view, "present"),
                DownMembers.SKIPPED,
                "the layout is " + LayoutText.layout(view.getJsonObject("present"))
                        + (leaving.isEmpty() ? "" : ". You can now stop " + ListFormat.format(leaving)));
    }

    private MemberCalls members(JsonObject answer, String layout) {
        JsonArray nodes = answer.getJsonObject(layout).getJsonArray("members");
        return new MemberCalls(
                session.vertx(), servers, JsonObject.of("epoch", answer.getLong("epoch"), "nodes", nodes));
    }

    private JsonObject awaitSwitch(MemberCalls members) {
        String before = null;
        while (true) {
            Map.Entry<String, JsonObject> newest = session.await(members.askAll(RawClient::layout)).entrySet().stream()
                    .max(Comparator.comparing(answer -> answer.getValue().getLong("epoch")))
                    .orElse(null);
            State state = newest == null ? State.UNHEARD : goal.stateIn(newest.getValue());
            if (state == State.REACHED) {
                return newest.getValue();
            }
            if (state == State.DROPPED) {
                throw new CliException(
                        Exit.CONFLICT,
                        "cancelled",
                        "The layout change did not complete, because it was cancelled or a node involved in it was"
                                + " removed. Current layout: "
                                + LayoutText.layout(newest.getValue().getJsonObject("present")));
            }
            members.requireAccess(id -> newest == null);
            String now = state == State.UNHEARD
                    ? "Some nodes have not received it yet or are not responding"
                    : detail(newest.getValue());
            JsonObject status = state == State.WANTED ? status(members.client(newest.getKey())) : new JsonObject();
            if (waiting.isOver(AwaitedTasks.in(status))) {
                throw waiting.overdue("The change was accepted and is still in progress. " + now);
            }
            String summary =
                    state == State.WANTED && newest.getValue().getValue("next") != null ? summary(status) : null;
            if (summary == null) {
                String lead = state == State.UNHEARD
                        ? "waiting for the nodes to confirm the change. "
                        : "the change is in progress. ";
                waiting.pause(lead + now, !now.equals(before));
            } else {
                waiting.progress(summary, !now.equals(before));
            }
            before = now;
        }
    }

    /** The cluster's status, or an empty object if the node does not respond in time. */
    private JsonObject status(RawClient node) {
        return session.await(node.clusterStatus().otherwise(new JsonObject()));
    }

    /** The move's progress, or null if the status shows no move. */
    private static String summary(JsonObject status) {
        JsonObject move = status.getJsonObject("move");
        return move == null ? null : move.getString("summary");
    }

    private static String detail(JsonObject view) {
        return view.getJsonObject("waiting").getString("detail");
    }
}
