package io.kvorum.request;

/**
 * The answer to a read with its value behind the JSON instead of in it, so that neither side has to escape, encode or parse the value:
 *
 * <pre>{"key":"logo","bytes":9000,"contentType":"image/png","clock":…}
 * …9000 bytes…</pre>
 *
 * <p>The first line is the answer of {@link AnswerJson}, with {@code bytes} in place of the value, and {@code "json":true} for a document.
 * The bare value would not do for a client that reports the whole answer. Clients ask for this form by its media type, and take JSON too:
 * nodes send that for small values and for siblings, and before 0.5.0 for all.
 */
public final class DetachedForm {
    public static final String SUBTYPE = "vnd.kvorum.detached";
    public static final String TYPE = "application/" + SUBTYPE;

    /** The {@code Accept} header of a client that reads this form. */
    public static final String ACCEPT = "application/json, " + TYPE;

    public static final String BYTES = "bytes";
    public static final String JSON = "json";

    /** A shorter value costs less in JSON than the line costs a client's parser. */
    public static final int MIN_BYTES = 8 * 1024;

    private DetachedForm() {}
}
