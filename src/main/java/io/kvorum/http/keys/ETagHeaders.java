package io.kvorum.http.keys;

import io.kvorum.failure.KvorumException;
import io.kvorum.http.exchange.Exchange;
import io.kvorum.request.ETags;
import io.kvorum.request.RequestFields;
import io.netty.util.AsciiString;
import io.vertx.core.http.HttpHeaders;

/** The {@code ETag} header of responses, and the {@code If-None-Match} header of reads. */
final class ETagHeaders {
    private static final CharSequence ETAG = HttpHeaders.createOptimized("ETag");
    private static final CharSequence IF_NONE_MATCH = HttpHeaders.createOptimized(RequestFields.IF_NONE_MATCH.header());

    private ETagHeaders() {}

    /**
     * Sets the {@code ETag} header. This runs for every read and write, so the value is built directly as the bytes
     * that the encoder copies.
     *
     * @param tag the tag without quotes; null for no header
     */
    static void put(Exchange exchange, String tag) {
        if (tag == null) {
            return;
        }
        byte[] quoted = new byte[tag.length() + 2];
        for (int i = 0; i < tag.length(); i++) {
            char c = tag.charAt(i);
            if (c <= '"' || c > '~') {
                // No node gives itself an actor with such characters, but a record may name any actor and must stay
                // readable.
                return;
            }
            quoted[i + 1] = (byte) c;
        }
        quoted[0] = '"';
        quoted[quoted.length - 1] = '"';
        exchange.putHeader(ETAG, new AsciiString(quoted, false));
    }

    /**
     * Whether the client already has this exact value. Only a matching tag counts, because programs that send {@code *}
     * or anything else with every request rely on getting the value.
     */
    static boolean matchesIfNoneMatch(Exchange exchange, String tag) {
        String header = exchange.headerList(IF_NONE_MATCH);
        try {
            return header != null && ETags.ofIfNoneMatch(header).tags().contains(tag);
        } catch (KvorumException malformed) {
            return false;
        }
    }
}
