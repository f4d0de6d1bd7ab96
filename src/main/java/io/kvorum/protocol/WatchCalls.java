package io.kvorum.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.kvorum.bus.CoordinatorMessages.AskJournal;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.protocol.Answerer.ByPart;
import io.kvorum.protocol.PeerCall.Route;
import io.kvorum.replication.watch.JournalMessages.Answer;
import io.kvorum.replication.watch.JournalMessages.Poll;
import io.kvorum.replication.watch.JournalMessages.Polled;
import io.kvorum.replication.watch.JournalMessages.Replay;
import io.kvorum.replication.watch.JournalMessages.Replayed;
import io.kvorum.replication.watch.JournalMessages.Reply;
import io.kvorum.replication.watch.JournalMessages.Request;
import io.kvorum.replication.watch.JournalMessages.Subscribe;
import io.kvorum.replication.watch.JournalMessages.Subscribed;
import io.kvorum.replication.watch.JournalMessages.Sweep;
import io.kvorum.replication.watch.JournalMessages.Swept;
import io.kvorum.ring.KeyRanges;
import io.kvorum.version.MalformedRecordException;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * The rows of {@link PeerCalls} for watches. Each body is the JSON form of a record in
 * {@link io.kvorum.replication.watch.JournalMessages}. Other versions may add fields, so the decoder ignores unknown
 * ones.
 */
public final class WatchCalls {
    /** The maximum size of a request: enough for the prefixes of one call, with every character escaped. */
    private static final int MAX_BYTES = 1 << 20;

    /** Begins or renews subscriptions to the peer's journal. */
    public static final PeerCall<Request, Reply> SUBSCRIBE =
            call("/internal/subscribe", Subscribe.class, Subscribed.class);

    /** Long-polls for changes. */
    public static final PeerCall<Request, Reply> POLL = call("/internal/poll", Poll.class, Polled.class);

    /** Gets a page of the keys under a prefix. */
    public static final PeerCall<Request, Reply> SWEEP = call("/internal/sweep", Sweep.class, Swept.class);

    /** Gets the changes that a resuming follower has missed. */
    public static final PeerCall<Request, Reply> REPLAY = call("/internal/replay", Replay.class, Replayed.class);

    private WatchCalls() {}

    /** The holder of the mapper, which is created on first use so that a node without watches does not load it. */
    private static final class Json {
        static final ObjectMapper MAPPER = new ObjectMapper()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .setDefaultPropertyInclusion(JsonInclude.Include.NON_NULL);
    }

    /** A {@link Reply} with a concrete answer type, which Jackson needs for decoding. */
    private record TypedReply<A extends Answer>(long journal, String held, A answer) {}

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
            String path, Class<? extends Request> request, Class<? extends Answer> answer) {
        return new PeerCall<>(
                Route.post(path, Route.JSON, config -> MAX_BYTES),
                asked -> Buffer.buffer(encode(asked)),
                (asked, body) -> decodeReply(body, answer),
                ByPart.of(
                        AskJournal.class,
                        (body, rules, deadline) -> new AskJournal(decodeRequest(body, request), deadline),
                        Route.JSON,
                        WatchCalls::encode));
    }

    private static byte[] encode(Object message) {
        try {
            return Json.MAPPER.writeValueAsBytes(message);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Request decodeRequest(byte[] body, Class<? extends Request> type) {
        try {
            Request request = Json.MAPPER.readValue(body, type);
            if (request != null) {
                return request;
            }
            throw new KvorumException(FailureCode.INVALID_REQUEST, "The watch request must be a JSON object, got null");
        } catch (IOException e) {
            throw new KvorumException(FailureCode.INVALID_REQUEST, "The watch request is malformed: " + reason(e));
        }
    }

    private static Reply decodeReply(Buffer body, Class<? extends Answer> type) throws MalformedRecordException {
        if (body == null || body.length() == 0) {
            throw MalformedRecordException.content("the body is empty");
        }
        try {
            TypedReply<?> reply = Json.MAPPER.readValue(
                    body.getBytes(), Json.MAPPER.getTypeFactory().constructParametricType(TypedReply.class, type));
            if (reply == null || reply.answer() == null) {
                throw MalformedRecordException.content("the \"answer\" field is missing");
            }
            if (reply.held() != null) {
                KeyRanges.parse(reply.held());
            }
            return new Reply(reply.journal(), reply.held(), reply.answer());
        } catch (IllegalArgumentException e) {
            throw MalformedRecordException.content(e.getMessage());
        } catch (IOException e) {
            throw MalformedRecordException.content(reason(e));
        }
    }

    private static String reason(IOException e) {
        return e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage();
    }
}
