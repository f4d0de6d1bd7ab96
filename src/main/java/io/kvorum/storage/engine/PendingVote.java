package io.kvorum.storage.engine;

import io.kvorum.paxos.Vote;

/**
 * An acceptor's vote, which must not be sent before the state behind it is durable.
 *
 * @param sequence the argument for {@link Appender#whenDurable}; 0 if there is nothing to wait for
 */
public record PendingVote(Vote vote, long sequence) {}
