package io.kvorum.request;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/** What a client may do. */
public enum Operation {
    GET("{\"key\": \"…\"}", null),
    PUT(
            "{\"key\": \"…\", \"value\": \"…\"}",
            "{\"value\": \"text or any other JSON\"} or {\"valueBase64\": \"…\"}, optionally with a \"context\" field"),
    DELETE("{\"key\": \"…\"}", "{\"context\": \"…\"}"),
    /** Changes only when the value ends, or adds to it. */
    PATCH("{\"key\": \"…\", \"ttl\": \"10m\"}", "{\"ttl\": \"10m\"}"),
    /** Of all keys, not of one. */
    LIST("{\"prefix\": \"…\"}", null),
    /** Follows the keys of a prefix, or one key. */
    WATCH("{\"prefix\": \"…\"}", null);

    private final String wireName = name().toLowerCase(Locale.ROOT);
    private final String messageExample;
    private final String bodyExample;

    Operation(String messageExample, String bodyExample) {
        this.messageExample = messageExample;
        this.bodyExample = bodyExample;
    }

    /** An entry for each of the wanted operations, so that a new one needs no row anywhere else. */
    public static <T> Map<Operation, T> table(Predicate<Operation> wanted, Function<Operation, T> entry) {
        Map<Operation, T> table = new EnumMap<>(Operation.class);
        for (Operation operation : values()) {
            if (wanted.test(operation)) {
                table.put(operation, entry.apply(operation));
            }
        }
        return table;
    }

    /** A good message on the event bus, which the refusal of a bad one shows. */
    public String messageExample() {
        return messageExample;
    }

    /** The same for a body over HTTP; null for a read. */
    public String bodyExample() {
        return bodyExample;
    }

    /** The last part of its address on the event bus. */
    public String wireName() {
        return wireName;
    }

    public boolean isWrite() {
        return this == PUT || this == DELETE || this == PATCH;
    }

    /** Whether it is always about one key. */
    public boolean isOfKey() {
        return this != LIST && this != WATCH;
    }
}
