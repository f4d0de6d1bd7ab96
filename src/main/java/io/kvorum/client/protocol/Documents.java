package io.kvorum.client.protocol;

import io.kvorum.json.JsonShape;
import io.kvorum.version.Value;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import java.util.Iterator;

/**
 * The JSON documents among the values of one answer, in their order. A {@code JsonObject} rounds numbers and forgets how they were
 * spelt; the bytes of the answer have not.
 */
public final class Documents {
    private final Buffer answer;
    /** Those that nobody has asked for yet; null before the first is wanted, for most answers have none. */
    private Iterator<byte[]> left;

    private Documents(Buffer answer) {
        this.answer = answer;
    }

    /** Those of an answer that came as bytes. */
    public static Documents spelt(Buffer answer) {
        return new Documents(answer);
    }

    /** Those of an answer that came as objects. */
    public static Documents parsed() {
        return new Documents(null);
    }

    /** @param found the next one, as the parsed answer has it */
    Value next(Object found) {
        if (answer == null) {
            return new Value(Json.encodeToBuffer(found).getBytes(), null, true);
        }
        if (left == null) {
            left = JsonShape.documents("The response", "value", answer.getBytes())
                    .iterator();
        }
        return new Value(left.next(), null, true);
    }
}
