package io.kvorum.request;

import java.util.List;

/**
 * A follower's next batch of events.
 *
 * @param events the events in order
 * @param last whether the stream ends after them, in which case the node has dropped the follower
 */
public record WatchEvents(List<WatchEvent> events, boolean last) {}
