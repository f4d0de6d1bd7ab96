package io.kvorum.testing;

import io.kvorum.access.ClusterSecret;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.protocol.SignedCall;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Signs requests with the cluster secret, so that a test can call internal routes as a peer would. */
public final class SignedHeaders {
    private static final AtomicLong SEQUENCE = new AtomicLong();

    private SignedHeaders() {}

    /** Returns the given headers plus the request's signature, as alternating names and values. */
    public static String[] of(
            String secret, long wallMillis, String method, String target, byte[] body, Map<String, String> headers) {
        SignedCall call = SignedCall.sign(
                ClusterSecret.parse(secret).get(0),
                new SignedCall.Stamp(wallMillis, "test", SEQUENCE.incrementAndGet()),
                new SignedCall.Head(method, target, headers.get("Content-Type"), headers::get),
                body == null ? new byte[0] : body);
        Map<String, String> all = new LinkedHashMap<>(headers);
        all.put(InternalHeaders.SIGNATURE, call.header());
        return flatten(all);
    }

    /** Converts headers to the alternating names and values that {@link Http} and {@link RawHttp} take. */
    public static String[] flatten(Map<String, String> headers) {
        return headers.entrySet().stream()
                .flatMap(header -> Stream.of(header.getKey(), header.getValue()))
                .toArray(String[]::new);
    }
}
