package io.kvorum.protocol;

import io.kvorum.bus.CoordinatorMessages.Elect;
import io.kvorum.bus.CoordinatorMessages.GiveReserved;
import io.kvorum.bus.CoordinatorMessages.HearVoter;
import io.kvorum.bus.StorageMessages;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.protocol.PeerCall.Route;
import io.kvorum.protocol.PeerCallHandler.ViaBus;
import io.kvorum.replication.paxos.voters.VoterCodec;
import io.kvorum.replication.paxos.voters.VoterMessages.ElectionReply;
import io.kvorum.replication.paxos.voters.VoterMessages.ElectionRequest;
import io.kvorum.replication.paxos.voters.VoterMessages.Pull;
import io.kvorum.replication.paxos.voters.VoterMessages.Report;
import io.kvorum.replication.transfer.TransferPage;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/**
 * The rows of {@link PeerCalls} for voter lists. A node that currently cannot take part responds to each call with 204.
 *
 * <p>None of these calls spreads a member list. They also go to nodes that have left, and two halves of a cluster that
 * removed each other would merge their lists into one without members.
 */
public final class VoterCalls {
    private static final int MAX_BYTES = 4 * 1024 * 1024;

    /** Exchanges reports: each node's voter lists, and the keys that it has yet to receive under them. */
    public static final PeerCall<Report, Report> REPORT = new PeerCall<>(
            route("/internal/voters"),
            report -> Buffer.buffer(VoterCodec.encode(report)),
            (report, body) -> answer(body, VoterCodec::report),
            ViaBus.<Report, HearVoter>of(
                            HearVoter.class,
                            (body, rules, deadline) -> new HearVoter(request(body, VoterCodec::report)),
                            Route.JSON,
                            VoterCodec::encode)
                    .beforeCatchingUp());

    /** Sends a prepare or accept request in the election of the next voter list. */
    public static final PeerCall<ElectionRequest, ElectionReply> ELECT = new PeerCall<>(
            route("/internal/elect"),
            request -> Buffer.buffer(VoterCodec.encode(request)),
            (request, body) -> answer(body, VoterCodec::reply),
            ViaBus.<ElectionReply, Elect>of(
                            Elect.class,
                            (body, rules, deadline) -> new Elect(request(body, VoterCodec::request)),
                            Route.JSON,
                            VoterCodec::encode)
                    .beforeCatchingUp());

    /** Pulls the next page of the reserved keys that the sender needs before it may vote. */
    public static final PeerCall<Pull, TransferPage> RESERVED = new PeerCall<>(
            route("/internal/reserved"),
            pull -> Buffer.buffer(VoterCodec.encode(pull)),
            (pull, body) -> answer(body, TransferCodec::decodePage),
            ViaBus.of(
                            GiveReserved.class,
                            (body, rules, deadline) -> new GiveReserved(request(body, VoterCodec::pull)),
                            Route.LINES,
                            VoterCalls::page)
                    .beforeCatchingUp());

    private VoterCalls() {}

    private interface Decoder<T> {
        T decode(byte[] body) throws MalformedRecordException;
    }

    private static Route route(String path) {
        return Route.post(path, Route.JSON, config -> MAX_BYTES);
    }

    private static <T> T request(byte[] body, Decoder<T> decoder) {
        try {
            return decoder.decode(body);
        } catch (MalformedRecordException e) {
            throw new KvorumException(
                    e.checksumFailed() ? FailureCode.BAD_CHECKSUM : FailureCode.INVALID_REQUEST,
                    "The message from a Paxos voter is malformed: " + e.getMessage());
        }
    }

    private static <T> T answer(Buffer body, Decoder<T> decoder) throws MalformedRecordException {
        return body == null || body.length() == 0 ? null : decoder.decode(body.getBytes());
    }

    private static byte[] page(TransferPage page) {
        List<byte[]> lines = page.records().stream().map(Record::line).toList();
        Buffer body = Buffer.buffer();
        StorageMessages.Slice slice =
                new StorageMessages.Slice(lines, List.of(), page.cursor(), page.total(), page.unreadable());
        TransferCodec.encodePage(slice, page.state(), page.promisedMillis()).forEach(body::appendBytes);
        return body.getBytes();
    }
}
