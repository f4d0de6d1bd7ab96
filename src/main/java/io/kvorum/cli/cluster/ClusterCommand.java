package io.kvorum.cli.cluster;

import io.kvorum.cli.command.ClientCommand;
import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.command.KeyArgument;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.Format;
import io.kvorum.cli.terminal.TextTable;
import io.kvorum.client.RawClient;
import io.kvorum.runtime.PlainJson;
import io.kvorum.text.ListFormat;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "cluster",
        description = "Show and change members, quorums and zones; inspect the ring.",
        exitCodeList = {
            "0:done",
            ExitStatusHelp.REFUSED,
            ExitStatusHelp.USAGE,
            "3:the specified node is not a member",
            "4:the cluster's current state does not allow the change",
            ExitStatusHelp.CHANGE_UNFINISHED
        },
        footer = {
            "%nExamples:",
            "  kvorum cluster nodes",
            "  kvorum cluster set --n 5 --wait",
            "  kvorum cluster join node4 localhost:8083",
            "  kvorum cluster leave node4 --wait",
            "  kvorum cluster owners hello"
        })
public final class ClusterCommand {
    /** The columns of the member table. The last is shown only if a node has a zone. */
    private static final String[] MEMBER = {"ID", "ADDRESS", "SELF", "REACHABLE", "LAST-CONTACT", "ZONE"};

    /** A command whose answer is JSON that can also be shown as a table. */
    private abstract static class Show extends ClientCommand {
        @Mixin
        private Format.Choice output;

        Show(Console console) {
            super(console);
        }

        void show(JsonObject answer, TextTable table) {
            console().println(output.json() ? PlainJson.encodePrettily(answer) : table.toString());
        }
    }

    /** A command that changes the members, and can wait until they have settled. */
    private abstract static class Change extends Show {
        @Mixin
        private WaitOption wait;

        Change(Console console) {
            super(console);
        }

        /** Requests the change, and prints and returns the members. */
        JsonObject change(Function<RawClient, Future<JsonObject>> request) {
            wait.check();
            JsonObject answer = askPatiently(request);
            show(answer, members(answer));
            return answer;
        }

        private JsonObject askPatiently(Function<RawClient, Future<JsonObject>> request) {
            return ask(
                    patient(),
                    (session, servers) -> session.await(request.apply(RawClient.http(session.vertx(), servers))));
        }

        /**
         * Waits for the members to settle, if requested.
         *
         * @param safe tells the user what is safe to do afterwards
         */
        void await(JsonObject members, DownMembers down, String safe) {
            wait.await(console(), target().options(console()), members, down, safe);
        }

        /** Whether {@code --wait} was given and the node is still joining. */
        boolean awaitsJoiningNode(String id) {
            wait.check();
            return wait.isWanted()
                    && LayoutText.ids(askPatiently(RawClient::clusterNodes), "joining")
                            .contains(id);
        }

        void awaitRemoval(String id) {
            wait.awaitRemoval(console(), patient(), id);
        }
    }

    @Command(
            name = "nodes",
            description = "List the members.",
            exitCodeList = {
                "0:the members were printed, even if some are unreachable",
                ExitStatusHelp.REFUSED,
                ExitStatusHelp.USAGE,
                ExitStatusHelp.NO_ANSWER
            },
            footer = {"%nExamples:", "  kvorum cluster nodes", "  kvorum cluster nodes -o json | jq .epoch"})
    public static final class Nodes extends Show {
        public Nodes(Console console) {
            super(console);
        }

        @Override
        protected void execute() {
            JsonObject answer = askRaw(client -> client.clusterNodes());
            show(answer, members(answer));
            List<String> joining = LayoutText.ids(answer, "joining");
            if (!joining.isEmpty()) {
                String state = joining.size() == 1
                        ? " is still joining and is not a member yet"
                        : " are still joining and are not members yet";
                console().tell(ListFormat.format(joining) + state + ". Run \"kvorum cluster status\" for details");
            }
        }
    }

    @Command(
            name = "join",
            description = "Add a node to the cluster. Adding it again is not an error.",
            exitCodeList = {
                "0:the node is a member",
                ExitStatusHelp.REFUSED,
                ExitStatusHelp.USAGE,
                "4:the id or address conflicts with a member, or the node does not fit this cluster",
                ExitStatusHelp.CHANGE_UNFINISHED
            },
            footer = {
                "%nExamples:",
                "  kvorum cluster join node4 localhost:8083",
                "  kvorum cluster join node4 localhost:8083 --wait"
            })
    public static final class Join extends Change {
        @Parameters(index = "0", paramLabel = "ID", description = "The new member's id.")
        private String id;

        @Parameters(
                index = "1",
                paramLabel = "ADDRESS",
                description = "The host:port at which other members reach the new node.")
        private String address;

        public Join(Console console) {
            super(console);
        }

        @Override
        protected void execute() {
            await(
                    change(client -> client.join(id, address)),
                    DownMembers.afterJoinOf(id),
                    "it is safe to make the next change");
        }
    }

    @Command(
            name = "leave",
            description = {
                "Remove a node from the cluster.",
                "A running node stays a member until the others have copied its keys. With --wait, the command returns when you can stop it."
            },
            exitCodeList = {
                "0:the node is no longer a member, or (without --wait) its removal was accepted",
                ExitStatusHelp.REFUSED,
                ExitStatusHelp.USAGE,
                "3:the specified node is not a member",
                "4:this member cannot be removed, too many members are unreachable, or the others lack the space",
                ExitStatusHelp.CHANGE_UNFINISHED
            },
            footer = {"%nExamples:", "  kvorum cluster leave node4", "  kvorum cluster leave node4 --wait"})
    public static final class Leave extends Change {
        @Parameters(paramLabel = "ID", description = "The member's id.")
        private String id;

        @Option(
                names = "--force",
                description =
                        "Remove the node immediately, even if requests may fail, half the members are unreachable, or the others lack the space.")
        private boolean force;

        public Leave(Console console) {
            super(console);
        }

        @Override
        protected void execute() {
            DownMembers down = awaitsJoiningNode(id) ? DownMembers.SKIPPED : DownMembers.NEEDED;
            JsonObject answer = change(client -> force ? client.leave(id) : client.leaveGracefully(id));
            if (answer.getJsonArray("leaving", new JsonArray()).contains(id)) {
                console()
                        .tell(id + " will leave once the other members have copied its keys. If it is running, do"
                                + " not stop it before. Run \"kvorum cluster status\" to follow the progress");
                awaitRemoval(id);
            } else {
                await(answer, down, "you can now stop " + id);
            }
        }
    }

    @Command(
            name = "confirm",
            description = {
                "Resume conditional writes after a majority of the nodes has been lost for good, or restored from snapshots.",
                "First stop every node that is no longer a member, and never restart it with its old data."
                        + " Otherwise, two conflicting writes could both succeed.",
                "Acknowledged writes may be lost, including counter updates and locks with their fencing tokens."
            },
            exitCodeList = {
                "0:the current members were confirmed, so conditional writes can resume",
                ExitStatusHelp.REFUSED,
                ExitStatusHelp.USAGE,
                "4:the change was rejected, for example because the cluster has too few members or a former member is"
                        + " still running",
                ExitStatusHelp.CHANGE_UNFINISHED
            },
            footer = {"%nExamples:", "  kvorum cluster confirm", "  kvorum cluster confirm --wait"})
    public static final class Confirm extends Change {
        public Confirm(Console console) {
            super(console);
        }

        @Override
        protected void execute() {
            await(change(client -> client.confirm()), DownMembers.NEEDED, "conditional writes can resume");
        }
    }

    @Command(
            name = "ring",
            description = "Show each member's share of the hash ring. Use \"-o json\" to list ring positions.",
            exitCodeList = {
                "0:the ring was printed",
                ExitStatusHelp.REFUSED,
                ExitStatusHelp.USAGE,
                ExitStatusHelp.NO_ANSWER
            },
            footer = {"%nExample:", "  kvorum cluster ring"})
    public static final class Ring extends Show {
        public Ring(Console console) {
            super(console);
        }

        @Override
        protected void execute() {
            JsonObject answer = askRaw(client -> client.ring());
            JsonObject shares = answer.getJsonObject("shares", new JsonObject());
            JsonArray tokens = answer.getJsonArray("tokens", new JsonArray());
            TextTable table = new TextTable("NODE", "SHARE", "TOKENS");
            for (String node : shares.fieldNames()) {
                long held = tokens.stream()
                        .filter(token -> node.equals(((JsonObject) token).getString("node")))
                        .count();
                table.row(node, String.format(Locale.ROOT, "%.1f%%", shares.getDouble(node) * 100), held);
            }
            show(answer, table);
        }
    }

    @Command(
            name = "owners",
            description = "List a key's replicas in preference order.",
            exitCodeList = {
                "0:the replicas were printed, whether the key has a value or not",
                ExitStatusHelp.REFUSED,
                ExitStatusHelp.USAGE,
                ExitStatusHelp.NO_ANSWER
            },
            footer = {"%nExample:", "  kvorum cluster owners hello"})
    public static final class Owners extends Show {
        @Mixin
        private KeyArgument argument;

        public Owners(Console console) {
            super(console);
        }

        @Override
        protected void execute() {
            JsonObject answer = askRaw(client -> client.owners(argument.key()));
            TextTable table = new TextTable("ID", "ADDRESS", "SELF", "REACHABLE");
            for (Object owner : answer.getJsonArray("owners", new JsonArray())) {
                JsonObject node = (JsonObject) owner;
                table.row(node.getString("id"), node.getString("address"), yes(node, "self"), yes(node, "reachable"));
            }
            show(answer, table);
        }
    }

    private static TextTable members(JsonObject answer) {
        JsonArray nodes = answer.getJsonArray("nodes", new JsonArray());
        boolean hasZones = nodes.stream().anyMatch(member -> ((JsonObject) member).containsKey("zone"));
        int columns = hasZones ? MEMBER.length : MEMBER.length - 1;
        TextTable table = new TextTable(Arrays.copyOf(MEMBER, columns));
        for (Object member : nodes) {
            JsonObject node = (JsonObject) member;
            Object[] cells = {
                node.getString("id"),
                node.getString("address"),
                yes(node, "self"),
                yes(node, "reachable"),
                node.getString("lastContact"),
                node.getString("zone")
            };
            table.row(Arrays.copyOf(cells, columns));
        }
        return table;
    }

    private static String yes(JsonObject node, String member) {
        return node.getBoolean(member, false) ? "yes" : "no";
    }
}
