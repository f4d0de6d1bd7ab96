/**
 * Coordination primitives built on keys. {@link io.kvorum.recipe.KvSharedData} provides locks, counters and maps behind
 * the interfaces of Vert.x shared data. {@link io.kvorum.recipe.KvSessionStore} stores Vert.x Web sessions.
 *
 * <p>Package rule: Vert.x; reaches a cluster through {@link io.kvorum.client.KvClient} alone. Nodes know nothing of what
 * is built here.
 *
 * <h2>Waiting for a lock</h2>
 *
 * <p>A watch wakes waiters when the lock is released, and needs only the lock's replicas. If a client waits for more
 * than 16 locks at once, the further ones share a watch of {@code lock:}, which needs read access to that prefix and
 * more of the cluster. Without a working watch, as beyond {@code limits.followers} or behind a buffering proxy, waiters
 * poll at least twice a second, up to about 500 requests a second per client.
 */
package io.kvorum.recipe;
