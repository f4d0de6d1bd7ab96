package io.kvorum.recipe;

import io.kvorum.version.Value;
import io.vertx.core.Future;
import java.util.function.Function;

/** What a function of {@link KvSharedData#onceEncoded} has returned. This class is not intended for applications. */
public final class OnceResult {
    private final Object returned;

    /** Is complete. It has failed if the object cannot be encoded, and its value is null if the object is. */
    private final Future<Value> encoded;

    /** Encodes the object, unless it is null, on the calling thread. */
    public OnceResult(Object returned, Function<Object, Value> encoder) {
        this.returned = returned;
        this.encoded = returned == null
                ? Future.succeededFuture()
                : Future.succeededFuture(returned).map(encoder);
    }

    /** Returns the function's own object. */
    public Object returned() {
        return returned;
    }

    Future<Value> encoded() {
        return encoded;
    }
}
