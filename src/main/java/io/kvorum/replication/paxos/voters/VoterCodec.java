package io.kvorum.replication.paxos.voters;

import io.kvorum.cluster.AcceptorState;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Readiness;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.Voter;
import io.kvorum.cluster.VoterList;
import io.kvorum.cluster.VoterLists;
import io.kvorum.cluster.VoterState;
import io.kvorum.cluster.VotingRights;
import io.kvorum.replication.paxos.voters.VoterMessages.ElectionReply;
import io.kvorum.replication.paxos.voters.VoterMessages.ElectionRequest;
import io.kvorum.replication.paxos.voters.VoterMessages.Pull;
import io.kvorum.replication.paxos.voters.VoterMessages.Report;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Placement;
import io.kvorum.storage.metadata.SealedJson;
import io.kvorum.version.MalformedRecordException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The codec for a voter's file and for the messages about voter lists, each of which is one line of {@link SealedJson}.
 * The file looks like this:
 *
 * <pre>{"voter":"b@77aa02c1b3d4e5f6","confirmations":0,"origin":"a6b1c2d3e4f50617","settled":1,"lists":2,
 * "list1":"a@5f0c2a9be1d34c77","lacks1":"","list2":"a@5f0c2a9be1d34c77,b@77aa02c1b3d4e5f6","lacks2":"0-17,905-1200",
 * "promised":0,"acceptedAt":0,"accepted":"","n":1,"vnodes":150,"checksum":"1c291ca3"}</pre>
 *
 * <p>The decoders ignore unknown JSON members, and throw {@link MalformedRecordException} for any other defect.
 */
public final class VoterCodec {
    /** The maximum ballot, low enough that counting on from any received ballot cannot overflow. */
    private static final long MAX_BALLOT = Long.MAX_VALUE / 2;

    private VoterCodec() {}

    /** A decoder of one type from a parsed line. */
    private interface Reading<T> {
        T of(SealedJson json) throws MalformedRecordException;
    }

    private static <T> T read(byte[] line, Reading<T> reading) throws MalformedRecordException {
        try {
            return reading.of(SealedJson.parse(line));
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw MalformedRecordException.content(e.getMessage());
        }
    }

    public static byte[] encode(VoterState state) {
        return with(state.acceptorState(), fields(state.rights()))
                .put("n", state.placement().n())
                .put("vnodes", state.placement().vnodes())
                .seal();
    }

    public static byte[] encode(Report report) {
        SealedJson json = fields(report.rights())
                .put("members", String.join(",", report.members()))
                .put("departed", report.departed());
        Readiness readiness = report.readiness();
        if (!readiness.equals(Readiness.NONE)) {
            json.put("layout", readiness.version())
                    .put("settledAt", readiness.settledAt())
                    .put("copy", readiness.copy().name());
        }
        return json.seal();
    }

    public static byte[] encode(ElectionRequest request) {
        return new SealedJson()
                .put("to", request.to().toString())
                .put("after", request.after())
                .put("ballot", request.ballot())
                .put("list", Objects.toString(request.list(), ""))
                .seal();
    }

    public static byte[] encode(ElectionReply reply) {
        return with(reply.acceptorState(), new SealedJson().put("granted", reply.granted() ? 1 : 0))
                .seal();
    }

    public static byte[] encode(Pull pull) {
        return new SealedJson()
                .put("from", pull.from().toString())
                .put("number", pull.number())
                .put("list", pull.list())
                .put("keys", pull.keys().toString())
                .put("cursor", Objects.toString(pull.cursor(), ""))
                .seal();
    }

    public static VoterState state(byte[] line) throws MalformedRecordException {
        return read(
                line,
                json -> new VoterState(
                        new Placement(Math.toIntExact(json.number("n")), Math.toIntExact(json.number("vnodes"))),
                        rights(json),
                        acceptorState(json)));
    }

    public static Report report(byte[] line) throws MalformedRecordException {
        return read(
                line,
                json -> new Report(rights(json), ids(json.text("members")), json.number("departed"), readiness(json)));
    }

    private static Readiness readiness(SealedJson json) throws MalformedRecordException {
        return json.has("layout")
                ? new Readiness(
                        json.number("layout"), json.number("settledAt"), Readiness.Copy.valueOf(json.text("copy")))
                : Readiness.NONE;
    }

    public static ElectionRequest request(byte[] line) throws MalformedRecordException {
        return read(
                line,
                json -> new ElectionRequest(
                        Voter.parse(json.text("to")),
                        json.text("after"),
                        ballot(json, "ballot"),
                        listOrNull(json.text("list"))));
    }

    public static ElectionReply reply(byte[] line) throws MalformedRecordException {
        return read(line, json -> new ElectionReply(json.number("granted") == 1, acceptorState(json)));
    }

    public static Pull pull(byte[] line) throws MalformedRecordException {
        return read(
                line,
                json -> new Pull(
                        Voter.parse(json.text("from")),
                        json.number("number"),
                        json.text("list"),
                        KeyRanges.parse(json.text("keys")),
                        json.text("cursor").isEmpty() ? null : json.text("cursor")));
    }

    private static SealedJson fields(VotingRights rights) {
        VoterLists lists = rights.lists();
        SealedJson json = new SealedJson()
                .put("voter", rights.voter().toString())
                .put("confirmations", lists.confirmations())
                .put("origin", lists.origin())
                .put("settled", lists.settled())
                .put("lists", lists.lists().size());
        for (long number = lists.first(); number <= lists.last(); number++) {
            json.put("list" + number, lists.get(number).toString());
            json.put("lacks" + number, rights.lacks(number).toString());
        }
        return json;
    }

    private static VotingRights rights(SealedJson json) throws MalformedRecordException {
        long settled = json.number("settled");
        List<VoterList> lists = new ArrayList<>();
        Map<Long, KeyRanges> lacking = new TreeMap<>();
        for (long number = Math.max(1, settled); lists.size() < json.number("lists"); number++) {
            lists.add(VoterList.parse(json.text("list" + number)));
            lacking.put(number, KeyRanges.parse(json.text("lacks" + number)));
        }
        if (!lacking.getOrDefault(settled, KeyRanges.NONE).isEmpty()) {
            throw MalformedRecordException.content(
                    "a membership change is marked complete but has unfinished key transfers");
        }
        return new VotingRights(
                Voter.parse(json.text("voter")),
                new VoterLists(json.number("confirmations"), json.text("origin"), settled, lists),
                lacking);
    }

    private static SealedJson with(AcceptorState acceptorState, SealedJson json) {
        return json.put("promised", acceptorState.promised())
                .put("acceptedAt", acceptorState.acceptedAt())
                .put("accepted", Objects.toString(acceptorState.accepted(), ""));
    }

    private static AcceptorState acceptorState(SealedJson json) throws MalformedRecordException {
        return new AcceptorState(
                ballot(json, "promised"), ballot(json, "acceptedAt"), listOrNull(json.text("accepted")));
    }

    private static long ballot(SealedJson json, String name) throws MalformedRecordException {
        if (json.number(name) > MAX_BALLOT) {
            throw MalformedRecordException.content("\"" + name + "\" must be at most " + MAX_BALLOT);
        }
        return json.number(name);
    }

    private static VoterList listOrNull(String text) {
        return text.isEmpty() ? null : VoterList.parse(text);
    }

    private static List<String> ids(String joined) {
        List<String> ids = joined.isEmpty() ? List.of() : List.of(joined.split(",", Topology.MAX_MEMBERS));
        ids.forEach(Member::requireId);
        return ids;
    }
}
