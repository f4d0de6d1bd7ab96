package io.kvorum.http.exchange;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.KeyChecksum;
import io.kvorum.request.RequestRules;

/**
 * Keys from raw paths. Everything after the route's prefix, percent-decoded once, is the key: {@code a/b} and
 * {@code a%2Fb} are the same text and so the same key, {@code ..} and {@code //} are keys like any other.
 */
public final class RequestKeys {
    private RequestKeys() {}

    /**
     * Percent-decodes and validates a key.
     *
     * @param raw what follows the prefix, without the query
     * @throws KvorumException INVALID_KEY when it stands for no valid key
     */
    public static String decode(String raw, RequestRules rules) {
        try {
            return rules.key(PercentEncoding.decode(raw));
        } catch (IllegalArgumentException e) {
            throw new KvorumException(FailureCode.INVALID_KEY, "The key in the path is malformed: " + e.getMessage());
        }
    }

    /**
     * Whether this is the key that the client sent.
     *
     * @param checksum what the header {@link KeyChecksum#HEADER} says
     */
    public static boolean isUnchanged(String raw, String checksum) {
        try {
            return KeyChecksum.of(PercentEncoding.decode(raw)).equalsIgnoreCase(checksum);
        } catch (IllegalArgumentException decodedOnTheWay) {
            return false;
        }
    }

    /** The refusal of a request whose path has another key than its client sent, or none any more. */
    public static KvorumException changed() {
        return new KvorumException(
                FailureCode.INVALID_KEY,
                "A proxy has rewritten the request path, so the key no longer matches the " + KeyChecksum.HEADER
                        + " header. The request was rejected. Configure the proxy to forward paths"
                        + " unchanged (in nginx, use proxy_pass without a path or trailing slash)");
    }
}
