package io.kvorum.protocol;

import io.kvorum.bus.BusMessage.AboutKeys;
import io.kvorum.config.KvorumConfig;
import io.kvorum.version.MalformedRecordException;
import io.vertx.core.buffer.Buffer;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * The definition of one kind of call between nodes, for both the sender and the receiver. Each is a row of
 * {@link PeerCalls}.
 *
 * @param request encodes the request body, or returns null if there is none. Null for a call that nodes only serve
 * @param response decodes the response body; null for such a call
 * @param handler how the receiving node serves the call
 * @param <Q> the request, as the sender passes it in
 * @param <A> the response, as the sender gets it back
 */
public record PeerCall<Q, A>(
        Route route, Function<Q, Buffer> request, ResponseReader<Q, A> response, PeerCallHandler handler) {
    /** Whether the call is about several keys. Its response then covers each of them, in request order. */
    public boolean isAboutKeys() {
        return handler.message() != null && AboutKeys.class.isAssignableFrom(handler.message());
    }

    /**
     * The HTTP form of a call.
     *
     * @param type the content type of the request body, or null if there is no body
     * @param maxBytes the maximum size of the request body
     * @param requiresClusterName whether the sender must name its cluster. Routes with which operators inspect a node do not
     *     require that
     */
    public record Route(
            String method,
            String path,
            String type,
            ToIntFunction<KvorumConfig> maxBytes,
            boolean requiresClusterName) {
        /** The content type of one JSON object. */
        public static final String JSON = "application/json";
        /** The content type of newline-delimited JSON, with one line per item. */
        public static final String LINES = "application/x-ndjson";

        static Route get(String path) {
            return new Route("GET", path, null, config -> 0, false);
        }

        static Route post(String path, String type, ToIntFunction<KvorumConfig> maxBytes) {
            return new Route("POST", path, type, maxBytes, true);
        }

        /** This route as a read-only one that operators may call too, without naming the cluster. */
        Route forInspection() {
            return new Route(method, path, type, maxBytes, false);
        }
    }

    /** A decoder for the response to a call. */
    @FunctionalInterface
    public interface ResponseReader<Q, A> {
        /**
         * Decodes a response body.
         *
         * @param message the request that was sent
         * @param body null or empty if the response has none
         */
        A read(Q message, Buffer body) throws MalformedRecordException;
    }
}
