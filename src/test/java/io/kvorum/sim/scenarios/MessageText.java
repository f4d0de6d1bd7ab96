package io.kvorum.sim.scenarios;

import io.kvorum.bus.StorageMessages.Wanted;
import io.kvorum.cluster.ElectedLayout;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Readiness;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.VoterList;
import io.kvorum.cluster.VoterLists;
import io.kvorum.failure.KvorumException;
import io.kvorum.paxos.PaxosMessage;
import io.kvorum.paxos.Vote;
import io.kvorum.peer.Wire;
import io.kvorum.protocol.FetchCodec;
import io.kvorum.protocol.ForwardCodec;
import io.kvorum.protocol.PeerCalls;
import io.kvorum.protocol.PurgeCodec;
import io.kvorum.protocol.TransferCodec;
import io.kvorum.protocol.VoteCodec;
import io.kvorum.replication.paxos.voters.VoterCodec;
import io.kvorum.replication.paxos.voters.VoterMessages.ElectionRequest;
import io.kvorum.replication.paxos.voters.VoterMessages.Report;
import io.kvorum.replication.purge.PurgeRequest.Tombstone;
import io.kvorum.replication.quarantine.PurgeStatus;
import io.kvorum.replication.transfer.TransferPage;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.RequestRules;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.Attribute;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Decodes the messages between nodes into one-line descriptions for a {@link Transcript}. Unknown calls show as method and path. */
final class MessageText {
    private static final RequestRules RULES = new RequestRules(1_024, 1_024, 1_000, 1_000);

    private MessageText() {}

    static String ofCall(Wire.Call call) {
        if (call.path().equals("/internal/horizon")) {
            return "GetPurgeStatus";
        }
        if (call.body() == null) {
            return call.method() + " " + call.path();
        }
        byte[] body = call.body().getBytes();
        try {
            return switch (call.path()) {
                case "/internal/vote" ->
                    join(VoteCodec.decodeRequest(call.body().getBytes(), RULES), MessageText::ofPaxos);
                case "/internal/replicate" -> "Replicate";
                case "/internal/coordinate" -> "Forward " + ofWrite(ForwardCodec.decodeRequest(body, RULES, 0));
                case "/internal/topology" -> ofMembers(Topology.fromJson(body));
                case "/internal/voters" -> ofReport(VoterCodec.report(body));
                case "/internal/elect" -> ofElection(VoterCodec.request(body));
                case "/internal/transfer" -> "Transfer";
                case "/internal/fetch" -> "Fetch(" + join(fetched(call), Wanted::key) + ")";
                case "/internal/purgeable" -> "MayPurge(" + join(tombstones(call), Tombstone::key) + ")";
                case "/internal/purge" -> "Purge(" + join(tombstones(call), Tombstone::key) + ")";
                default -> call.method() + " " + call.path();
            };
        } catch (MalformedRecordException e) {
            throw new AssertionError("Cannot decode the call " + call, e);
        }
    }

    static String ofReply(Wire.Call call, Wire.Reply reply) {
        if (reply.status() != 200) {
            return String.valueOf(reply.status());
        }
        byte[] body = reply.body().getBytes();
        try {
            return switch (call.path()) {
                case "/internal/vote" ->
                    join(
                            VoteCodec.decodeAnswer(
                                    reply.body(),
                                    VoteCodec.decodeRequest(call.body().getBytes(), RULES)),
                            vote -> ofVote(vote.result()));
                case "/internal/coordinate" -> {
                    String key = ForwardCodec.decodeRequest(call.body().getBytes(), RULES, 0)
                            .key();
                    yield ofWriteResponse(Future.succeededFuture(ForwardCodec.decodeResponse(key, body)));
                }
                case "/internal/topology" -> ofMembers(Topology.fromJson(body));
                case "/internal/voters" -> ofReport(VoterCodec.report(body));
                case "/internal/elect" -> VoterCodec.reply(body).granted() ? "Granted" : "Refused";
                case "/internal/transfer" -> ofPage(TransferCodec.decodePage(body));
                case "/internal/horizon" ->
                    ofPurgeStatus(PeerCalls.PURGE_STATUS.response().read(null, reply.body()));
                case "/internal/fetch" -> join(reply.body().toString().lines().toList(), MessageText::ofFetched);
                case "/internal/purgeable", "/internal/purge" ->
                    join(
                            PurgeCodec.decodeAnswer(
                                    reply.body(), tombstones(call).size()),
                            agrees -> agrees ? "Yes" : "No");
                default -> "200";
            };
        } catch (MalformedRecordException e) {
            throw new AssertionError("Cannot decode the response to " + call, e);
        }
    }

    private static List<Wanted> fetched(Wire.Call call) {
        return FetchCodec.decodeRequest(call.body().getBytes(), Integer.MAX_VALUE, RULES);
    }

    private static String ofFetched(String line) {
        if (line.startsWith("{\"ok\":false")) {
            return "Refused";
        }
        return switch (line) {
            case "null" -> "Nothing";
            case "{\"same\":true}" -> "Same";
            default -> "Record";
        };
    }

    private static List<Tombstone> tombstones(Wire.Call call) {
        return PurgeCodec.decodeRequest(call.body().getBytes(), false, RULES).tombstones();
    }

    private static String ofPurgeStatus(PurgeStatus status) {
        return "PurgeStatus(" + status.state() + (status.horizon().tombstonesMillis() > 0 ? ", has purged)" : ")");
    }

    static String ofWrite(WriteRequest write) {
        if (!write.isAdd() && write.value() == null) {
            return "DELETE " + write.key();
        }
        RequestOptions options = write.options();
        return (write.isAdd()
                        ? "PATCH " + write.key() + " add=" + options.get(RequestFields.ADD)
                        : "PUT " + write.key() + " \"" + write.value().asText() + "\"")
                + (options.contains(RequestFields.IF_NONE_MATCH) ? ", If-None-Match: *" : "")
                + (options.contains(RequestFields.ID) ? ", id" : "")
                + (options.contains(RequestFields.FIRST) ? ", first" : "");
    }

    static String ofWriteResponse(Future<WriteAnswer> response) {
        if (response.succeeded()) {
            return "200 " + ofValue(response.result().versioned().last());
        }
        if (response.cause() instanceof KvorumException failure) {
            return failure.code().status() + " " + failure.code().code();
        }
        throw new AssertionError("A write failed without a code", response.cause());
    }

    static String ofState(Versioned state) {
        Sibling last = state.last();
        if (last == null) {
            return "nothing";
        }
        boolean hasReceipts = !last.attributes().equals(last.attributes().without(Attribute.RECEIPTS));
        return ofValue(last) + " at " + last.timestamp() + (hasReceipts ? " with receipts" : "");
    }

    private static String ofValue(Sibling write) {
        return write.isTombstone() ? "a tombstone" : "\"" + write.value().asText() + "\"";
    }

    private static String ofPaxos(PaxosMessage message) {
        String name = message.getClass().getSimpleName();
        if (message instanceof PaxosMessage.Proposal proposal) {
            return name + "(" + ofState(proposal.record().versioned()) + ")";
        }
        return message instanceof PaxosMessage.Prepare prepare ? name + "(" + prepare.ballot() + ")" : name;
    }

    private static String ofVote(Vote vote) {
        String name = vote.getClass().getSimpleName();
        if (vote instanceof Vote.Rejected rejected) {
            return name + "(has seen " + rejected.highestSeen() + ")";
        }
        if (vote instanceof Vote.Granted granted) {
            Versioned held = granted.held().map(Record::versioned).orElse(Versioned.empty());
            return vote instanceof Vote.Accepted ? name : name + "(" + ofState(held) + ")";
        }
        return name + "(" + ((Vote.Failed) vote).cause().code().code() + ")";
    }

    static String ofMembers(Topology topology) {
        List<String> joining = topology.joining().stream().map(Member::id).toList();
        return "MemberList(" + ofNodes(topology.memberIds())
                + (joining.isEmpty() ? "" : ", joining " + ofNodes(joining))
                + ofMove(topology.layout()) + ")";
    }

    private static String ofReport(Report report) {
        VoterLists lists = report.rights().lists();
        return "Report(" + (lists.isEmpty() ? "no voter list" : "voter list " + lists.last())
                + (report.readiness().settledAt() == 0 ? ", not ready" : "")
                + (report.readiness().copy() == Readiness.Copy.DONE ? ", copied" : "") + ")";
    }

    private static String ofElection(ElectionRequest request) {
        VoterList list = request.list();
        return list == null
                ? "Elect: Prepare(" + request.ballot() + ")"
                : "Elect: Accept(" + request.ballot() + ", " + ofNodes(list.ids()) + ofMove(list.layout()) + ")";
    }

    private static String ofMove(ElectedLayout layout) {
        return layout.isMoving()
                ? ", moving to " + ofNodes(layout.next().members().ids())
                : "";
    }

    private static String ofPage(TransferPage page) {
        return (page.cursor() == null ? "LastPage(" : "Page(") + join(page.records(), Record::key) + ")";
    }

    private static String ofNodes(List<String> ids) {
        return "[" + String.join(" ", ids).replace("node", "") + "]";
    }

    static <T> String join(List<T> items, Function<T, String> text) {
        return items.stream().map(text).collect(Collectors.joining(", "));
    }
}
