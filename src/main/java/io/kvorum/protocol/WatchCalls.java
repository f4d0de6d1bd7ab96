package io.kvorum.protocol;

import io.kvorum.bus.CoordinatorMessages.AskJournal;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.protocol.PeerCall.Route;
import io.kvorum.protocol.PeerCallHandler.ViaBus;
import io.kvorum.replication.watch.JournalMessages.Answer;
import io.kvorum.replication.watch.JournalMessages.Poll;
import io.kvorum.replication.watch.JournalMessages.Reply;
import io.kvorum.replication.watch.JournalMessages.Request;
import io.kvorum.replication.watch.JournalMessages.Subscribe;
import io.kvorum.replication.watch.JournalMessages.Sweep;
import io.kvorum.runtime.PlainJson;
import io.kvorum.version.MalformedRecordException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.util.function.Function;

/** The rows of {@link PeerCalls} for watches. {@link JournalCodec} defines their bodies. */
public final class WatchCalls {
    /** The maximum size of a request: enough for the prefixes of one call, with every character escaped. */
    private static final int MAX_BYTES = 1 << 20;

    /** Begins or renews subscriptions to the peer's journal. */
    public static final PeerCall<Request, Reply> SUBSCRIBE =
            call("/internal/subscribe", JournalCodec::subscribe, JournalCodec::subscribed);

    /** Long-polls for changes. */
    public static final PeerCall<Request, Reply> POLL =
            call("/internal/poll", JournalCodec::poll, JournalCodec::polled);

    /** Gets a page of the keys under a prefix. */
    public static final PeerCall<Request, Reply> SWEEP =
            call("/internal/sweep", JournalCodec::sweep, JournalCodec::swept);

    /** Gets the changes that a resuming follower has missed. */
    public static final PeerCall<Request, Reply> REPLAY =
            call("/internal/replay", JournalCodec::replay, JournalCodec::replayed);

    private WatchCalls() {}

    /** The call that carries this request. */
    public static PeerCall<Request, Reply> of(Request request) {
        if (request instanceof Subscribe) {
            return SUBSCRIBE;
        }
        if (request instanceof Poll) {
            return POLL;
        }
        return request instanceof Sweep ? SWEEP : REPLAY;
    }

    private static PeerCall<Request, Reply> call(
            String path, Function<JsonObject, Request> request, Function<JsonObject, Answer> answer) {
        return new PeerCall<>(
                Route.post(path, Route.JSON, config -> MAX_BYTES),
                asked -> PlainJson.encode(JournalCodec.json(asked)),
                (asked, body) -> decodeReply(body, answer),
                ViaBus.of(
                        AskJournal.class,
                        (body, rules, deadline) -> new AskJournal(decodeRequest(body, request), deadline),
                        Route.JSON,
                        WatchCalls::encode));
    }

    private static byte[] encode(Reply reply) {
        return PlainJson.encode(JournalCodec.json(reply)).getBytes();
    }

    private static Request decodeRequest(byte[] body, Function<JsonObject, Request> reader) {
        try {
            return reader.apply(PlainJson.object(Buffer.buffer(body)));
        } catch (DecodeException | IllegalArgumentException e) {
            throw new KvorumException(FailureCode.INVALID_REQUEST, "The watch request is malformed: " + e.getMessage());
        }
    }

    private static Reply decodeReply(Buffer body, Function<JsonObject, Answer> reader) throws MalformedRecordException {
        if (body == null || body.length() == 0) {
            throw MalformedRecordException.content("the body is empty");
        }
        try {
            return JournalCodec.reply(PlainJson.object(body), reader);
        } catch (DecodeException | IllegalArgumentException e) {
            throw MalformedRecordException.content(e.getMessage());
        }
    }
}
