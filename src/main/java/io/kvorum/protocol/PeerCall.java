package io.kvorum.protocol;

import io.kvorum.bus.BusMessage.AboutKeys;
import io.kvorum.config.KvorumConfig;
import io.kvorum.version.MalformedRecordException;
import io.vertx.core.buffer.Buffer;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * One question that a node asks another, as both sides need it: a row of {@link PeerCalls}.
 *
 * @param request writes the request's body; yields null for none
 * @param answer reads the answer's body
 * @param answerer who answers at the node that is asked
 * @param <Q> the question as the asker has it
 * @param <A> the answer as the asker hears it
 */
public record PeerCall<Q, A>(Route route, Function<Q, Buffer> request, AnswerReader<Q, A> answer, Answerer answerer) {
    /** Whether it is about several keys: the answer speaks of each of them, in their order. */
    public boolean isAboutKeys() {
        return answerer.question() != null && AboutKeys.class.isAssignableFrom(answerer.question());
    }

    /**
     * How a request looks over HTTP.
     *
     * @param type of the body, null without one
     * @param maxBytes of the body
     * @param mustName whether the sender must name its cluster; an operator's look at a node need not
     */
    public record Route(
            String method, String path, String type, ToIntFunction<KvorumConfig> maxBytes, boolean mustName) {
        /** The content type of one JSON object. */
        public static final String JSON = "application/json";
        /** The content type of lines of JSON, one for each item. */
        public static final String LINES = "application/x-ndjson";

        static Route get(String path) {
            return new Route("GET", path, null, config -> 0, false);
        }

        static Route post(String path, String type, ToIntFunction<KvorumConfig> maxBytes) {
            return new Route("POST", path, type, maxBytes, true);
        }

        /** The same for a question that changes nothing, which operators may ask too. */
        Route forLooks() {
            return new Route(method, path, type, maxBytes, false);
        }
    }

    /** Reads an answer. */
    @FunctionalInterface
    public interface AnswerReader<Q, A> {
        /**
         * Reads an answer's body.
         *
         * @param question that was asked
         * @param body null or empty without one
         */
        A read(Q question, Buffer body) throws MalformedRecordException;
    }
}
