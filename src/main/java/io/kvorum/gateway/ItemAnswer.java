package io.kvorum.gateway;

import io.kvorum.request.DetachedForm;

/**
 * The response to one item of a batch.
 *
 * @param line JSON that ends in a newline
 * @param value the bytes that follow the line in the {@link DetachedForm}; otherwise empty
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record ItemAnswer(byte[] line, byte[] value) {
    private static final byte[] NO_VALUE = {};

    static ItemAnswer of(byte[] line) {
        return new ItemAnswer(line, NO_VALUE);
    }

    int length() {
        return line.length + value.length;
    }
}
