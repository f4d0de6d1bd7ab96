package io.kvorum.request;

import io.kvorum.json.JsonShape.Kind;

/**
 * Converts between a field's raw value and its type in code. The raw value is a {@code String}, {@code Long} or {@code Boolean}, depending
 * on the kind.
 *
 * @param range the valid values, for the documentation
 * @param reader parses a raw value
 * @param writer the inverse of {@code reader}
 */
record RequestType<T>(Kind kind, String range, Reader<T> reader, Writer<T> writer) {
    @FunctionalInterface
    interface Reader<T> {
        /**
         * Parses a raw value.
         *
         * @throws io.kvorum.failure.KvorumException if it is invalid
         */
        T read(String key, String name, Object raw);
    }

    @FunctionalInterface
    interface Writer<T> {
        Object write(String key, T value);
    }

    /** A type that uses the raw value unchanged. */
    @SuppressWarnings("unchecked") // the kind determines the raw value's type
    static <T> RequestType<T> plain(Kind kind, String range) {
        return new RequestType<>(kind, range, (key, name, raw) -> (T) raw, (key, value) -> value);
    }
}
