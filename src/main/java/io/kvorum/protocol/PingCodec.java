package io.kvorum.protocol;

import io.kvorum.runtime.PlainJson;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.WholeNumber;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import java.nio.charset.StandardCharsets;

/**
 * The wire format of the response to a ping, {@code {"clockMillis":1795387444489}}, which reports the machine's wall
 * clock. The time is in the body, which signatures cover.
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
     * Returns the wall clock that a response reports.
     *
     * @throws MalformedRecordException if the body reports none
     */
    public static long decode(Buffer bodyOrNull) throws MalformedRecordException {
        String text = bodyOrNull == null ? "" : bodyOrNull.toString(StandardCharsets.US_ASCII);
        long plain = text.startsWith(HEAD) && text.endsWith(TAIL)
                ? WholeNumber.parse(text.substring(HEAD.length(), text.length() - TAIL.length()))
                : -1;
        if (plain >= 0) {
            return plain;
        }
        try {
            if (PlainJson.object(Buffer.buffer(text)).getValue(CLOCK) instanceof Number millis) {
                return millis.longValue();
            }
        } catch (DecodeException e) {
            throw MalformedRecordException.content("The response to a ping is not a JSON object");
        }
        throw MalformedRecordException.content("The response to a ping reports no clock");
    }
}
