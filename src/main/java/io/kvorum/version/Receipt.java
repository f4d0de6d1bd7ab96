package io.kvorum.version;

/**
 * The stored outcome of one write with an id. Every attempt of that write gets its response from the receipt.
 *
 * @param checksum the request's checksum, which detects an id that is reused for a different write
 * @param applied false if the write was refused
 * @param timestamp the ballot of the round that decided the write
 * @param dot the dot of the value that the response is about: the one written, the one taken, or the one that caused
 *     the refusal. Null if the key had no value
 * @param expiresMillis when that value expires
 * @param value that value, if the response shows it and the request does not contain it; otherwise null. A rate
 *     limit keeps its decision here
 */
public record Receipt(
        int checksum, boolean applied, HybridTimestamp timestamp, Dot dot, long expiresMillis, Value value) {}
