package io.kvorum.client;

/** A client that lets some calls pass its backlog. It is no part of {@code KvClient}, which applications may implement or wrap. */
public interface UrgentCalls {
    /** Returns a view of this client for calls that finish what has begun, such as the renewal or release of a lock. */
    KvClient urgent();
}
