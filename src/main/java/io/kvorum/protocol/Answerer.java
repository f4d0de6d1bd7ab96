package io.kvorum.protocol;

import io.kvorum.bus.BusMessage;
import io.kvorum.request.RequestRules;
import java.util.function.Function;

/** Who answers a {@link PeerCall} at the node that is asked. */
public sealed interface Answerer {
    /** The question that is asked inside the node, which also says whom the call concerns; null when none is. */
    Class<?> question();

    /** A handler that was written for this call alone. */
    record ByHand(Class<?> question) implements Answerer {}

    /**
     * One part of the node, which is asked one question.
     *
     * @param type of the answer's body
     * @param writer writes the answer's body; not called for null, which is answered without one
     * @param onlyOnce whether a call that arrives twice must not be done twice
     * @param asItIs whether the node answers before it has caught up with the sender's member list
     * @param <A> the answer inside the node
     */
    record ByPart<A>(
            Class<?> question,
            QuestionReader<A> reader,
            String type,
            Function<A, byte[]> writer,
            boolean onlyOnce,
            boolean asItIs)
            implements Answerer {
        static <A, Q extends BusMessage<A>> ByPart<A> of(
                Class<Q> question, QuestionReader<A> reader, String type, Function<A, byte[]> writer) {
            return new ByPart<>(question, reader, type, writer, false, false);
        }

        ByPart<A> once() {
            return new ByPart<>(question, reader, type, writer, true, asItIs);
        }

        ByPart<A> beforeCatchingUp() {
            return new ByPart<>(question, reader, type, writer, onlyOnce, true);
        }
    }

    /** Makes the question of a request. */
    @FunctionalInterface
    interface QuestionReader<A> {
        /**
         * Reads a request's body.
         *
         * @param body empty without one
         * @throws io.kvorum.failure.KvorumException when it breaks a rule
         */
        BusMessage<A> read(byte[] body, RequestRules rules, long deadlineNanos);
    }
}
