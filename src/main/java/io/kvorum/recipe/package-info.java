/**
 * What applications build from keys. {@link io.kvorum.recipe.KvSharedData} has locks, counters and maps behind the interfaces of Vert.x
 * shared data. {@link io.kvorum.recipe.KvSessionStore} keeps the sessions of Vert.x Web.
 *
 * <p>Room rule: Vert.x; reaches a cluster through {@link io.kvorum.client.KvClient} alone. Nodes know nothing of what is built here.
 */
package io.kvorum.recipe;
