package io.kvorum.http.keys;

import io.kvorum.failure.KvorumException;
import io.kvorum.http.exchange.Exchange;
import io.kvorum.request.ETags;
import io.kvorum.request.RequestFields;
import io.netty.util.AsciiString;
import io.vertx.core.http.HttpHeaders;

/** The header {@code ETag} of answers, and what a read says of it. */
final class ETagHeaders {
    private static final CharSequence ETAG = HttpHeaders.createOptimized("ETag");
    private static final CharSequence IF_NONE_MATCH = HttpHeaders.createOptimized(RequestFields.IF_NONE_MATCH.header());

    private ETagHeaders() {}

    /**
     * Sets the header. Every read and write pays for this, so the header is made as the bytes that the encoder copies.
     *
     * @param tag without quotes; null for no header
     */
    static void put(Exchange exchange, String tag) {
        if (tag == null) {
            return;
        }
        byte[] quoted = new byte[tag.length() + 2];
        for (int i = 0; i < tag.length(); i++) {
            char c = tag.charAt(i);
            if (c <= '"' || c > '~') {
                // No node gives itself such an actor. But a record may name any, and must stay readable.
                return;
            }
            quoted[i + 1] = (byte) c;
        }
        quoted[0] = '"';
        quoted[quoted.length - 1] = '"';
        exchange.putHeader(ETAG, new AsciiString(quoted, false));
    }

    /**
     * Whether the reader has this very value already. Only its tag says so: programs that send {@code *} or anything else with every
     * request rely on getting the value.
     */
    static boolean isKnownToReader(Exchange exchange, String tag) {
        String known = exchange.headerList(IF_NONE_MATCH);
        try {
            return known != null && ETags.ofIfNoneMatch(known).tags().contains(tag);
        } catch (KvorumException namesNoValue) {
            return false;
        }
    }
}
