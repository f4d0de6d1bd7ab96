package io.kvorum.http;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.util.AsciiString;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * The checks that the head of every request must pass, whatever its route. The HTTP decoder makes some of them itself,
 * but which ones depends on its version, and an embedding application may choose that version.
 */
final class RequestHead {
    private RequestHead() {}

    /**
     * Validates a request's head. Call it before looking at anything else in the request.
     *
     * @throws KvorumException INVALID_REQUEST or NOT_IMPLEMENTED
     */
    static void validate(HttpServerRequest request) {
        int hosts = 0;
        boolean hasTransferEncoding = false;
        // This runs for every request, so it scans the header names only once and converts none of them to a string.
        Iterator<Map.Entry<CharSequence, CharSequence>> headers =
                ((io.netty.handler.codec.http.HttpHeaders) request.headers()).iteratorCharSequence();
        while (headers.hasNext()) {
            CharSequence name = headers.next().getKey();
            if (equalsIgnoreCase(name, HttpHeaderNames.HOST)) {
                hosts++;
            } else if (equalsIgnoreCase(name, HttpHeaderNames.TRANSFER_ENCODING)) {
                hasTransferEncoding = true;
            }
        }
        if (hasTransferEncoding) {
            requireChunked(request.headers().getAll(HttpHeaderNames.TRANSFER_ENCODING));
        }
        if (hosts > 1) {
            throw malformed(
                    "The request has " + hosts + " Host headers; exactly one is required (RFC 9112, section 3.2)");
        }
        if (request.version() == HttpVersion.HTTP_1_1 && request.authority() == null) {
            throw malformed("The Host header is missing or malformed; HTTP/1.1 requires it (RFC 9112, section 3.2)");
        }
    }

    private static boolean equalsIgnoreCase(CharSequence name, AsciiString known) {
        return name.length() == known.length() && known.contentEqualsIgnoreCase(name);
    }

    /**
     * Accepts only the chunked transfer coding. The node cannot decode any other, and unless chunked comes last, even
     * the end of the body is unknown.
     *
     * @param lines the values of the {@code Transfer-Encoding} header
     */
    static void requireChunked(List<String> lines) {
        List<String> codings = Arrays.stream(String.join(",", lines).split(","))
                .map(String::strip)
                .filter(coding -> !coding.isEmpty())
                .toList();
        boolean endsWithChunked =
                !codings.isEmpty() && HttpHeaderValues.CHUNKED.contentEqualsIgnoreCase(codings.get(codings.size() - 1));
        if (!endsWithChunked) {
            throw malformed("Transfer-Encoding \"" + String.join(", ", codings)
                    + "\" does not end with \"chunked\", so the body length is unknown (RFC 9112, section 6.3). Send the body"
                    + " unencoded, with Content-Length");
        }
        if (codings.size() > 1) {
            throw new KvorumException(
                    FailureCode.NOT_IMPLEMENTED,
                    "Transfer-Encoding \"" + String.join(", ", codings)
                            + "\" is not supported. Send the body unencoded, with Content-Length or Transfer-Encoding: chunked");
        }
    }

    private static KvorumException malformed(String detail) {
        return new KvorumException(FailureCode.INVALID_REQUEST, detail);
    }
}
