package io.kvorum.client.protocol;

import io.kvorum.bus.JsonObjects;
import io.kvorum.json.JsonShape;
import io.kvorum.version.Value;
import io.vertx.core.buffer.Buffer;
import java.util.Iterator;

/**
 * The JSON documents among the values of one response, in order. They are taken from the response's bytes, because a
 * {@code JsonObject} rounds numbers and loses their spelling.
 */
public final class Documents {
    private final Buffer answer;
    /**
     * The documents that have not been returned yet. Null until the first is needed, because most responses have none.
     */
    private Iterator<byte[]> left;

    private Documents(Buffer answer) {
        this.answer = answer;
    }

    /** Returns the documents of a response that arrived as bytes. */
    public static Documents spelt(Buffer answer) {
        return new Documents(answer);
    }

    /** Returns the documents of a response that arrived as objects. */
    public static Documents parsed() {
        return new Documents(null);
    }

    /** Returns the next document. {@code found} is the same document in the parsed response. */
    Value next(Object found) {
        if (answer == null) {
            return new Value(JsonObjects.write(found), null, true);
        }
        if (left == null) {
            left = JsonShape.documents("The response", "value", answer.getBytes())
                    .iterator();
        }
        return new Value(left.next(), null, true);
    }
}
