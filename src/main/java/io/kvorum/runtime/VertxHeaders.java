package io.kvorum.runtime;

import io.vertx.ext.web.MIMEHeader;
import io.vertx.ext.web.impl.HeaderParser;
import io.vertx.ext.web.impl.ParsableMIMEValue;
import java.util.List;

/** Parses a single header with Vert.x Web. Its public {@code RoutingContext.parsedHeaders()} would parse five. */
public final class VertxHeaders {
    private VertxHeaders() {}

    /** The media types of an {@code Accept} or {@code Content-Type} header. Malformed ones are tolerated or left out. */
    public static List<MIMEHeader> mediaTypes(String header) {
        try {
            return HeaderParser.convertToParsedHeaderValues(header, text -> new ParsableMIMEValue(text).forceParse());
        } catch (IndexOutOfBoundsException loneQuote) {
            return List.of();
        }
    }
}
