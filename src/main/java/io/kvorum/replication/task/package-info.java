/**
 * The progress and the rate limit of a node's long tasks, such as a rebuild or a cleanup. Begin at {@code Tasks}.
 *
 * <p>Nothing here affects correctness: a task only reports how far it is, and waits when it is too fast.
 */
package io.kvorum.replication.task;
