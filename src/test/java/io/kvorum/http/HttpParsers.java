package io.kvorum.http;

import io.kvorum.http.exchange.Accept;
import io.kvorum.http.exchange.MediaType;
import io.kvorum.http.exchange.QueryParameters;
import io.kvorum.http.exchange.RequestKeys;
import io.kvorum.http.keys.WriteBody;
import io.kvorum.request.Operation;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestRules;
import io.kvorum.version.Value;
import java.util.List;

/** The parsers of this package, for the tests that fuzz all of them. */
public final class HttpParsers {
    private HttpParsers() {}

    /** What the body of a write says; see {@link WriteBody}. */
    public record Body(Value value, String context) {}

    public static Body put(byte[] body, RequestRules rules) {
        return body(WriteBody.put(body, rules));
    }

    public static Body delete(byte[] body) {
        return body(WriteBody.withoutValue(Operation.DELETE, body));
    }

    private static Body body(WriteBody read) {
        return new Body(
                read.value(), read.fields() == null ? null : read.fields().text("context"));
    }

    public static String key(String raw, RequestRules rules) {
        return RequestKeys.decode(raw, rules);
    }

    /** A request URI in two parts; see {@link RequestTarget}. */
    public record Target(String path, String query) {}

    public static Target target(String uri) {
        RequestTarget target = RequestTarget.of(uri);
        return new Target(target.path(), target.query());
    }

    /** Three parameters as a route would ask for them; see {@link QueryParameters}. */
    public record Query(String w, Long timeoutMs, boolean returnBody) {}

    public static Query query(String query) {
        QueryParameters parameters = QueryParameters.parse(query, List.of("w", "timeoutMs", "returnBody"));
        return new Query(
                (String) parameters.rawValue(RequestFields.W),
                (Long) parameters.rawValue(RequestFields.TIMEOUT),
                Boolean.TRUE.equals(parameters.rawValue(RequestFields.RETURN_BODY)));
    }

    /** How welcome the media types are, in their order; see {@link Accept}. */
    public static List<Float> qualities(String header, List<String> types) {
        Accept accept = Accept.parse(header);
        return types.stream().map(accept::quality).toList();
    }

    /** A content type; see {@link MediaType}. */
    public record Type(String name, String charset) {}

    public static Type mediaType(String header) {
        MediaType type = MediaType.parse(header);
        return new Type(type.name(), type.charset());
    }

    /** A content type that must be UTF-8 when it names a charset. */
    public static Type utf8MediaType(String header) {
        MediaType type = MediaType.parse(header).requireUtf8();
        return new Type(type.name(), type.charset());
    }

    public static String requestId(String sent) {
        return new RequestIds().take(sent);
    }
}
