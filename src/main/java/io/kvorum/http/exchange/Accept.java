package io.kvorum.http.exchange;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.DetachedForm;
import io.kvorum.runtime.VertxHeaders;
import io.vertx.core.http.HttpHeaders;
import java.util.List;

/** A parsed {@code Accept} header, in which the most specific matching range decides (RFC 9110, 12.5.1). */
public final class Accept {
    private static final Accept ANYTHING = new Accept(null);
    private static final Accept JSON = new Accept(List.of(new Range(MediaType.JSON_NAME, 1)));
    private static final Accept JSON_OR_DETACHED =
            new Accept(List.of(new Range(MediaType.JSON_NAME, 1), new Range(DetachedForm.TYPE, 1)));

    /** The media ranges; null if all types are equally acceptable. */
    private final List<Range> ranges;

    /**
     * A media range in lower case, where a star matches anything. Parameters other than the weight are ignored, because
     * the API's types have none.
     */
    private record Range(String name, float weight) {}

    private Accept(List<Range> ranges) {
        this.ranges = ranges;
    }

    /** Parses the {@code Accept} header of a request. */
    public static Accept of(Exchange exchange) {
        return parse(exchange.headerList(HttpHeaders.ACCEPT));
    }

    /**
     * Parses an {@code Accept} header. The usual values need only a comparison, and a malformed range matches nothing.
     *
     * @param header null when the request had none
     */
    public static Accept parse(String header) {
        if (header == null || header.isBlank() || header.equals("*/*")) {
            return ANYTHING;
        }
        if (header.equals(MediaType.JSON_NAME)) {
            return JSON;
        }
        if (header.equals(DetachedForm.ACCEPT)) {
            return JSON_OR_DETACHED;
        }
        return new Accept(VertxHeaders.mediaTypes(header).stream()
                .map(range -> new Range(MediaType.nameOf(range.value()), range.weight()))
                .toList());
    }

    /** Whether all types are equally acceptable. */
    public boolean acceptsAnything() {
        return ranges == null;
    }

    /** Whether JSON is the only type requested. */
    public boolean isJsonOnly() {
        return ranges != null && ranges.size() == 1 && lists(MediaType.JSON_NAME);
    }

    /**
     * Whether the header is what browsers send for a typed address. They name XHTML, which hardly any other client
     * does.
     */
    public boolean isBrowserNavigation() {
        return ranges != null && lists("application/xhtml+xml");
    }

    /** Whether HTML is requested by name, not by a wildcard. */
    public boolean listsHtml() {
        return ranges != null && lists("text/html") && quality("text/html") > 0;
    }

    /** Whether the {@link DetachedForm} is requested by name, not by a wildcard. */
    public boolean listsDetached() {
        return this == JSON_OR_DETACHED
                || (ranges != null && lists(DetachedForm.TYPE) && quality(DetachedForm.TYPE) > 0);
    }

    private boolean lists(String name) {
        for (Range range : ranges) {
            if (range.name().equals(name)) {
                return true;
            }
        }
        return false;
    }

    /** The weight of a media type, from 0 (not acceptable) to 1. */
    public float quality(String mediaType) {
        if (ranges == null) {
            return 1;
        }
        String name = MediaType.nameOf(mediaType);
        int best = -1;
        float quality = 0;
        for (Range range : ranges) {
            int specificity = specificity(range.name(), name);
            if (specificity > best) {
                best = specificity;
                quality = range.weight();
            }
        }
        return quality;
    }

    private static int specificity(String range, String name) {
        // The star alone is what HttpURLConnection sends.
        if (range.equals("*/*") || range.equals("*")) {
            return 0;
        }
        if (range.endsWith("/*")) {
            return name.regionMatches(0, range, 0, range.length() - 1) ? 1 : -1;
        }
        return range.equals(name) ? 2 : -1;
    }

    /**
     * Checks that the client accepts a media type.
     *
     * @throws KvorumException NOT_ACCEPTABLE when the client does not take the only type that the route has
     */
    public void require(String mediaType) {
        if (quality(mediaType) <= 0) {
            throw notAcceptable(mediaType);
        }
    }

    public static KvorumException notAcceptable(String available) {
        return new KvorumException(
                FailureCode.NOT_ACCEPTABLE, "The Accept header matches none of the available types: " + available);
    }
}
