/**
 * Coordination primitives built on keys. {@link io.kvorum.recipe.KvSharedData} provides locks, counters and maps behind
 * the interfaces of Vert.x shared data. {@link io.kvorum.recipe.KvSessionStore} stores Vert.x Web sessions.
 *
 * <p>Package rule: Vert.x; reaches a cluster through {@link io.kvorum.client.KvClient} alone. Nodes know nothing of what
 * is built here.
 */
package io.kvorum.recipe;
