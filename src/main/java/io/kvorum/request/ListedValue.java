package io.kvorum.request;

import io.kvorum.version.HybridTimestamp;

/**
 * A value's metadata in a listing.
 *
 * @param bytes the value's length
 * @param contentType as in {@link io.kvorum.version.Value}
 * @param expiresMillis as in {@link io.kvorum.version.Sibling}
 */
public record ListedValue(HybridTimestamp timestamp, int bytes, String contentType, long expiresMillis) {}
