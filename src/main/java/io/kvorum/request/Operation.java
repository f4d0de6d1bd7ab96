package io.kvorum.request;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/** The operations that a client can request. */
public enum Operation {
    GET("{\"key\": \"…\"}", null),
    PUT(
            "{\"key\": \"…\", \"value\": \"…\"}",
            "{\"value\": \"text or any other JSON\"} or {\"valueBase64\": \"…\"}, optionally with a \"context\" field"),
    DELETE("{\"key\": \"…\"}", "{\"context\": \"…\"}"),
    /** Changes a value's expiry time, adds to a counter, or takes from a rate limit. */
    PATCH("{\"key\": \"…\", \"ttl\": \"10m\"}", "{\"ttl\": \"10m\"}"),
    /** Lists or counts keys. */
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

    /** Builds a map with an entry for each selected operation, so that adding an operation needs no change elsewhere. */
    public static <T> Map<Operation, T> table(Predicate<Operation> filter, Function<Operation, T> entry) {
        Map<Operation, T> table = new EnumMap<>(Operation.class);
        for (Operation operation : values()) {
            if (filter.test(operation)) {
                table.put(operation, entry.apply(operation));
            }
        }
        return table;
    }

    /** An example of a valid event bus message, for error messages. */
    public String messageExample() {
        return messageExample;
    }

    /** An example of a valid HTTP body, for error messages; null for a read. */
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
    public boolean isSingleKey() {
        return this != LIST && this != WATCH;
    }
}
