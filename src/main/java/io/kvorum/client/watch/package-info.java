/**
 * The client's side of a watch: reading events, and resuming at another node. Begin at {@code WatchFailover}.
 *
 * <p>Internal: not part of the client's API.
 */
package io.kvorum.client.watch;
