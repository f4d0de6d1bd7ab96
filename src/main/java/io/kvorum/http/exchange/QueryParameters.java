package io.kvorum.http.exchange;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonShape.Kind;
import io.kvorum.request.RequestField;
import io.kvorum.request.RequestField.Place;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The parsed parameters of a query. Each must be known and appear only once, because a misspelled parameter must not be
 * silently ignored.
 */
public final class QueryParameters {
    private static final QueryParameters NONE = new QueryParameters(Map.of());

    /** The values by name; null for a parameter without an equals sign. */
    private final Map<String, String> values;

    private QueryParameters(Map<String, String> values) {
        this.values = values;
    }

    /**
     * Parses a query string.
     *
     * @param query the undecoded query string; null if there is none
     * @param accepted the names that the route knows
     * @throws KvorumException INVALID_REQUEST if a parameter is unknown or duplicated, or the encoding is malformed
     */
    public static QueryParameters parse(String query, List<String> accepted) {
        if (query == null || query.isEmpty()) {
            return NONE;
        }
        Map<String, String> values = new HashMap<>();
        int from = 0;
        while (from <= query.length()) {
            int end = query.indexOf('&', from) < 0 ? query.length() : query.indexOf('&', from);
            int equals = query.indexOf('=', from);
            boolean hasValue = equals >= 0 && equals < end;
            String name = decode(query.substring(from, hasValue ? equals : end));
            if (!accepted.contains(name)) {
                throw invalid("The query parameter \"" + name + "\" is not known to this endpoint"
                        + (accepted.isEmpty()
                                ? ", which takes no parameters"
                                : ". Valid parameters: " + String.join(", ", accepted)));
            }
            if (values.containsKey(name)) {
                throw invalid("The query parameter \"" + name + "\" is specified more than once");
            }
            values.put(name, hasValue ? decode(query.substring(equals + 1, end)) : null);
            from = end + 1;
        }
        return new QueryParameters(values);
    }

    /**
     * Whether a query sets this flag, whatever else it holds.
     *
     * @param query the undecoded query string; null if there is none
     */
    public static boolean hasFlag(String query, RequestField<Boolean> flag) {
        if (query == null || (!query.contains(flag.name()) && query.indexOf('%') < 0)) {
            return false;
        }
        return Stream.of(query.split("&", -1)).anyMatch(parameter -> setsFlag(parameter, flag.name()));
    }

    private static boolean setsFlag(String parameter, String flag) {
        try {
            String decoded = PercentEncoding.decode(parameter);
            return decoded.equals(flag) || (decoded.startsWith(flag) && decoded.equalsIgnoreCase(flag + "=true"));
        } catch (IllegalArgumentException malformed) {
            // The error is reported later, when the whole query is parsed.
            return false;
        }
    }

    /**
     * Decodes a name or value. A plus sign means a space, because libraries that build queries encode spaces that way.
     */
    private static String decode(String sent) {
        String raw = sent.replace("+", "%20");
        try {
            return PercentEncoding.decode(raw);
        } catch (IllegalArgumentException e) {
            throw invalid("The query string is malformed at \"" + raw + "\": " + e.getMessage());
        }
    }

    public boolean isEmpty() {
        return values.isEmpty();
    }

    /**
     * Returns a field's value, or null if its parameter is absent. A flag is set by its name alone.
     *
     * @throws KvorumException INVALID_REQUEST if the value is not of the field's kind
     */
    public Object rawValue(RequestField<?> field) {
        String text = values.get(field.name());
        if (text != null) {
            return field.rawValue(Place.QUERY, text);
        }
        return values.containsKey(field.name())
                ? field.rawValue(Place.QUERY, field.kind() == Kind.FLAG ? "true" : "")
                : null;
    }

    private static KvorumException invalid(String detail) {
        return new KvorumException(FailureCode.INVALID_REQUEST, detail);
    }
}
