package io.kvorum.request;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonShape.Kind;
import io.kvorum.version.Level;
import io.kvorum.version.WholeNumber;
import java.util.EnumSet;
import java.util.Set;

/**
 * One thing that a client may say of a read, a write or a delete. It is a member of the event bus messages of its operations,
 * but for what is of HTTP only; where it stands elsewhere, its places tell. Immutable.
 *
 * @param <T> type of the value in code
 */
public final class RequestField<T> {
    /** Where a field may stand beside the messages of the event bus. */
    public enum Place {
        /** What follows {@code /kv/}. */
        PATH,
        /** The query, which every operation may have whole, so that one set of options serves a program. */
        QUERY,
        /** Only with its own operations, also in the query. It changes what a request does, so no other one may ignore it. */
        OWN_OPERATIONS,
        /** A header of HTTP; not for a field of the query. */
        HEADER,
        /**
         * HTTP and nowhere else: it says how a body looks, and the event bus has none. A field stands here beside its other places.
         */
        HTTP_ONLY,
        /** The JSON object around a value, or that of a delete. */
        BODY,
        /**
         * A write that another node coordinates: all that the coordinator of a write acts on stands here, or it would be lost
         * on the way. Nodes refuse what they do not know there, which is one reason for {@link #since}.
         */
        FORWARD
    }

    private final String name;
    private final String header;
    private final RequestType<T> type;
    private final Set<Operation> operations;
    private final Set<Place> places;
    private final Level since;
    private final String description;

    RequestField(
            String name,
            RequestType<T> type,
            Set<Operation> operations,
            Set<Place> places,
            Level since,
            String description) {
        this(name, ownHeader(name), type, operations, places, since, description);
    }

    /** A field for which HTTP has a standard header. */
    RequestField(
            String name,
            String header,
            RequestType<T> type,
            Set<Operation> operations,
            Set<Place> places,
            Level since,
            String description) {
        this.header = header;
        this.since = since;
        this.name = name;
        this.type = type;
        // Asked for every option of every request, and an EnumSet answers with one bit.
        this.operations = EnumSet.noneOf(Operation.class);
        this.operations.addAll(operations);
        this.places = EnumSet.noneOf(Place.class);
        this.places.addAll(places);
        this.description = description;
    }

    /** Its name wherever it stands but in headers. */
    public String name() {
        return name;
    }

    public Kind kind() {
        return type.kind();
    }

    /** The good values in words. */
    public String range() {
        return type.range();
    }

    /** What it says, and what holds when nobody says it. */
    public String description() {
        return description;
    }

    /** The header of HTTP that holds it, for example {@code X-Kvorum-Context}. */
    public String header() {
        return header;
    }

    private static String ownHeader(String name) {
        String words = name.replaceAll("([a-z0-9])([A-Z])", "$1-$2");
        return "X-Kvorum-" + Character.toUpperCase(words.charAt(0)) + words.substring(1);
    }

    /** The level that all members must have reached before a client may say it: older ones would refuse or ignore it. */
    public Level since() {
        return since;
    }

    public boolean isOn(Operation operation) {
        return operations.contains(operation);
    }

    /** @throws KvorumException INVALID_REQUEST when a request of this operation may not even ignore it */
    void requireAllowedOn(Operation operation) {
        if (isIn(Place.OWN_OPERATIONS) && !isOn(operation)) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST,
                    "\"" + name + "\" can only be used with "
                            + operations.iterator().next() + "; nothing was changed");
        }
    }

    /** Whether messages of the event bus may have it that ask for this operation. */
    public boolean isInMessage(Operation operation) {
        return isOn(operation) && !isIn(Place.HTTP_ONLY);
    }

    public boolean isIn(Place place) {
        return places.contains(place);
    }

    /**
     * What a text says, which has no types as JSON has them.
     *
     * @param place where it was found, {@code QUERY} or {@code HEADER}
     * @throws KvorumException INVALID_REQUEST when it is not of the field's kind
     */
    public Object said(Place place, String text) {
        return switch (kind()) {
            case TEXT, ANY, LEVEL, INTEGER, TIME -> text;
            case NUMBER -> {
                long number = WholeNumber.parse(text);
                if (number < 0) {
                    throw new KvorumException(
                            FailureCode.INVALID_REQUEST,
                            "The " + where(place) + " must be a whole number, got \"" + text + "\"");
                }
                yield number;
            }
            case FLAG -> RequestRules.flag(() -> where(place), text);
        };
    }

    private String where(Place place) {
        return place == Place.QUERY ? "query parameter \"" + name + "\"" : "header " + header();
    }

    T read(String key, Object said) {
        return type.reader().read(key, name, said);
    }

    /** What a request says here, as another node is to read it; null when it says nothing. */
    public Object saidBy(WriteRequest request) {
        return write(request.key(), request.options());
    }

    Object write(String key, RequestOptions options) {
        T value = options.get(this);
        return value == null ? null : type.writer().write(key, value);
    }

    @Override
    public String toString() {
        return name;
    }
}
