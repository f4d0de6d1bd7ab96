package io.kvorum.storage.engine;

import io.kvorum.quorum.Vote;

/**
 * A vote that nobody may hear before it is on disk.
 *
 * @param sequence give it to {@link Appender#whenDurable}; 0 when there is nothing to wait for
 */
public record PendingVote(Vote vote, long sequence) {}
