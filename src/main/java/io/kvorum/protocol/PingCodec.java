package io.kvorum.protocol;

import io.kvorum.runtime.PlainJson;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.WholeNumber;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;

/**
 * The wire format of the response to a ping, {@code {"clockMillis":1795387444489}}, which reports the machine's wall
 * clock. Versions before 0.3.0 neither send nor get a body. The time is in the body because signatures already cover
 * the body, and could not cover a new header without locking those versions out.
 */
public final class PingCodec {
    private static final String CLOCK = "clockMillis";

    /** Pings are most of an idle node's work, so the usual response is written and read without the JSON library. */
    private static final String HEAD = "{\"" + CLOCK + "\":";

    private static final String TAIL = "}\n";

    private PingCodec() {}

    public static byte[] encode(long wallMillis) {
        return (HEAD + wallMillis + TAIL).getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * Decodes a response body. The result is empty if the response reports no clock.
     *
     * @throws MalformedRecordException if there is a body and it is not a JSON object
     */
    public static OptionalLong decode(Buffer bodyOrNull) throws MalformedRecordException {
        if (bodyOrNull == null || bodyOrNull.length() == 0) {
            return OptionalLong.empty();
        }
        String text = bodyOrNull.toString(StandardCharsets.US_ASCII);
        long plain = text.startsWith(HEAD) && text.endsWith(TAIL)
                ? WholeNumber.parse(text.substring(HEAD.length(), text.length() - TAIL.length()))
                : -1;
        if (plain >= 0) {
            return OptionalLong.of(plain);
        }
        try {
            return PlainJson.object(bodyOrNull).getValue(CLOCK) instanceof Number millis
                    ? OptionalLong.of(millis.longValue())
                    : OptionalLong.empty();
        } catch (DecodeException e) {
            throw MalformedRecordException.content("The response to a ping is not a JSON object");
        }
    }
}
