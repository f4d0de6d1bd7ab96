package io.kvorum.http.exchange;

import io.vertx.core.http.HttpHeaders;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The header {@code traceparent} of W3C Trace Context. A malformed one is ignored, as the standard asks. */
final class TraceParent {
    static final CharSequence HEADER = HttpHeaders.createOptimized("traceparent");

    /** Version, trace id, parent id and flags. Versions after 00 may append further fields. */
    private static final Pattern FORM =
            Pattern.compile("(?!ff)([0-9a-f]{2})-(?!0{32})([0-9a-f]{32})-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}(-.*)?");

    private TraceParent() {}

    /** Extracts the trace id; returns null unless the header is present and valid. */
    static String traceId(String headerOrNull) {
        if (headerOrNull == null) {
            return null;
        }
        Matcher fields = FORM.matcher(headerOrNull);
        boolean isValid =
                fields.matches() && (fields.group(3) == null || !fields.group(1).equals("00"));
        return isValid ? fields.group(2) : null;
    }
}
