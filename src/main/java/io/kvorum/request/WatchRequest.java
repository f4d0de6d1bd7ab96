package io.kvorum.request;

/**
 * A client's request to watch keys.
 *
 * @param prefix the prefix of the keys
 * @param exact whether to watch only the key that equals the prefix
 * @param state whether a new stream begins with all current keys
 * @param values whether events carry values
 * @param since the id of the event to resume after; null to start a new stream
 */
public record WatchRequest(String prefix, boolean exact, boolean state, boolean values, String since) {}
