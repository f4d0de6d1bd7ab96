package io.kvorum.client.http;

import java.util.function.Function;
import java.util.function.Supplier;

/**
 * An {@link HttpCall} whose path, headers and body are built only when it is sent as a request of its own. A call in a
 * batch needs none of them.
 *
 * @param write as in {@link HttpCall}
 * @param parser as in {@link HttpCall}
 */
public record LazyCall<T>(boolean write, Function<HttpCall.Answer, T> parser, Supplier<HttpCall<T>> maker) {
    public static <T> LazyCall<T> of(HttpCall<T> made) {
        return new LazyCall<>(made.write(), made.parser(), () -> made);
    }
}
