package io.kvorum.request;

/**
 * A read response with the value after the JSON instead of inside it, so that neither side has to escape, encode or parse it:
 *
 * <pre>{"key":"logo","bytes":9000,"contentType":"image/png","clock":…}
 * …9000 bytes…</pre>
 *
 * <p>The first line is the answer from {@link AnswerJson}, with {@code bytes} in place of the value, and {@code "json":true} for a JSON
 * value. The bare value would not suffice for a client that reports the whole answer.
 *
 * <p>Clients request this format by its media type, but must also accept JSON. Nodes send JSON for small values and siblings.
 *
 * <p>A batch in this form is NDJSON in which such a line and its value can stand for the result of a get. Documents stay in their lines,
 * because a client has to parse them anyway. There each value is followed by {@link #endMarker}.
 */
public final class DetachedForm {
    public static final String TYPE = "application/vnd.kvorum.detached";

    /** The {@code Accept} header of a client that reads this form. */
    public static final String ACCEPT = "application/json, " + TYPE;

    public static final String BYTES = "bytes";
    public static final String JSON = "json";

    /** For a shorter value, embedding it in JSON is cheaper than having the client parse a separate line. */
    public static final int MIN_BYTES = 8 * 1024;

    private DetachedForm() {}

    /**
     * The bytes from 0 to 255. A proxy that re-encodes the response as text changes or moves them, even if the value keeps its
     * length. A checksum would show that too, but costs Python and JavaScript more than receiving the value.
     */
    public static byte[] endMarker() {
        byte[] marker = new byte[256];
        for (int i = 0; i < marker.length; i++) {
            marker[i] = (byte) i;
        }
        return marker;
    }
}
