package io.kvorum.protocol;

import io.kvorum.bus.BusMessage;
import io.kvorum.request.RequestRules;
import java.util.function.Function;

/** How the receiving node serves a {@link PeerCall}. */
public sealed interface PeerCallHandler {
    /**
     * The type of the bus message that the call becomes inside the node, which also gives the call's scope; null if
     * there is none.
     */
    Class<?> message();

    /** A call that is served by its own hand-written handler. */
    record Custom(Class<?> message) implements PeerCallHandler {}

    /**
     * A call that is served by sending one bus message to a part of the node, and encoding the response.
     *
     * @param type the content type of the response body
     * @param writer encodes the response body. It is not called for a null response, which is sent without a body
     * @param onlyOnce whether a call that arrives twice must be executed only once
     * @param skipsCatchUp whether the node responds without first catching up with the sender's member list
     * @param <A> the response to the bus message
     */
    record ViaBus<A>(
            Class<?> message,
            MessageReader<A> reader,
            String type,
            Function<A, byte[]> writer,
            boolean onlyOnce,
            boolean skipsCatchUp)
            implements PeerCallHandler {
        static <A, Q extends BusMessage<A>> ViaBus<A> of(
                Class<Q> message, MessageReader<A> reader, String type, Function<A, byte[]> writer) {
            return new ViaBus<>(message, reader, type, writer, false, false);
        }

        ViaBus<A> once() {
            return new ViaBus<>(message, reader, type, writer, true, skipsCatchUp);
        }

        ViaBus<A> beforeCatchingUp() {
            return new ViaBus<>(message, reader, type, writer, onlyOnce, true);
        }
    }

    /** A decoder that turns an HTTP request into a bus message. */
    @FunctionalInterface
    interface MessageReader<A> {
        /**
         * Decodes a request body.
         *
         * @param body empty if the request has none
         * @throws io.kvorum.failure.KvorumException if the request breaks a rule
         */
        BusMessage<A> read(byte[] body, RequestRules rules, long deadlineNanos);
    }
}
