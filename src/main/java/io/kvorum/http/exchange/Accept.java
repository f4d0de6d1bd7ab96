package io.kvorum.http.exchange;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.DetachedForm;
import io.kvorum.request.RequestRules;
import io.vertx.core.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** A parsed {@code Accept} header, in which the most specific matching range decides (RFC 9110, 12.5.1). */
public final class Accept {
    private static final Accept ANYTHING = new Accept(null);
    private static final Accept JSON = new Accept(List.of(new Range("application", "json", 1)));
    private static final Accept JSON_OR_DETACHED =
            new Accept(List.of(new Range("application", "json", 1), new Range("application", DetachedForm.SUBTYPE, 1)));
    private static final Pattern WEIGHT = Pattern.compile("(?=.*[0-9])[01]?(?:\\.[0-9]{0,9})?");
    private static final String ANY = "*";

    /** The media ranges; null if all types are equally acceptable. */
    private final List<Range> ranges;

    /**
     * A media range in lower case, where a star matches anything. Parameters other than the weight are ignored, because
     * the API's types have none.
     */
    private record Range(String type, String subtype, float weight) {}

    private Accept(List<Range> ranges) {
        this.ranges = ranges;
    }

    /**
     * Parses the {@code Accept} header of a request.
     *
     * @throws KvorumException INVALID_REQUEST if the header is malformed
     */
    public static Accept of(Exchange exchange) {
        return parse(exchange.headerList(HttpHeaders.ACCEPT));
    }

    /**
     * Parses an {@code Accept} header.
     *
     * @param header null when the request had none
     * @throws KvorumException INVALID_REQUEST when it is malformed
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
        List<Range> ranges = new ArrayList<>();
        for (int from = 0, end; from < header.length(); from = end + 1) {
            end = endOf(header, from, ',');
            String range = header.substring(from, end).strip();
            if (!range.isEmpty()) {
                ranges.add(range(range));
            }
        }
        return new Accept(ranges);
    }

    private static Range range(String text) {
        int end = endOf(text, 0, ';');
        String name = text.substring(0, end).strip().toLowerCase(Locale.ROOT);
        // The star alone is what HttpURLConnection sends.
        int slash = name.equals(ANY) ? -1 : name.indexOf('/');
        String type = slash < 0 ? name : name.substring(0, slash);
        String subtype = slash < 0 ? ANY : name.substring(slash + 1);
        boolean valid = type.equals(ANY) ? subtype.equals(ANY) : RequestRules.isContentType(type + "/" + subtype);
        if (!valid || (slash < 0 && !name.equals(ANY))) {
            throw malformed(text);
        }
        String weight = null;
        while (end < text.length()) {
            int from = end + 1;
            end = endOf(text, from, ';');
            String parameter = text.substring(from, end).strip();
            if (parameter.regionMatches(true, 0, "q=", 0, 2)) {
                if (weight != null
                        || !WEIGHT.matcher(parameter)
                                .region(2, parameter.length())
                                .matches()) {
                    throw malformed(text);
                }
                weight = parameter.substring(2);
            }
        }
        float quality = weight == null ? 1 : Float.parseFloat(weight);
        if (quality > 1) {
            throw malformed(text);
        }
        return new Range(type, subtype, quality);
    }

    /** Returns the index of the next separator outside quotes, or the length of the text if there is none. */
    private static int endOf(String text, int from, char separator) {
        boolean quoted = false;
        for (int i = from; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"') {
                quoted = !quoted;
            } else if (quoted && c == '\\') {
                i++;
            } else if (!quoted && c == separator) {
                return i;
            }
        }
        return text.length();
    }

    private static KvorumException malformed(String range) {
        return new KvorumException(
                FailureCode.INVALID_REQUEST, "The Accept header contains an invalid media range \"" + range + "\"");
    }

    /** Whether all types are equally acceptable. */
    public boolean acceptsAnything() {
        return ranges == null;
    }

    /** Whether JSON is the only type requested. */
    public boolean isJsonOnly() {
        return ranges != null && ranges.size() == 1 && lists("application", "json");
    }

    /**
     * Whether the header is what browsers send for a typed address. They name XHTML, which hardly any other client
     * does.
     */
    public boolean isBrowserNavigation() {
        return ranges != null && lists("application", "xhtml+xml");
    }

    /** Whether HTML is requested by name, not by a wildcard. */
    public boolean listsHtml() {
        return ranges != null && lists("text", "html") && quality("text/html") > 0;
    }

    /** Whether the {@link DetachedForm} is requested by name, not by a wildcard. */
    public boolean listsDetached() {
        return this == JSON_OR_DETACHED
                || (ranges != null && lists("application", DetachedForm.SUBTYPE) && quality(DetachedForm.TYPE) > 0);
    }

    private boolean lists(String type, String subtype) {
        for (Range range : ranges) {
            if (range.type().equals(type) && range.subtype().equals(subtype)) {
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
        int slash = mediaType.indexOf('/');
        int end = mediaType.indexOf(';') < 0 ? mediaType.length() : mediaType.indexOf(';');
        String type = mediaType.substring(0, slash).strip().toLowerCase(Locale.ROOT);
        String subtype = mediaType.substring(slash + 1, end).strip().toLowerCase(Locale.ROOT);
        int best = -1;
        float quality = 0;
        for (Range range : ranges) {
            int specificity = specificity(range, type, subtype);
            if (specificity > best) {
                best = specificity;
                quality = range.weight();
            }
        }
        return quality;
    }

    private static int specificity(Range range, String type, String subtype) {
        if (range.type().equals(ANY)) {
            return 0;
        }
        if (!range.type().equals(type)) {
            return -1;
        }
        return range.subtype().equals(ANY) ? 1 : range.subtype().equals(subtype) ? 2 : -1;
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
