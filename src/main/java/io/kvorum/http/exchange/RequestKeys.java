package io.kvorum.http.exchange;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.KeyChecksum;
import io.kvorum.request.RequestRules;

/**
 * The extraction of keys from raw paths. The key is everything after the route's prefix, percent-decoded once. So
 * {@code a/b} and {@code a%2Fb} are the same key, and {@code ..} and {@code //} are keys like any other.
 */
public final class RequestKeys {
    private RequestKeys() {}

    /**
     * Percent-decodes and validates a key.
     *
     * @param raw what follows the prefix, without the query
     * @throws KvorumException INVALID_KEY if it does not decode to a valid key
     */
    public static String decode(String raw, RequestRules rules) {
        try {
            return rules.key(PercentEncoding.decode(raw));
        } catch (IllegalArgumentException e) {
            throw new KvorumException(FailureCode.INVALID_KEY, "The key in the path is malformed: " + e.getMessage());
        }
    }

    /**
     * Whether the key in the path is still the one that the client sent.
     *
     * @param checksum the value of the header {@link KeyChecksum#HEADER}
     */
    public static boolean matchesChecksum(String raw, String checksum) {
        try {
            return KeyChecksum.of(PercentEncoding.decode(raw)).equalsIgnoreCase(checksum);
        } catch (IllegalArgumentException decodedByProxy) {
            return false;
        }
    }

    /** The refusal of a request whose key was changed or removed from the path on its way from the client. */
    public static KvorumException checksumMismatch() {
        return new KvorumException(
                FailureCode.INVALID_KEY,
                "A proxy has rewritten the request path, so the key no longer matches the " + KeyChecksum.HEADER
                        + " header. The request was rejected. Configure the proxy to forward paths"
                        + " unchanged (in nginx, use proxy_pass without a path or trailing slash)");
    }
}
