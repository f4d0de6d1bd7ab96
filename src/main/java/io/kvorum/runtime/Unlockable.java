package io.kvorum.runtime;

import io.vertx.core.Future;

/** A lock as a connection sees it: a result that must be released if its caller cannot use it. */
public interface Unlockable {
    /** Releases the lock regardless of its minimum hold time. */
    Future<Void> unlockNow();
}
