package io.kvorum.http.keys;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.exchange.Exchange;
import io.kvorum.http.exchange.QueryParameters;
import io.kvorum.json.JsonFields;
import io.kvorum.request.Operation;
import io.kvorum.request.RequestField;
import io.kvorum.request.RequestField.Place;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.vertx.core.http.HttpHeaders;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The options of a request, from the places where HTTP has them. Immutable. */
public final class KeyOptions {
    private static final List<RequestField<?>> ALSO_IN_BODY =
            RequestFields.options(field -> field.isIn(Place.QUERY) && field.isIn(Place.BODY));

    private static final Map<RequestField<?>, CharSequence> HEADERS =
            RequestFields.options(field -> field.isIn(Place.HEADER)).stream()
                    .collect(Collectors.toUnmodifiableMap(
                            field -> field, field -> HttpHeaders.createOptimized(field.header())));

    private static final Map<Operation, KeyOptions> ALL = Operation.table(operation -> true, KeyOptions::new);

    private final Operation operation;
    private final List<RequestField<?>> inQuery;
    private final List<String> parameters;
    /** Those that stand in headers or the body. */
    private final List<RequestField<?>> beside;

    private KeyOptions(Operation operation) {
        this.operation = operation;
        this.inQuery = RequestFields.options(field -> field.isIn(Place.QUERY) && isTaken(field, operation));
        this.parameters = inQuery.stream().map(RequestField::name).toList();
        this.beside = RequestFields.options(
                field -> field.isOn(operation) && (field.isIn(Place.HEADER) || field.isIn(Place.BODY)));
    }

    public static KeyOptions of(Operation operation) {
        return ALL.get(operation);
    }

    /** Every method on a key takes the options of the others too, which say nothing about it. */
    private static boolean isTaken(RequestField<?> field, Operation operation) {
        return operation.isOfKey()
                ? Arrays.stream(Operation.values()).anyMatch(other -> other.isOfKey() && field.isOn(other))
                : field.isOn(operation);
    }

    /** What the query says. */
    public RequestOptions inQuery(Exchange exchange, String key) {
        QueryParameters query = exchange.parameters(parameters);
        return query.isEmpty() ? RequestOptions.NONE : RequestOptions.read(operation, key, inQuery, query::said);
    }

    /**
     * What a request says in all places.
     *
     * @param query what its query says
     * @param body null when it is no JSON object
     */
    RequestOptions all(RequestOptions query, Exchange exchange, JsonFields body, String key) {
        RequestOptions others = RequestOptions.read(operation, key, beside, field -> said(exchange, body, field));
        for (RequestField<?> field : ALSO_IN_BODY) {
            if (query.get(field) != null
                    && others.get(field) != null
                    && !query.get(field).equals(others.get(field))) {
                throw new KvorumException(
                        FailureCode.INVALID_REQUEST,
                        "The query parameter \"" + field.name()
                                + "\" conflicts with the same field in the body; send only one");
            }
        }
        return query.and(others);
    }

    private static Object said(Exchange exchange, JsonFields body, RequestField<?> field) {
        CharSequence name = HEADERS.get(field);
        String header = name == null ? null : exchange.header(name);
        Object member = body == null ? null : body.get(field.name());
        if (header == null) {
            return member;
        }
        Object said =
                field.said(Place.HEADER, RequestFields.CONDITIONS.contains(field) ? exchange.headerList(name) : header);
        if (member != null && !member.equals(said)) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST,
                    "The " + name + " header conflicts with the \"" + field.name()
                            + "\" field in the body; send only one");
        }
        return said;
    }
}
