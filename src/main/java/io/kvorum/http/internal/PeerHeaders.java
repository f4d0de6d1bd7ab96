package io.kvorum.http.internal;

import io.kvorum.cluster.ClusterId;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.version.WholeNumber;
import io.vertx.core.http.HttpHeaders;

/** The {@link InternalHeaders} that every call between nodes uses, with their names encoded once. */
final class PeerHeaders {
    static final CharSequence CLUSTER = HttpHeaders.createOptimized(InternalHeaders.CLUSTER);
    static final CharSequence CLUSTER_ID = HttpHeaders.createOptimized(ClusterId.HEADER);
    static final CharSequence PLACEMENT = HttpHeaders.createOptimized(InternalHeaders.PLACEMENT);
    static final CharSequence EPOCH = HttpHeaders.createOptimized(InternalHeaders.EPOCH);
    static final CharSequence TOPOLOGY = HttpHeaders.createOptimized(InternalHeaders.TOPOLOGY);
    static final CharSequence NODE = HttpHeaders.createOptimized(InternalHeaders.NODE);
    static final CharSequence RECEIVER = HttpHeaders.createOptimized(InternalHeaders.RECEIVER);
    static final CharSequence ADDRESS = HttpHeaders.createOptimized(InternalHeaders.ADDRESS);
    static final CharSequence INCARNATION = HttpHeaders.createOptimized(InternalHeaders.INCARNATION);
    static final CharSequence KNOWS = HttpHeaders.createOptimized(InternalHeaders.KNOWS);
    static final CharSequence EXCLUSIONS = HttpHeaders.createOptimized(InternalHeaders.EXCLUSIONS);
    static final CharSequence LEVEL = HttpHeaders.createOptimized(InternalHeaders.LEVEL);
    static final CharSequence DEADLINE = HttpHeaders.createOptimized(InternalHeaders.DEADLINE);

    private PeerHeaders() {}

    /** Parses a header's value, and refuses the call unless it is a whole number. */
    static long number(String name, String text) {
        long number = WholeNumber.parse(text);
        if (number < 0) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST,
                    "The header " + name + " must be a whole number, got \"" + text + "\"");
        }
        return number;
    }
}
